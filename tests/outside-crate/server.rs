//! A raft-rs server that differs from the examples: it uses prost, has its own commands and `Config`,
//! proposes commands itself, writes its entries one at a time, and runs in one task.

use std::time::Duration;

use prost::Message as _;
use raft::{prelude::*, storage::MemStorage, StateRole, INVALID_ID};
use raftsim_node::raft_rs::{AsyncIo, Asynchronous, Commands, Disk, Service, Timing};
use raftsim_node::Ability;
use tokio::sync::mpsc::{unbounded_channel, UnboundedReceiver, UnboundedSender};
use tokio::time::{interval, MissedTickBehavior};

const TICK: Duration = Duration::from_millis(100);
const ELECTION_TICKS: usize = 20;
const HEARTBEAT_TICKS: usize = 3;
const OWN_TIMING: Timing = Timing {
    tick: TICK,
    election_ticks: ELECTION_TICKS..2 * ELECTION_TICKS,
    heartbeat_ticks: HEARTBEAT_TICKS,
};

/// The server's only command. Clients write to `topics/N`, and each new leader to `controller`.
#[derive(prost::Message)]
struct Put {
    #[prost(string, tag = 1)]
    key: String,
    #[prost(bytes, tag = 2)]
    value: Vec<u8>,
}

fn put(key: String, size: u64) -> Vec<u8> {
    let value = vec![b'x'; size as usize];
    Put { key, value }.encode_to_vec()
}

fn key_of(data: &[u8]) -> String {
    Put::decode(data).expect("every command is a Put").key
}

/// One write to the server's disk.
#[derive(prost::Message)]
struct Record {
    #[prost(message, optional, tag = 1)]
    members: Option<ConfState>,
    #[prost(message, optional, tag = 2)]
    state: Option<HardState>,
    #[prost(message, repeated, tag = 3)]
    entries: Vec<Entry>,
}

impl Record {
    fn load_into(self, storage: &MemStorage) {
        if let Some(members) = self.members {
            storage.wl().set_conf_state(members);
        }
        if let Some(state) = self.state {
            storage.wl().set_hardstate(state);
        }
        storage.wl().append(&self.entries).unwrap();
    }
}

enum Request {
    Peer(Message),
    Propose(Vec<u8>),
    Change(ConfChangeV2),
    Transfer(u64),
}

struct Server {
    node: RawNode<MemStorage>,
    io: AsyncIo,
    announced_term: u64,
}

impl Server {
    async fn run(mut self, mut inbox: UnboundedReceiver<Request>) {
        let mut ticks = interval(TICK);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
        let mut requests = Vec::new();
        loop {
            tokio::select! {
                _ = ticks.tick() => self.tick(),
                _ = inbox.recv_many(&mut requests, usize::MAX) => {}
            }
            for request in requests.drain(..) {
                if let Err(error) = self.handle(request) {
                    self.io.log(&format!("dropped a request: {error}"));
                }
            }
            while self.node.has_ready() {
                self.handle_ready().await;
            }
        }
    }

    fn tick(&mut self) {
        let node = &mut self.node;
        node.raft
            .set_randomized_election_timeout(self.io.election_ticks());
        node.tick();
        if node.raft.state == StateRole::Leader
            && self.announced_term < node.raft.term
            && node.propose(vec![], put("controller".into(), 5000)).is_ok()
        {
            self.announced_term = node.raft.term;
        }
    }

    fn handle(&mut self, request: Request) -> raft::Result<()> {
        match request {
            Request::Peer(message) => self.node.step(message)?,
            Request::Propose(command) => self.node.propose(vec![], command)?,
            Request::Change(change) => self.node.propose_conf_change(vec![], change)?,
            Request::Transfer(to) => self.node.transfer_leader(to),
        }
        Ok(())
    }

    async fn handle_ready(&mut self) {
        let mut ready = self.node.ready();
        self.io.report(&self.node.raft);
        // The saved commit index must not pass the log, so it is raised only after the entries.
        let commit = self.node.store().rl().hard_state().commit;
        let state = HardState {
            commit,
            ..self.node.raft.hard_state()
        };
        self.write(&[], Some(state)).await;
        for message in ready.take_messages() {
            self.io.send(message);
        }
        for entry in ready.entries().chunks(1) {
            self.write(entry, None).await;
        }
        let mut messages = ready.take_persisted_messages();
        let mut committed = ready.take_committed_entries();

        let mut light = self.node.advance_append(ready);
        messages.extend(light.take_messages());
        committed.extend(light.take_committed_entries());

        self.write(&[], Some(self.node.raft.hard_state())).await;
        for message in messages {
            self.io.send(message);
        }
        for entry in committed {
            self.apply(&entry);
        }
        self.node.advance_apply();
        self.io.report(&self.node.raft);
    }

    async fn write(&mut self, entries: &[Entry], state: Option<HardState>) {
        let record = Record {
            members: None,
            state,
            entries: entries.into(),
        };
        self.io.store(record.encode_length_delimited_to_vec());
        self.io.write(entries, record.state.as_ref()).await;
        record.load_into(self.node.store());
    }

    fn apply(&mut self, entry: &Entry) {
        if entry.get_entry_type() == EntryType::EntryConfChangeV2 {
            let change = ConfChangeV2::decode(&entry.data[..]).unwrap();
            if let Err(error) = self.node.apply_conf_change(&change) {
                self.io.log(&format!("ignored a change: {error}"));
            }
            // raft-rs 0.7.0 panics when a removed leader next commits.
            let raft = &mut self.node.raft;
            if raft.state == StateRole::Leader && !raft.promotable() {
                raft.become_follower(raft.term, INVALID_ID);
            }
        } else if !entry.data.is_empty() {
            let key = key_of(&entry.data);
            assert!(key == "controller" || key.starts_with("topics/"));
        }
        self.io.applied(entry);
    }
}

struct Handle(UnboundedSender<Request>);

raftsim_node::export!(Asynchronous<Handle>);

impl Service for Handle {
    const NAME: &'static std::ffi::CStr = c"outside-crate";
    const TAKES: &'static [Ability] = &[Ability::Transfer, Ability::Change, Ability::Apply];
    const TIMING: Option<Timing> = Some(OWN_TIMING);
    const COMMANDS: Commands = Commands {
        encode: |number| put(format!("topics/{number}"), number % 50),
        decode: |data| key_of(data).strip_prefix("topics/")?.parse().ok(),
    };

    fn start(scenario: Config, tick: Duration, disk: Disk, io: AsyncIo) -> Self {
        let first = Record {
            members: Some(disk.members),
            state: Some(disk.hard_state),
            entries: disk.entries,
        };
        let bytes = first.encode_length_delimited_to_vec();
        io.store(bytes.clone());
        Self::recover(scenario, tick, &bytes, io)
    }
    fn recover(scenario: Config, _tick: Duration, mut stored: &[u8], io: AsyncIo) -> Self {
        let config = Config {
            election_tick: ELECTION_TICKS,
            heartbeat_tick: HEARTBEAT_TICKS,
            max_size_per_msg: 1 << 20,
            ..Config::new(scenario.id)
        };
        let storage = MemStorage::new();
        while !stored.is_empty() {
            let record = Record::decode_length_delimited(&mut stored).unwrap();
            record.load_into(&storage);
        }
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let server = Server {
            node: RawNode::new(&config, storage, &logger).unwrap(),
            io,
            announced_term: 0,
        };
        server.io.report(&server.node.raft);
        let (sender, inbox) = unbounded_channel();
        tokio::spawn(server.run(inbox));
        Self(sender)
    }
    fn receive(&self, message: Message) -> bool {
        self.0.send(Request::Peer(message)).is_ok()
    }
    fn propose(&self, command: Vec<u8>) -> bool {
        self.0.send(Request::Propose(command)).is_ok()
    }
    fn change_members(&self, change: ConfChangeV2) -> bool {
        self.0.send(Request::Change(change)).is_ok()
    }
    fn transfer_leader(&self, to: u64) -> bool {
        self.0.send(Request::Transfer(to)).is_ok()
    }
}
