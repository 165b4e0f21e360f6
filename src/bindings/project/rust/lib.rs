//! Books an order, and then charges it.  inboxd.rs describes each function.
#[rustfmt::skip]
mod inboxd;

use inboxd::{Context, Error, Level, Opt, Plugin, Result, Route, Type};
use serde::{Deserialize, Serialize};

const FIND_CUSTOMER: &str = "SELECT credit_limit FROM customer WHERE id = $1";
const ADD_PURCHASE: &str = "INSERT INTO purchase VALUES ($1, $2)";
const ADD_LINE: &str = "INSERT INTO purchase_line VALUES ($1, $2, $3)";
const ADD_PAYMENT: &str = "INSERT INTO payment VALUES ($1, $2)";

#[derive(Deserialize)]
struct Order {
    id: String,
    customer: String,
    lines: Vec<Line>,
}

#[derive(Deserialize)]
struct Line {
    article: String,
    cents: i64,
}

#[derive(Deserialize, Serialize)]
#[serde(tag = "type", rename = "order.booked")]
struct Booked {
    id: String,
    customer: String,
    cents: i64,
}

/// What needs no `Context` can be tested by `cargo test`.
fn total(lines: &[Line], limit: i64) -> Result<i64> {
    let sum = lines.iter().try_fold(0i64, |sum, line| sum.checked_add(line.cents));
    sum.filter(|&sum| sum <= limit).ok_or_else(|| Error::Reject(format!("the order is over the limit of {limit}")))
}

/// A body that does not fit, or a failed statement, is an error, which rolls all of this back.
fn book(cx: &Context) -> Result<()> {
    let Order { id, customer, lines } = cx.body_as()?;
    cx.count("lines", lines.len() as u64);
    if lines.len() > cx.options().member("max_lines")?.to()? {
        return Err(Error::Reject("the order has too many lines".into()));
    }
    let row = cx.query_row(FIND_CUSTOMER, &[&customer])?;
    let row = row.ok_or_else(|| Error::Retry("the customer is not known yet".into()))?;
    let cents = total(&lines, row.member("credit_limit")?.i64()?)?;

    cx.queue(ADD_PURCHASE, &[&id, &customer])?;
    for line in &lines {
        cx.queue(ADD_LINE, &[&id, &line.article, &line.cents])?;
    }
    cx.publish_json("", cx.options().member("follow_ups")?.str()?, &Booked { id, customer, cents })
}

/// No transaction can undo an outside call, so inboxd records it, and does not repeat it.
fn charge(cx: &Context) -> Result<()> {
    let provider = cx.options().member("provider")?.str()?;
    let Booked { cents, .. } = cx.body_as().map_err(|_| Error::Reject("this is no booked order".into()))?;
    // Call the provider here, with cx.idempotency_key(None).  Without an answer, return Error::Unknown.
    cx.log(Level::Info, &format!("this would charge {cents} cents at {provider}"));
    cx.set_result("a receipt")
}

fn record(cx: &Context) -> Result<()> {
    let Booked { id, .. } = cx.body_as()?;
    cx.queue(ADD_PAYMENT, &[&id, &cx.result().map(String::from_utf8_lossy)])
}

fn plugin() -> Plugin {
    Plugin::default()
        .route(Route::new("order.placed", book))
        .route(Route::new("order.booked", record).perform(charge))
        .version(env!("CARGO_PKG_VERSION"))
        .option(Opt::new("max_lines", Type::Number, "the longest order").otherwise("1000"))
        .option(Opt::new("follow_ups", Type::Text, "their queue").otherwise("booked"))
        .option(Opt::new("provider", Type::Text, "where orders are charged").required())
        .statement(FIND_CUSTOMER)
        .statement(ADD_PURCHASE)
        .statement(ADD_LINE)
        .statement(ADD_PAYMENT)
        .counter("lines", "Lines of orders that were read.")
        .publishes()
}

#[test]
fn a_total_cannot_pass_the_limit_by_an_overflow() {
    let lines = |all: &[i64]| all.iter().map(|&cents| Line { article: "pen".into(), cents }).collect::<Vec<_>>();
    assert_eq!(total(&lines(&[120, 400]), 1000).unwrap(), 520);
    assert!(matches!(total(&lines(&[i64::MAX, 1]), 1000), Err(Error::Reject(_))));
}
