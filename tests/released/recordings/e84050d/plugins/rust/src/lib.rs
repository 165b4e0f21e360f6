//! Books an order with its lines, and confirms it.  inboxd.rs describes each function.
#[rustfmt::skip]
mod inboxd;

use inboxd::{Context, Error, Json, Opt, Plugin, Result, Type};

const FIND_CUSTOMER: &str = "SELECT credit_limit FROM customer WHERE id = $1";
const ADD_PURCHASE: &str = "INSERT INTO purchase VALUES ($1, $2)";
const ADD_LINE: &str = "INSERT INTO purchase_line VALUES ($1, $2, $3)";

/// A missing value or a failed statement is an error, which rolls all of this back.
fn handle(cx: &Context) -> Result<()> {
    let order = cx.body()?;
    let (id, name) = (order.member("id")?.str()?, order.member("customer")?.str()?);
    let lines = order.member("lines")?.items()?;
    let n_lines = lines.len();
    cx.count("lines", n_lines as u64);
    if n_lines as i64 > cx.options().member("max_lines")?.i64()? {
        return Err(Error::Reject("the order has too many lines".into()));
    }
    let customer = cx.query_row(FIND_CUSTOMER, &[&name])?;
    let customer = customer.ok_or_else(|| Error::Retry("the customer is not known yet".into()))?;

    let (mut cents, limit) = (0, customer.member("credit_limit")?.i64()?);
    cx.queue(ADD_PURCHASE, &[&id, &name])?;
    for line in lines {
        let price = line.member("cents")?.i64()?;
        cx.queue(ADD_LINE, &[&id, &line.member("article")?.str()?, &price])?;
        if price > limit - cents {
            return Err(Error::Reject(format!("the order is over the limit of {limit}")));
        }
        cents += price;
    }
    cx.publish("", "booked", Json::object().set("id", id)?.set("cents", cents)?)
}

fn plugin() -> Plugin {
    Plugin::new(handle)
        .version(env!("CARGO_PKG_VERSION"))
        .option(Opt::new("max_lines", Type::Number, "the longest order").otherwise("1000"))
        .statement(FIND_CUSTOMER)
        .statement(ADD_PURCHASE)
        .statement(ADD_LINE)
        .counter("lines", "Lines of orders that were read.")
        .publishes()
}
