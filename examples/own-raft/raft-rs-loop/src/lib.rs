//! A server with a synchronous raft-rs loop, and the glue that runs it in raftsim.

mod glue;
pub mod server;
mod wal;
