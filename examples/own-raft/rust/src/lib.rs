//! Runs a Raft library that is written in Rust in raftsim.
//!
//! Implement [`Node`], name the type in [`export!`], and build the crate as a `cdylib`. A panic ends
//! the run with the verdict `FAIL`, which quotes its file, line and message.
//!
//! The types follow `raftsim_node.h`, which says what the safety rules rely on.

mod export;
mod host;
#[cfg(all(feature = "openraft", tokio_unstable))]
pub mod openraft;
mod panics;
#[cfg(feature = "raft-rs-any-codec")]
pub mod raft_rs;
mod sys;
mod testing;
mod ticker;
#[cfg(all(feature = "tokio", tokio_unstable))]
pub mod tokio;
mod types;

#[cfg(all(feature = "tokio", not(tokio_unstable)))]
compile_error!(
    "the feature `tokio` needs `--cfg tokio_unstable`: add it to RUSTFLAGS, or to `rustflags` in .cargo/config.toml"
);

pub use host::Host;
#[doc(hidden)]
pub use sys::Library;
pub use testing::{test, test_elector};
pub use ticker::Ticker;
pub use types::*;

/// One process of a cluster. All nodes live in one thread, and must share no state. A crash drops
/// the node.
pub trait Node: Sized {
    /// The library's name in reports and results files.
    const NAME: &'static std::ffi::CStr;

    /// raftsim refuses a scenario that needs an ability which is not listed here.
    const TAKES: &'static [Ability] = &[];

    /// Set this if the library needs messages to arrive in order and at most once.
    const NEEDS_TCP: bool = false;

    /// If true, a node that starts a write gets no input until that write is durable.
    const WAITS_FOR_DISK: bool = false;

    /// If true, no cluster or membership change has a learner.
    const NO_LEARNERS: bool = false;

    /// If true, every cluster starts with at least two voters. The library must refuse a membership
    /// change that would leave only one.
    const NO_SINGLE_NODE: bool = false;

    /// Set this to use [`Start::joins_as_learner`]. A node that is already running when it is added
    /// in the other role is then restarted.
    const NEEDS_JOIN_ROLE: bool = false;

    /// Set this if the library's timeouts are fixed in its code. They replace the scenario's timers,
    /// also in [`Start`], and `raftsim test` scales its suite to them.
    const TIMEOUTS: Option<Timeouts> = None;

    /// Set this if the library gives up on a request whose reply takes longer, including the
    /// receiver's disk sync. `raftsim test library` keeps links and disks fast enough.
    const ROUND_TRIP_MAX: Option<std::time::Duration> = None;

    /// Starts the process from what its disk holds.
    fn open(host: &Host, start: Start) -> Self;

    /// Handles one input at the time `now_ns` of the node's clock.
    fn step(&mut self, host: &Host, now_ns: u64, input: Input) -> Result<(), Refused>;

    /// Returns the node's state. raftsim calls this after `open` and after each `step`.
    fn state(&self) -> State;
}

/// Exports a [`Node`] as the symbol `raftsim_library`, which `--backend` looks for.
#[macro_export]
macro_rules! export {
    ($node:ty) => {
        #[no_mangle]
        #[allow(non_upper_case_globals)]
        pub static raftsim_library: $crate::Library = $crate::Library::of::<$node>();
    };
}
