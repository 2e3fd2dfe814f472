//! For servers that are built on raft-rs. A synchronous loop implements [`Loop`]; any other
//! implements [`Node`](crate::Node) with the functions of [`convert`].

pub mod convert;
mod synchronous;
mod timeout;

pub use synchronous::{Disk, Io, Loop, Synchronous};
pub use timeout::ElectionTimeout;
