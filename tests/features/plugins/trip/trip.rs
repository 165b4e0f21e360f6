// SPDX-License-Identifier: MIT
//! Does what trip.c does.
#[rustfmt::skip]
mod inboxd;

use inboxd::{Context, Json, Kind, Node, Plugin, Result, ToValue};

fn native<'a>(r#as: &str, node: Node<'a>) -> Result<Box<dyn ToValue + 'a>> {
    Ok(match r#as {
        _ if node.kind() == Kind::Null => Box::new(None::<i64>),
        "int" => Box::new(node.i64()?),
        "double" => Box::new(node.f64()?),
        "bool" => Box::new(node.bool()?),
        "bytes" => Box::new(node.bytes()?),
        _ => Box::new(node.str()?),
    })
}

fn handle(cx: &Context) -> Result<()> {
    if cx.get("header:raw")?.is_some() {
        return cx.queue("INSERT INTO raw VALUES ($1, $2)", &[&cx.get("message_id")?, &cx.get("body")?]);
    }
    let body = cx.body()?;
    let (way, insert, id) = (body.member("way")?.str()?, body.member("insert")?.str()?, body.member("id")?.i64()?);
    match way {
        "queued" => return cx.queue(insert, &[&id, &body.member("v")?]),
        "message" => return cx.exec(insert, &[&id, &body.member("v")?]).map(drop),
        _ => (),
    }

    let row = cx.query(body.member("select")?.str()?, &[&id])?.item(0)?;
    let v = row.member("v")?;
    match way {
        "row" => cx.publish("", "out", row),
        "member" => cx.publish("", "out", Json::object().set("id", id)?.set("v", v)?),
        "column" | "jsonb" => cx.queue(insert, &[&id, &v]),
        "native" => cx.queue(insert, &[&id, &*native(body.member("as")?.str()?, v)?]),
        _ => {
            let r#as = body.member("as")?.str()?;
            let list = v.items()?.try_fold(Json::array(), |list, item| list.push(&*native(r#as, item)?))?;
            cx.queue(insert, &[&id, &list])
        }
    }
}

fn plugin() -> Plugin {
    Plugin::new(handle).publishes().join_inserts()
}
