//! Books an order, and then charges it.  inboxd.rs describes each function.
#[rustfmt::skip]
mod inboxd;

use inboxd::{Context, Error, Json, Level, Opt, Plugin, Result, Type};

const FIND_CUSTOMER: &str = "SELECT credit_limit FROM customer WHERE id = $1";
const ADD_PURCHASE: &str = "INSERT INTO purchase VALUES ($1, $2)";
const ADD_LINE: &str = "INSERT INTO purchase_line VALUES ($1, $2, $3)";
const ADD_PAYMENT: &str = "INSERT INTO payment VALUES ($1, $2)";

/// A missing value or a failed statement is an error, which rolls all of this back.
fn book(cx: &Context) -> Result<()> {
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
    let booked = Json::object().set("type", "order.booked")?.set("id", id)?;
    let queue = cx.options().member("follow_ups")?.str()?;
    cx.publish("", queue, booked.set("customer", name)?.set("cents", cents)?)
}

/// No transaction can undo an outside call, so inboxd records it, and does not repeat it.
fn perform(cx: &Context) -> Result<()> {
    let provider = cx.options().member("provider")?.str()?;
    let cents = cx.body()?.member("cents")?.i64()?;
    // Call the provider here, with cx.idempotency_key(None).  Without an answer, return Error::Unknown.
    cx.log(Level::Info, &format!("this would charge {cents} cents at {provider}"));
    cx.set_result("a receipt")
}

fn handle(cx: &Context) -> Result<()> {
    if cx.options().optional("provider")?.is_none() {
        return book(cx);
    }
    let receipt = cx.result().map(|bytes| String::from_utf8_lossy(bytes).into_owned());
    cx.queue(ADD_PAYMENT, &[&cx.body()?.member("id")?.str()?, &receipt])
}

/// This runs for each route, with its options.
fn check(cx: &Context) -> Result<()> {
    if cx.options().optional("provider")?.is_none() {
        cx.omit_perform();
    }
    Ok(())
}

fn plugin() -> Plugin {
    Plugin::new(handle)
        .check(check)
        .perform(perform)
        .version(env!("CARGO_PKG_VERSION"))
        .option(Opt::new("max_lines", Type::Number, "the longest order").otherwise("1000"))
        .option(Opt::new("follow_ups", Type::Text, "their queue").otherwise("booked"))
        .option(Opt::new("provider", Type::Text, "where this route charges orders"))
        .statement(FIND_CUSTOMER)
        .statement(ADD_PURCHASE)
        .statement(ADD_LINE)
        .statement(ADD_PAYMENT)
        .counter("lines", "Lines of orders that were read.")
        .publishes()
}
