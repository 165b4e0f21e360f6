// SPDX-License-Identifier: MIT
//! Does what probe.c does.
#[rustfmt::skip]
mod inboxd;

use inboxd::{Context, Decimal, Error, Json, Node, Opt, Plugin, Result, ToValue, Type};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

const INSERT: &str = "INSERT INTO seen VALUES ($1)";
static ZERO: AtomicUsize = AtomicUsize::new(0);

fn of(value: impl ToValue) -> Result<Json> {
    Json::array().push(value)
}

fn types(cx: &Context, v: Node) -> Result<Json> {
    let sql = "SELECT $1::text t, $2::bigint i, $3::float8 d, $4::boolean b, $5::text n, $6::bytea y, $7::bytea e, \
               $8::jsonb::text j";
    let (bytes, empty) = (vec![0u8, 1, 255], Vec::<u8>::new());
    let row = cx.query(sql, &[&"ä'\"", &i64::MIN, &0.1, &true, &None::<&str>, &bytes, &empty, &v])?.item(0)?;
    of(row.member("t")?.str()?)?
        .push(row.member("i")?.i64()?)?
        .push(row.member("d")?.f64()?)?
        .push(row.member("b")?.bool()?)?
        .push(row.optional("n")?.is_some())?
        .push(row.member("y")?.bytes()?.len())?
        .push(row.optional("e")?.is_some())?
        .push(row.member("j")?.str()?)
}

fn columns(cx: &Context, what: &str, v: Node) -> Result<Json> {
    let row = cx.query(r#"SELECT ARRAY['a', 'b c'] AS tags, '{"n": [7]}'::jsonb AS doc"#, &[])?.item(0)?;
    if what == "columns" {
        return of(row.member("tags")?.item(1)?.str()?)?.push(row.member("doc")?.member("n")?);
    }
    let sql = "SELECT $1::jsonb AS j, $2::bytea AS y, jsonb_array_elements_text($3) AS e";
    of(row.member("tags")?.str()?)?
        .push(cx.parse(row.member("doc")?.str()?)?)?
        .push(cx.query_row(sql, &[&Json::array().push(1)?.text(), &"\\x41", &v])?)
}

fn answer(cx: &Context, what: &str, v: Node) -> Result<Json> {
    match what {
        "string" => of(v.str()?), // at: string
        "int" => of(v.i64()?),
        "double" => of(v.f64()?),
        "bool" => of(v.bool()?),
        "scalar" => of(v.scalar()?),
        "member" => of(v.member("n")?),
        "has" => of(v.optional("n")?.is_some()),
        "item" => of(v.item(2)?),
        "names" => v.members()?.try_fold(Json::array(), |all, member| all.push(member.name()?)),
        "sum" => of(v.items()?.map(|line| line.member("n")?.i64()).sum::<Result<i64>>()?),
        "types" => types(cx, v),
        "scaled" => of(v.scaled(2)?),
        "decimal" => {
            let money = Decimal(v.i64()?, 2);
            of(money)?.push(cx.query_row("SELECT $1::numeric::text AS t", &[&money])?)
        }
        "any" => of(cx.query_row("SELECT 1 = ANY ($1) AS a, 'x' = ANY ($2) AS b", &[&v, &["y", "x"]])?),
        "twice" => of(Json::object().set("a", 1)?.set("b", 2)?.set("a", 3)?),
        "facts" => of(cx.key())?
            .push(cx.attempt())?
            .push(!cx.time_left().is_zero())?
            .push(cx.headers()?)?
            .push(cx.state::<i32>()?),
        "columns" | "as_text" => columns(cx, what, v),
        "catch" => of(cx.catching("23505", || cx.exec(INSERT, &[&v]))?.is_none()),
        "catch_queued" => of(cx.catching("23505", || cx.queue(INSERT, &[&v]))?.is_none()),
        "ignore" => of(cx.exec(INSERT, &[&v]).is_ok()),
        "too_few" => of(cx.queue("SELECT $1::integer, $2::integer", &[&1]).is_ok()),
        "too_many" => of(cx.exec("SELECT $1::integer", &[&1, &2])?),
        "column" => of(cx.query("SELECT 1 AS a", &[])?.item(0)?.optional("b")?),
        "row" => of(cx.query_row("SELECT generate_series(1, $1) AS a", &[&v])?),
        "get" => of(cx.get(v.str()?)?.map(std::str::from_utf8).transpose()?),
        "usual" => of(String::from_utf8_lossy(v.bytes()?))?
            .push(Box::<str>::from(v.str()?))?
            .push(std::rc::Rc::new(v))?
            .push(std::sync::Arc::<str>::from(v.str()?))?
            .push(Box::<[i32]>::from([1, 2]))?
            .push(-1isize)?
            .push(1u128),
        "option" => of(cx.options().member(v.str()?)?),
        _ => of(v),
    }
}

fn handle(cx: &Context) -> Result<()> {
    let (what, v) = (cx.body()?.member("do")?.str()?, cx.body()?.member("v")?);
    if what == "print" || what == "fault" {
        println!("first line\nsecond line");
    }
    match what {
        "publish" => return cx.publish("", "out", Json::object().set("v", v)?),
        "reject" => return Err(Error::Reject("no 1".into())),
        "retry" => return Err(Error::Retry("not yet 2".into())),
        "retry_in" => return Err(Error::RetryIn(Duration::from_secs(3600), "in an hour".into())),
        "wait" => return Err(Error::Wait("order 17".into())),
        "hold_back" => return Err(Error::HoldBack(Duration::from_secs(3600), "busy".into())),
        "duplicate" => return cx.duplicate(),
        "mismatch" => return Err(Error::Mismatch),
        "misled" => cx.exec("SELECT 1 / 0", &[]).map(drop).expect("no such row"),
        "count" => cx.count(v.str()?, 2),
        "throw" => panic!("{}", v.str()?), // at: throw
        "fault" => unsafe { ((ZERO.load(Ordering::Relaxed) + 8) as *mut i32).write_volatile(1) }, // at: fault
        "spin" => while unsafe { std::ptr::read_volatile(&0) } == 0 {}, // at: spin
        _ => (),
    }
    cx.set_result(answer(cx, what, v)?)
}

fn plugin() -> Plugin {
    Plugin::new(handle)
        .version("1.2")
        .open(|cx| cx.set_state(42))
        .option(Opt::new("limit", Type::Number, "a number").range(0, 100).otherwise("7"))
        .option(Opt::new("token", Type::Secret, "a secret"))
        .statement(INSERT)
        .counter("things", "Counts things.")
        .publishes()
}
