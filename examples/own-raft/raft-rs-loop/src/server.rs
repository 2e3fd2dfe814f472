//! An example server with a raft-rs Ready loop that waits for each write. It does not depend on
//! raftsim.

use std::mem::take;

use protobuf::Message as _;
use raft::prelude::{
    ConfChangeV2, ConfState, Config, Entry, EntryType, HardState, Message, RawNode,
};
use raft::{storage::MemStorage, StateRole, Storage, INVALID_ID};

use crate::wal;

/// The loop's interface to the network, the disk and the application. In production these are
/// sockets and files.
pub trait World {
    fn send(&mut self, message: &Message);
    /// Appends `records` to the write-ahead log, and blocks until the entries are durable.
    fn write_entries(&mut self, entries: &[Entry], records: Vec<u8>);
    /// Does the same for the hard state, and blocks until term and vote are durable.
    fn write_hard_state(&mut self, state: &HardState, records: Vec<u8>);
    /// Hands a committed entry to the application.
    fn apply(&mut self, entry: &Entry);
    fn log(&mut self, line: &str);
}

pub struct Server {
    pub node: RawNode<MemStorage>,
    /// The records for the next write.
    records: Vec<u8>,
}

impl Server {
    /// Starts on a new disk, with this initial state.
    pub fn new(
        config: Config,
        members: ConfState,
        state: HardState,
        entries: &[Entry],
    ) -> raft::Result<Self> {
        let mut records = Vec::new();
        wal::add(&mut records, wal::MEMBERS, &members);
        wal::add(&mut records, wal::HARD_STATE, &state);
        for entry in entries {
            wal::add(&mut records, wal::ENTRY, entry);
        }
        let server = Self::open(config, &records)?;
        Ok(Self { records, ..server })
    }

    /// Recovers from the write-ahead log. The application starts empty, so the whole log is applied
    /// again.
    pub fn open(config: Config, stored: &[u8]) -> raft::Result<Self> {
        let (members, state, entries) = wal::replay(stored)?;
        let config = Config {
            applied: 0,
            ..config
        };
        let storage = MemStorage::new();
        storage.wl().set_conf_state(members);
        storage.wl().append(&entries)?;
        storage.wl().set_hardstate(state);
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let node = RawNode::new(&config, storage, &logger)?;
        Ok(Self {
            node,
            records: Vec::new(),
        })
    }

    pub fn on_tick(&mut self) {
        self.node.tick();
    }

    pub fn on_message(&mut self, message: Message) {
        // An error means that the message is dropped, for example because its sender has left.
        let _ = self.node.step(message);
    }

    pub fn handle_ready(&mut self, world: &mut impl World) -> raft::Result<()> {
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            if let Some(soft) = ready.ss() {
                let term = self.node.raft.term;
                world.log(&format!("{:?} in term {term}", soft.raft_state));
            }

            // Write before anything is sent: a reply promises that the write is durable.
            for entry in ready.entries() {
                wal::add(&mut self.records, wal::ENTRY, entry);
            }
            world.write_entries(ready.entries(), take(&mut self.records));
            self.node.store().wl().append(ready.entries())?;
            if let Some(state) = ready.hs() {
                self.save(world, state.clone());
            }
            send(world, ready.take_messages());
            send(world, ready.take_persisted_messages());
            self.apply(world, ready.take_committed_entries());

            // The write may have committed more entries. raft-rs hands them out only here.
            let mut light = self.node.advance(ready);
            if let Some(commit) = light.commit_index() {
                let state = self.node.store().initial_state()?.hard_state;
                self.save(world, HardState { commit, ..state });
            }
            send(world, light.take_messages());
            self.apply(world, light.take_committed_entries());
            self.node.advance_apply();
        }
        Ok(())
    }

    fn save(&mut self, world: &mut impl World, state: HardState) {
        wal::add(&mut self.records, wal::HARD_STATE, &state);
        world.write_hard_state(&state, take(&mut self.records));
        self.node.store().wl().set_hardstate(state);
    }

    fn apply(&mut self, world: &mut impl World, entries: Vec<Entry>) {
        for entry in entries {
            if entry.entry_type == EntryType::EntryConfChangeV2 {
                self.apply_change(world, &entry);
            }
            world.apply(&entry);
        }
    }

    fn apply_change(&mut self, world: &mut impl World, entry: &Entry) {
        let change = ConfChangeV2::parse_from_bytes(&entry.data).expect("raft-rs encoded it");
        match self.node.apply_conf_change(&change) {
            Ok(members) => self.node.store().wl().set_conf_state(members),
            Err(error) => world.log(&format!("entry {} changes nothing: {error}", entry.index)),
        }
        // raft-rs 0.7.0 panics when a removed leader next commits, so make it step down.
        let raft = &mut self.node.raft;
        if raft.state == StateRole::Leader && !raft.promotable() {
            raft.become_follower(raft.term, INVALID_ID);
        }
    }
}

fn send(world: &mut impl World, messages: Vec<Message>) {
    for message in &messages {
        world.send(message);
    }
}
