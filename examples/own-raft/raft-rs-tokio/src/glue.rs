//! Runs the server in raftsim.

use std::{future::Future, time::Duration};

use raft::{prelude::*, storage::MemStorage};
use raftsim_node::raft_rs::{AsyncIo, Asynchronous, Disk, Service};

use crate::server::{Request, Server, World};

raftsim_node::export!(Asynchronous<Server>);

impl Service for Server {
    const NAME: &'static std::ffi::CStr = c"raft-rs-tokio";

    fn start(config: Config, tick: Duration, disk: Disk, io: AsyncIo) -> Self {
        let (members, state) = (disk.members, disk.hard_state);
        Server::spawn(config, tick, members, state, &disk.entries, io).unwrap()
    }
    fn receive(&self, message: Message) -> bool {
        self.submit(Request::Peer(message))
    }
    fn propose(&self, command: Vec<u8>) -> bool {
        self.submit(Request::Propose(command))
    }
    fn change_members(&self, change: ConfChangeV2) -> bool {
        self.submit(Request::ChangeMembers(change))
    }
    fn transfer_leader(&self, to: u64) -> bool {
        self.submit(Request::TransferLeader(to))
    }
}

impl World for AsyncIo {
    fn send(&self, message: Message) {
        AsyncIo::send(self, message);
    }
    fn write(
        &self,
        entries: &[Entry],
        state: Option<&HardState>,
    ) -> impl Future<Output = ()> + Send + 'static {
        AsyncIo::write(self, entries, state)
    }
    fn apply(&self, entry: &Entry) {
        self.applied(entry);
    }
    /// Reports the node's role, term and indexes to raftsim, which checks its safety rules on them.
    fn publish(&self, raft: &Raft<MemStorage>) {
        self.report(raft);
    }
    fn election_ticks(&self) -> usize {
        AsyncIo::election_ticks(self)
    }
    fn log(&self, line: &str) {
        AsyncIo::log(self, line);
    }
}
