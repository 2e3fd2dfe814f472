//! A partition elector with broker sessions, for `raftsim test --elector`.

mod elector;
mod protocol;

use std::collections::BTreeMap;
use std::error::Error;
use std::io;

use elector::Elector;
use protocol::{Call, Line};

fn main() -> Result<(), Box<dyn Error>> {
    let mut electors = BTreeMap::<u64, Elector>::new();
    for line in io::stdin().lines() {
        let Line { node, now, call } = serde_json::from_str(&line?)?;
        let answer = match call {
            Call::Hello => r#"{"elector": 1, "name": "raft-rs-tokio", "takes": ["elect"]}"#.into(),
            call => serde_json::to_string(&electors.entry(node).or_default().step(now, call))?,
        };
        // Rust flushes standard output at each newline.
        println!("{answer}");
    }
    Ok(())
}
