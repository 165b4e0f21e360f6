// SPDX-License-Identifier: MIT
//! Does what items.c does.
#[rustfmt::skip]
mod inboxd;

use inboxd::{Context, Json, Plugin, Result};

const ROWS: &str = "SELECT n::text AS id, 'a pen' AS name, 'box' AS unit FROM generate_series(1, $1) n";

fn build(cx: &Context, count: i64) -> Result<()> {
    let line = |n: i64| Json::object().set("id", n)?.set("name", "a pen")?.set("unit", "box");
    let list = (0..count).try_fold(Json::array(), |list, n| list.push(line(n)?))?;
    cx.set_result(Json::object().set("order", Json::object().set("lines", list)?)?)
}

fn handle(cx: &Context) -> Result<()> {
    let body = cx.body()?;
    let (action, count) = (body.member("do")?.str()?, body.member("count")?.i64()?);
    if action == "build" {
        return build(cx, count);
    }
    for n in (0..count).filter(|_| action == "queue") {
        cx.queue("INSERT INTO effect VALUES ($1, $2)", &[&"a", &n])?;
    }
    let items = if action == "query" { cx.query(ROWS, &[&count])? } else { body.member("items")? };
    let mut size = 0;
    for item in items.items()? {
        size += item.member("id")?.str()?.len() + item.member("name")?.str()?.len() + item.member("unit")?.str()?.len();
    }
    cx.queue("INSERT INTO effect VALUES ('size', $1)", &[&(size as i64)])
}

fn plugin() -> Plugin {
    Plugin::new(handle)
}
