//! A raft-rs server of tokio tasks, and the glue that runs it in raftsim.

mod glue;
pub mod server;
