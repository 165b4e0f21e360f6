// SPDX-License-Identifier: MIT
//! Does what calls.c does.
#[rustfmt::skip]
mod inboxd;

use inboxd::{Context, Error, Plugin, Result};

fn perform(cx: &Context) -> Result<()> {
    let body = cx.body()?;
    let (gate, end) = (body.member("gate")?.str()?.to_owned(), body.member("end")?.str()?.to_owned());
    let n = body.member("n")?.i64()?;
    cx.background(move || {
        std::fs::write(format!("{gate}.{n}"), "")?;
        while !std::path::Path::new(&gate).exists() {
            std::thread::sleep(std::time::Duration::from_millis(10));
        }
        match &end[..] {
            "reject" => Err(Error::Reject("refused".into())),
            "unknown" => Err(Error::Unknown("no answer".into())),
            _ => Ok(n),
        }
    })
}

fn handle(cx: &Context) -> Result<()> {
    cx.queue("INSERT INTO booked VALUES ($1, $2)", &[&cx.key(), &cx.result()])
}

fn plugin() -> Plugin {
    Plugin::new(handle).perform(perform).concurrent()
}
