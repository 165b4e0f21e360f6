// SPDX-License-Identifier: MIT
//! Does what routed.c does.  The route "typed" sends its body on, and "usual" fails as its body says.
#[rustfmt::skip]
mod inboxd;

use inboxd::{Context, Error, Json, Level, Plugin, Result, Route};
use serde::{Deserialize, Serialize};

const INSERT: &str = "INSERT INTO booked VALUES ($1, $2)";

#[derive(Deserialize, Serialize)]
struct Order {
    id: u64,
    note: Option<String>,
    lines: Vec<Line>,
}

#[derive(Deserialize, Serialize)]
struct Line {
    cents: i32,
}

fn typed(cx: &Context) -> Result<()> {
    let mut order: Order = cx.body_as()?;
    order.lines.extend(cx.query("SELECT 5 AS cents", &[])?.to::<Vec<Line>>()?);
    cx.publish_json("", "out", &order)
}

#[derive(Serialize)]
enum Kind {
    #[serde(rename = "express")]
    Express,
}

fn plain(cx: &Context) -> Result<()> {
    let (kind, none) = (Json::from_serde(&Kind::Express)?, Json::from_serde(&None::<Kind>)?);
    cx.queue("INSERT INTO booked SELECT $1::text, length($1) WHERE $2::text IS NULL", &[&kind, &none])
}

fn usual(cx: &Context) -> Result<()> {
    let boxed: std::result::Result<(), Box<dyn std::error::Error>> = Err("private".into());
    match cx.body()?.member("do")?.str()? {
        "other" => Ok(boxed?),
        "wrapped" => Err(Error::Reject(format!("outer: {}", Error::Retry("inner".into())))),
        _ => Ok(serde_json::from_str("\"private\"")?),
    }
}

fn say(cx: &Context) -> Result<()> {
    cx.log(Level::Info, "said");
    Ok(())
}

fn plugin() -> Plugin {
    let two = |cx: &Context| cx.queue(INSERT, &[&cx.key(), &2]);
    let record = |cx: &Context| cx.queue(INSERT, &[&cx.key(), &cx.result().map(String::from_utf8_lossy)]);
    Plugin::default()
        .route(Route::new("one", |cx| cx.queue(INSERT, &[&cx.key(), &1])))
        .route(Route::new("d/one", two))
        .route(Route::new("two", two).after_commit(say))
        .route(Route::new("call", record).perform(|cx| cx.background(|| Ok(3))))
        .route(Route::new("typed", typed))
        .route(Route::new("plain", plain))
        .route(Route::new("usual", usual))
        .open(say)
        .concurrent()
}
