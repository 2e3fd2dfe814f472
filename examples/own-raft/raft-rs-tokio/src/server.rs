//! The server: three tokio tasks that share a raft-rs node. One handles ticks and requests, one
//! writes and sends, and one applies committed entries.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use protobuf::Message as _;
use raft::prelude::{ConfChangeV2, ConfState, Config, Entry, EntryType, HardState, Message};
use raft::{storage::MemStorage, Raft, RawNode, StateRole, INVALID_ID};
use tokio::sync::{mpsc, Mutex, Notify};
use tokio::time::{self, Instant, MissedTickBehavior};

const INBOX_CAPACITY: usize = 4096;
const APPLY_CAPACITY: usize = 16;

/// The server's interface to the network, the disk and the application. In production these are
/// sockets, files and metrics.
pub trait World: Send + Sync + 'static {
    fn send(&self, message: Message);
    /// Starts a write. The future completes when the write is durable.
    fn write(
        &self,
        entries: &[Entry],
        state: Option<&HardState>,
    ) -> impl Future<Output = ()> + Send + 'static;
    /// Hands a committed entry to the application.
    fn apply(&self, entry: &Entry);
    /// Publishes the node's role, term and indexes for monitoring.
    fn publish(&self, raft: &Raft<MemStorage>);
    /// Returns the random election timeout of the current term, in ticks.
    fn election_ticks(&self) -> usize;
    fn log(&self, line: &str);
}

pub enum Request {
    Peer(Message),
    Propose(Vec<u8>),
    ChangeMembers(ConfChangeV2),
    TransferLeader(u64),
}

/// The handle of a running server.
pub struct Server {
    inbox: mpsc::Sender<Request>,
}

struct Shared<W> {
    node: Mutex<RawNode<MemStorage>>,
    /// Notified when the node may have a new `Ready`.
    changed: Notify,
    world: W,
}

impl Server {
    /// Starts from what the disk holds. The application starts empty, so the whole log is applied
    /// again.
    pub fn spawn(
        config: Config,
        tick: Duration,
        members: ConfState,
        state: HardState,
        entries: &[Entry],
        world: impl World,
    ) -> raft::Result<Self> {
        let storage = MemStorage::new();
        storage.wl().set_conf_state(members);
        storage.wl().append(entries)?;
        storage.wl().set_hardstate(state);
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let shared = Arc::new(Shared {
            node: Mutex::new(RawNode::new(&config, storage, &logger)?),
            changed: Notify::new(),
            world,
        });
        let (inbox, requests) = mpsc::channel(INBOX_CAPACITY);
        let (applier, committed) = mpsc::channel(APPLY_CAPACITY);
        tokio::spawn(shared.clone().step_loop(tick, requests));
        tokio::spawn(shared.clone().ready_loop(applier));
        tokio::spawn(shared.apply_loop(committed));
        Ok(Self { inbox })
    }

    /// Queues a request. Returns false if the server is overloaded.
    pub fn submit(&self, request: Request) -> bool {
        self.inbox.try_send(request).is_ok()
    }
}

impl<W: World> Shared<W> {
    async fn step_loop(self: Arc<Self>, tick: Duration, mut requests: mpsc::Receiver<Request>) {
        let mut ticks = time::interval_at(Instant::now() + tick, tick);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
        let mut batch = Vec::new();
        loop {
            tokio::select! {
                _ = ticks.tick() => {
                    let mut node = self.node.lock().await;
                    node.raft.set_randomized_election_timeout(self.world.election_ticks());
                    node.tick();
                }
                count = requests.recv_many(&mut batch, INBOX_CAPACITY) => {
                    if count == 0 {
                        return;
                    }
                    let mut node = self.node.lock().await;
                    for request in batch.drain(..) {
                        if let Err(error) = handle_request(&mut node, request) {
                            self.world.log(&format!("dropped a request: {error}"));
                        }
                    }
                }
            }
            self.changed.notify_one();
        }
    }

    async fn ready_loop(self: Arc<Self>, applier: mpsc::Sender<Entry>) {
        loop {
            let mut node = self.node.lock().await;
            if !node.has_ready() {
                drop(node);
                self.changed.notified().await;
                continue;
            }
            let committed = self.handle_ready(&mut node).await;
            // Unlock before sending: the apply task needs the lock to make room in the channel.
            drop(node);
            for entry in committed {
                applier.send(entry).await.expect("the apply task runs");
            }
        }
    }

    /// Writes and sends one `Ready`, and returns the committed entries to apply.
    async fn handle_ready(&self, node: &mut RawNode<MemStorage>) -> Vec<Entry> {
        let mut ready = node.ready();
        if let Some(soft) = ready.ss() {
            let line = format!("{:?} in term {}", soft.raft_state, node.raft.term);
            self.world.log(&line);
        }
        self.world.publish(&node.raft);

        // Write before anything is sent: a reply promises that the write is durable.
        let write = self.world.write(ready.entries(), ready.hs());
        write.await;
        let appended = node.store().wl().append(ready.entries());
        appended.expect("raft-rs leaves no gap in the log");
        let mut messages = ready.take_messages();
        messages.extend(ready.take_persisted_messages());
        let mut committed = ready.take_committed_entries();

        // The write may have committed more entries. raft-rs hands them out only here.
        let mut light = node.advance_append(ready);
        if light.commit_index().is_some() {
            self.world.write(&[], Some(&node.raft.hard_state())).await;
        }
        messages.extend(light.take_messages());
        committed.extend(light.take_committed_entries());
        self.world.publish(&node.raft);
        for message in messages {
            self.world.send(message);
        }
        committed
    }

    async fn apply_loop(self: Arc<Self>, mut committed: mpsc::Receiver<Entry>) {
        let mut batch = Vec::new();
        while committed.recv_many(&mut batch, APPLY_CAPACITY).await > 0 {
            let mut node = self.node.lock().await;
            for entry in batch.drain(..) {
                if entry.entry_type == EntryType::EntryConfChangeV2 {
                    self.apply_change(&mut node, &entry);
                }
                self.world.apply(&entry);
                node.advance_apply_to(entry.index);
            }
            self.world.publish(&node.raft);
            self.changed.notify_one();
        }
    }

    fn apply_change(&self, node: &mut RawNode<MemStorage>, entry: &Entry) {
        let change = ConfChangeV2::parse_from_bytes(&entry.data).expect("raft-rs encoded it");
        if let Err(error) = node.apply_conf_change(&change) {
            let line = format!("entry {} changes nothing: {error}", entry.index);
            self.world.log(&line);
        }
        // raft-rs 0.7.0 panics when a removed leader next commits, so make it step down.
        let raft = &mut node.raft;
        if raft.state == StateRole::Leader && !raft.promotable() {
            raft.become_follower(raft.term, INVALID_ID);
        }
    }
}

fn handle_request(node: &mut RawNode<MemStorage>, request: Request) -> raft::Result<()> {
    match request {
        Request::Peer(message) => node.step(message)?,
        Request::Propose(command) => node.propose(vec![], command)?,
        Request::ChangeMembers(change) => node.propose_conf_change(vec![], change)?,
        Request::TransferLeader(to) => node.transfer_leader(to),
    }
    Ok(())
}
