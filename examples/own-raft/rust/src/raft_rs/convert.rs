//! Converts settings, state, entries and messages between raft-rs and raftsim.

use protobuf::Message as _;
use raft::prelude::{ConfChangeSingle, ConfChangeType, ConfChangeV2};
use raft::prelude::{ConfState, Config, Entry, EntryType, HardState, Message, MessageType};
use raft::{Raft, StateRole, Storage, INVALID_ID, NO_LIMIT};

use crate::{
    self as sim, Change, Host, MessageKind, Payload, Progress, Role, Start, State, Ticker,
};

/// The approximate size of a command's entry. raft-rs limits an append by bytes, not by entries.
const ENTRY_BYTES: u64 = 16;
/// Stands in for "no limit": raft-rs always limits the appends in flight, and reserves memory for
/// that many.
const MANY_INFLIGHT: usize = 1 << 13;

/// Returns the raft-rs configuration for the scenario's settings.
pub fn config(start: &Start, ticker: &Ticker) -> Config {
    Config {
        id: start.id.into(),
        election_tick: ticker.ticks(start.election_min_ns),
        max_election_tick: ticker.ticks(start.election_max_ns) + 1,
        heartbeat_tick: ticker.ticks(start.heartbeat_ns),
        applied: start.snapshot_index,
        pre_vote: start.pre_vote,
        check_quorum: start.check_quorum,
        max_size_per_msg: match start.max_entries {
            0 => NO_LIMIT,
            1 => 0,
            entries => entries * ENTRY_BYTES,
        },
        max_inflight_msgs: match start.max_inflight {
            0 => MANY_INFLIGHT,
            appends => appends as usize,
        },
        ..Config::default()
    }
}

pub fn hard_state(start: &Start) -> HardState {
    HardState {
        term: start.term,
        vote: start.vote.into(),
        commit: start.commit,
        ..Default::default()
    }
}

/// Returns the members as of the snapshot.
pub fn members(start: &Start) -> ConfState {
    let ids = |nodes: &[u32]| nodes.iter().map(|&id| id.into()).collect();
    // A demoted voter votes until the joint configuration ends.
    let (demoted, learners): (Vec<u32>, Vec<u32>) = start
        .learners
        .iter()
        .partition(|&id| start.outgoing.contains(id));
    ConfState {
        voters: ids(&start.voters),
        learners: ids(&learners),
        learners_next: ids(&demoted),
        voters_outgoing: ids(&start.outgoing),
        auto_leave: !start.outgoing.is_empty(),
        ..Default::default()
    }
}

/// Returns the log entries after the snapshot.
pub fn entries(start: &Start) -> Vec<Entry> {
    let entries = (start.snapshot_index + 1..).zip(&start.entries);
    entries
        .map(|(index, entry)| from_sim(index, entry))
        .collect()
}

/// Returns the state that raft-rs tracks. The caller adds `applied`, `members_index` and
/// `timeout_ns`.
pub fn state<S: Storage>(raft: &Raft<S>) -> State {
    let followers = (raft.prs().iter())
        .filter(|(&id, _)| raft.state == StateRole::Leader && id != raft.id)
        .map(|(&id, progress)| Progress {
            node: id as u32,
            next: progress.next_idx,
            matched: progress.matched,
        });
    State {
        role: match raft.state {
            StateRole::Follower => Role::Follower,
            StateRole::PreCandidate => Role::PreCandidate,
            StateRole::Candidate => Role::Candidate,
            StateRole::Leader => Role::Leader,
        },
        term: raft.term,
        vote: raft.vote as u32,
        leader: raft.leader_id as u32,
        commit: raft.raft_log.committed,
        transferee: raft.lead_transferee.unwrap_or(INVALID_ID) as u32,
        progress: followers.collect(),
        ..Default::default()
    }
}

pub fn conf_change(changes: &[Change]) -> ConfChangeV2 {
    let single = |change: &Change| {
        let (change_type, node) = match *change {
            Change::AddVoter(node) => (ConfChangeType::AddNode, node),
            Change::AddLearner(node) => (ConfChangeType::AddLearnerNode, node),
            Change::Remove(node) => (ConfChangeType::RemoveNode, node),
        };
        ConfChangeSingle {
            change_type,
            node_id: node.into(),
            ..Default::default()
        }
    };
    ConfChangeV2 {
        changes: changes.iter().map(single).collect(),
        ..Default::default()
    }
}

/// Decodes the membership change in the entry. Returns `None` for any other kind of entry.
pub fn conf_change_in(entry: &Entry) -> Option<ConfChangeV2> {
    (entry.entry_type == EntryType::EntryConfChangeV2)
        .then(|| ConfChangeV2::parse_from_bytes(&entry.data).expect("raft-rs encoded this change"))
}

/// Decodes the 8 bytes of a command or of a read's context.
pub fn number(bytes: &[u8]) -> u64 {
    u64::from_le_bytes(bytes.try_into().expect("the adapter passed 8 bytes"))
}

/// Returns the entry's command, or `None` for an empty entry or a membership change.
pub fn command(entry: &Entry) -> Option<u64> {
    (entry.entry_type == EntryType::EntryNormal && !entry.data.is_empty())
        .then(|| number(&entry.data))
}

/// Converts a raft-rs entry to a raftsim entry.
pub fn to_sim(entry: &Entry) -> sim::Entry {
    let change = |single: &ConfChangeSingle| match single.change_type {
        ConfChangeType::AddNode => Change::AddVoter(single.node_id as u32),
        ConfChangeType::AddLearnerNode => Change::AddLearner(single.node_id as u32),
        ConfChangeType::RemoveNode => Change::Remove(single.node_id as u32),
    };
    let payload = match conf_change_in(entry) {
        Some(members) => Payload::Members(members.changes.iter().map(change).collect()),
        None => command(entry).map_or(Payload::Empty, Payload::Command),
    };
    sim::Entry {
        term: entry.term,
        payload,
    }
}

/// Converts a raftsim entry to the raft-rs entry at `index`.
pub fn from_sim(index: u64, entry: &sim::Entry) -> Entry {
    let (entry_type, data) = match &entry.payload {
        Payload::Command(value) => (EntryType::EntryNormal, value.to_le_bytes().into()),
        Payload::Empty => (EntryType::EntryNormal, Vec::new()),
        Payload::Members(changes) => (EntryType::EntryConfChangeV2, encode(&conf_change(changes))),
        Payload::Own(_) => unreachable!("the adapter appends no entries of its own"),
    };
    Entry {
        entry_type,
        term: entry.term,
        index,
        data: data.into(),
        ..Default::default()
    }
}

/// Sends a raft-rs message. With `after_append`, it leaves only once earlier appends are durable.
pub fn send(host: &Host, message: &Message, after_append: bool) {
    let kind = match message.msg_type {
        MessageType::MsgAppend => MessageKind::Append,
        MessageType::MsgAppendResponse => MessageKind::AppendReply,
        MessageType::MsgHeartbeat => MessageKind::Heartbeat,
        MessageType::MsgHeartbeatResponse => MessageKind::HeartbeatReply,
        MessageType::MsgRequestVote => MessageKind::Vote,
        MessageType::MsgRequestVoteResponse => MessageKind::VoteReply,
        MessageType::MsgRequestPreVote => MessageKind::PreVote,
        MessageType::MsgRequestPreVoteResponse => MessageKind::PreVoteReply,
        MessageType::MsgSnapshot => MessageKind::Snapshot,
        MessageType::MsgTimeoutNow => MessageKind::TimeoutNow,
        _ => MessageKind::Other,
    };
    host.send(sim::Message {
        kind,
        peer: message.to as u32,
        reject: message.reject,
        after_append,
        term: message.term,
        index: match kind {
            MessageKind::Snapshot => message.get_snapshot().get_metadata().index,
            _ => message.index,
        },
        entry_count: message.entries.len() as u32,
        body: &encode(message),
    });
}

/// Decodes the raft-rs message from the body of a message that raftsim has delivered.
pub fn received(message: sim::Message) -> Message {
    Message::parse_from_bytes(message.body).expect("raftsim delivers a body as it was sent")
}

fn encode(value: &impl protobuf::Message) -> Vec<u8> {
    value.write_to_bytes().expect("proto3 requires no field")
}
