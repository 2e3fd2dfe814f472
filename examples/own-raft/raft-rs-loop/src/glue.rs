//! Runs the server in raftsim.

use raft::{prelude::*, storage::MemStorage};
use raftsim_node::raft_rs::{Disk, Io, Loop, Synchronous};

use crate::server::{Server, World};

raftsim_node::export!(Synchronous<Server>);

impl Loop for Server {
    const NAME: &'static std::ffi::CStr = c"raft-rs-loop";
    type Storage = MemStorage;

    fn start(config: Config, disk: Disk) -> Self {
        Server::new(config, disk.members, disk.hard_state, &disk.entries).unwrap()
    }
    fn recover(config: Config, stored: &[u8]) -> Self {
        Server::open(config, stored).unwrap()
    }
    fn raw(&mut self) -> &mut RawNode<MemStorage> {
        &mut self.node
    }
    fn tick(&mut self) {
        self.on_tick();
    }
    fn receive(&mut self, message: Message) {
        self.on_message(message);
    }
    fn propose(&mut self, command: Vec<u8>) -> raft::Result<()> {
        self.node.propose(vec![], command)
    }
    fn change_members(&mut self, change: ConfChangeV2) -> raft::Result<()> {
        self.node.propose_conf_change(vec![], change)
    }
    fn drive(&mut self, io: &mut Io) {
        self.handle_ready(io).unwrap();
    }
}

impl World for Io<'_> {
    fn send(&mut self, message: &Message) {
        Io::send(self, message);
    }
    fn write_entries(&mut self, entries: &[Entry], records: Vec<u8>) {
        self.store(&records);
        self.append(entries);
    }
    fn write_hard_state(&mut self, state: &HardState, records: Vec<u8>) {
        self.store(&records);
        self.save(state);
    }
    fn apply(&mut self, entry: &Entry) {
        self.applied(entry);
    }
    fn log(&mut self, line: &str) {
        Io::log(self, line);
    }
}
