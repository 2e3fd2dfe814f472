//! The traits that a user of openraft implements.

use std::ffi::CStr;
use std::future::Future;
use std::ops::Range;

use openraft::impls::OneshotResponder;
use openraft::storage::RaftStateMachine;
use openraft::{Config, Entry, Raft, RaftTypeConfig};

use super::runtime::SeededRuntime;

/// A `RaftTypeConfig` with openraft's default `NodeId`, `Entry` and `Responder`, and
/// with [`SeededRuntime`].
pub trait Types:
    RaftTypeConfig<
    NodeId = u64,
    Entry = Entry<Self>,
    AsyncRuntime = SeededRuntime,
    Responder = OneshotResponder<Self>,
>
{
}

impl<C> Types for C where
    C: RaftTypeConfig<
        NodeId = u64,
        Entry = Entry<C>,
        AsyncRuntime = SeededRuntime,
        Responder = OneshotResponder<Self>,
    >
{
}

/// The parts of an openraft server that raftsim does not replace.
pub trait Application: 'static {
    type Types: Types;
    type Machine: RaftStateMachine<Self::Types>;

    /// The server's name in reports and results files.
    const NAME: &'static CStr;
    /// `election_timeout_min..election_timeout_max`. It replaces the scenario's timeouts.
    const ELECTION_TIMEOUT_MS: Range<u64> = 150..300;
    const HEARTBEAT_INTERVAL_MS: u64 = 50;
    /// See [`crate::Node::NO_LEARNERS`].
    const NO_LEARNERS: bool = false;
    /// See [`crate::Node::NO_SINGLE_NODE`].
    const NO_SINGLE_NODE: bool = false;

    /// Returns the other settings. Its timeouts and snapshot policy are ignored.
    fn config() -> Config {
        Config::default()
    }

    /// Returns an empty state machine, at first and after each crash. openraft replays the log.
    fn machine() -> Self::Machine;

    /// Builds a command from a client's value. The same value must give the same command, because
    /// raftsim's disk stores only the value.
    fn command(value: u64) -> <Self::Types as RaftTypeConfig>::D;

    /// The inverse of [`command`](Self::command).
    fn value(command: &<Self::Types as RaftTypeConfig>::D) -> u64;

    /// Returns the index that must be applied before a read is answered, or `None` if it fails.
    fn read_index(raft: &Raft<Self::Types>) -> impl Future<Output = Option<u64>> + Send;
}
