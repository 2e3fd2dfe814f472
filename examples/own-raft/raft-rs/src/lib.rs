//! Runs unmodified raft-rs in raftsim: a `RawNode` with asynchronous writes.

mod store;

use std::collections::VecDeque;
use std::ffi::CStr;
use std::mem::take;

use raft::prelude::{Entry, MessageType, RawNode, Ready};
use raft::prelude::{SnapshotMetadata, SnapshotStatus};
use raft::{StateRole, INVALID_ID};
use raftsim_node::raft_rs::{convert, ElectionTimeout};
use raftsim_node::{Ability, Host, Input, Node, Refused, Start, State, Ticker};

use store::Store;

/// A `Ready` whose entries or snapshot are not durable yet.
struct Write {
    ready_number: u64,
    last_index: u64,
}

struct RaftRs {
    raw: RawNode<Store>,
    ticker: Ticker,
    timeout: ElectionTimeout,
    writes: VecDeque<Write>,
    /// Followers that were sent a snapshot since the last tick.
    snapshots_sent: Vec<u64>,
    snapshot_index: u64,
    snapshot_every: u64,
    snapshot_keep: u64,
    step_down_on_removal: bool,
}

raftsim_node::export!(RaftRs);

impl Node for RaftRs {
    const NAME: &'static CStr = c"raft-rs";
    const TAKES: &'static [Ability] = &[
        Ability::Campaign,
        Ability::Transfer,
        Ability::Read,
        Ability::Change,
        Ability::JointChange,
        Ability::PreVote,
        Ability::CheckQuorum,
        Ability::Snapshots,
        Ability::AppendLimits,
        Ability::StepDownOnRemoval,
        Ability::Apply,
    ];

    fn open(host: &Host, start: Start) -> Self {
        let ticker = Ticker::start(host, &start);
        let config = convert::config(&start, &ticker);
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let raw = RawNode::new(&config, store_from_disk(&start), &logger);
        let mut node = Self {
            raw: raw.unwrap_or_else(|error| panic!("raft-rs refuses to start: {error}")),
            ticker,
            timeout: ElectionTimeout::new(&config),
            writes: VecDeque::new(),
            snapshots_sent: Vec::new(),
            snapshot_index: start.snapshot_index,
            snapshot_every: start.snapshot_every,
            snapshot_keep: start.snapshot_keep,
            step_down_on_removal: start.step_down_on_removal,
        };
        node.handle_readies(host);
        node
    }

    fn step(&mut self, host: &Host, now_ns: u64, input: Input) -> Result<(), Refused> {
        let mut result = Ok(());
        match input {
            Input::Time => self.tick(host, now_ns),
            // An error means that the message is dropped, for example because its sender has left.
            Input::Receive(message) => drop(self.raw.step(convert::received(message))),
            Input::Stored(index) => self.on_stored(index),
            Input::Propose(value) => result = self.raw.propose(vec![], value.to_le_bytes().into()),
            Input::Campaign => result = self.raw.campaign(),
            Input::Transfer(to) => self.raw.transfer_leader(to.into()),
            Input::Read(read) => self.raw.read_index(read.to_le_bytes().into()),
            Input::Change(changes) => {
                result = (self.raw).propose_conf_change(vec![], convert::conf_change(&changes));
            }
        }
        self.handle_readies(host);
        result.map_err(|_| Refused)
    }

    fn state(&self) -> State {
        let applied = self.raw.store().applied.index;
        State {
            applied,
            members_index: applied,
            timeout_ns: self.ticker.duration_ns(self.timeout.ticks()),
            ..convert::state(&self.raw.raft)
        }
    }
}

/// Builds the `Store` from what the node's disk holds at its start.
fn store_from_disk(start: &Start) -> Store {
    let snapshot = SnapshotMetadata {
        index: start.snapshot_index,
        term: start.snapshot_term,
        conf_state: Some(convert::members(start)).into(),
        ..Default::default()
    };
    Store::new(
        convert::hard_state(start),
        snapshot,
        convert::entries(start),
    )
}

impl RaftRs {
    /// Reports the snapshots sent since the last call as delivered, then runs each tick that is due
    /// and handles its `Ready`s.
    fn tick(&mut self, host: &Host, now_ns: u64) {
        // Assume that each snapshot arrived; raftsim does not say. If not, the next probe fails.
        for follower in take(&mut self.snapshots_sent) {
            self.raw.report_snapshot(follower, SnapshotStatus::Finish);
        }
        for _ in 0..self.ticker.advance(host, now_ns) {
            self.raw
                .raft
                .set_randomized_election_timeout(self.timeout.ticks());
            self.raw.tick();
            self.handle_readies(host);
        }
    }

    /// Tells raft-rs that the pending writes up to log index `index` are durable.
    fn on_stored(&mut self, index: u64) {
        // Search from the back: a later write may end at a lower index if it truncated the log.
        if let Some(last) = self.writes.iter().rposition(|w| w.last_index <= index) {
            self.raw.on_persist_ready(self.writes[last].ready_number);
            self.writes.drain(..=last);
            self.advance_apply();
        }
    }

    fn handle_readies(&mut self, host: &Host) {
        while self.raw.has_ready() {
            let mut ready = self.raw.ready();
            self.write(host, &mut ready);
            self.send(host, &mut ready);
            let (number, committed) = (ready.number(), ready.take_committed_entries());
            self.raw.advance_append_async(ready);
            if self.writes.is_empty() {
                self.raw.on_persist_ready(number);
            }
            for entry in &committed {
                self.apply(host, entry);
            }
            self.advance_apply();
        }
        self.timeout.update(host, &self.raw.raft);
    }

    /// Passes the `Ready`'s snapshot, entries and hard state to raftsim's disk and to the store. A
    /// change of the log is queued in `writes` until it is durable.
    fn write(&mut self, host: &Host, ready: &mut Ready) {
        let store = self.raw.mut_store();
        let (entries, snapshot) = (ready.take_entries(), ready.snapshot());
        let changes_log = !snapshot.is_empty() || !entries.is_empty();
        if !snapshot.is_empty() {
            host.restore();
            store.restore(snapshot.get_metadata().clone());
            self.snapshot_index = store.applied.index;
        }
        if let Some(first) = entries.first() {
            let converted: Vec<_> = entries.iter().map(convert::to_sim).collect();
            host.append(first.index, &converted);
            store.append(first.index, entries);
        }
        if let Some(new) = ready.hs() {
            if (new.term, new.vote) != (store.hard_state.term, store.hard_state.vote) {
                host.save(new.term, new.vote as u32);
            }
            host.save_commit(new.commit);
            store.hard_state = new.clone();
        }
        if changes_log {
            self.writes.push_back(Write {
                ready_number: ready.number(),
                last_index: store.last_entry_index(),
            });
        }
    }

    /// Sends the `Ready`'s messages and answers its reads. Notes which followers were sent a
    /// snapshot.
    fn send(&mut self, host: &Host, ready: &mut Ready) {
        for message in ready.messages() {
            convert::send(host, message, false);
            if message.msg_type == MessageType::MsgSnapshot {
                self.snapshots_sent.push(message.to);
            }
        }
        for message in ready.persisted_messages() {
            convert::send(host, message, true);
        }
        for read in ready.read_states() {
            host.answer_read(convert::number(&read.request_ctx), read.index);
        }
    }

    /// Applies a committed entry, then compacts the log if a snapshot is due. With
    /// `step_down_on_removal`, a leader steps down if the entry removes it from the voters.
    fn apply(&mut self, host: &Host, entry: &Entry) {
        // `apply_conf_change` fails for a change that would leave no voter; raft-rs does not check
        // that earlier. Such a change fails on every node, so it is safe to skip.
        let change = convert::conf_change_in(entry);
        if let Some(Ok(members)) = change.map(|change| self.raw.apply_conf_change(&change)) {
            self.raw.mut_store().applied.set_conf_state(members);
            let raft = &mut self.raw.raft;
            if self.step_down_on_removal && raft.state == StateRole::Leader && !raft.promotable() {
                raft.become_follower(raft.term, INVALID_ID);
            }
        }
        host.apply(entry.index, convert::command(entry));
        let store = self.raw.mut_store();
        (store.applied.index, store.applied.term) = (entry.index, entry.term);
        if self.snapshot_every > 0 && entry.index - self.snapshot_index >= self.snapshot_every {
            host.compact(entry.index);
            store.compact(entry.index.saturating_sub(self.snapshot_keep));
            self.snapshot_index = entry.index;
        }
    }

    /// Passes the applied index to raft-rs, but only once it is durable. This matters after a
    /// snapshot is restored.
    fn advance_apply(&mut self) {
        let (applied, log) = (self.raw.store().applied.index, &self.raw.raft.raft_log);
        if log.applied < applied && applied <= log.persisted {
            self.raw.advance_apply_to(applied);
        }
    }
}
