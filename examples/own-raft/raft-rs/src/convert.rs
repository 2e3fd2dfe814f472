//! Entries and messages of raft-rs as raftsim sees them, and back.

use protobuf::Message as _;
use raft::prelude::{ConfChangeSingle, ConfChangeType, ConfChangeV2};
use raft::prelude::{Entry, EntryType, Message, MessageType};
use raftsim_node::{self as sim, Change, Host, MessageKind, Payload};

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

pub fn conf_change_in(entry: &Entry) -> Option<ConfChangeV2> {
    (entry.entry_type == EntryType::EntryConfChangeV2)
        .then(|| ConfChangeV2::parse_from_bytes(&entry.data).expect("raft-rs encoded this change"))
}

/// A command or the context of a read.
pub fn number(bytes: &[u8]) -> u64 {
    u64::from_le_bytes(bytes.try_into().expect("the adapter passed 8 bytes"))
}

pub fn to_sim(entry: &Entry) -> sim::Entry {
    let change = |single: &ConfChangeSingle| match single.change_type {
        ConfChangeType::AddNode => Change::AddVoter(single.node_id as u32),
        ConfChangeType::AddLearnerNode => Change::AddLearner(single.node_id as u32),
        ConfChangeType::RemoveNode => Change::Remove(single.node_id as u32),
    };
    let payload = match conf_change_in(entry) {
        Some(members) => Payload::Members(members.changes.iter().map(change).collect()),
        None if entry.data.is_empty() => Payload::Empty,
        None => Payload::Command(number(&entry.data)),
    };
    sim::Entry {
        term: entry.term,
        payload,
    }
}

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

pub fn received(message: sim::Message) -> Message {
    Message::parse_from_bytes(message.body).expect("raftsim delivers a body as it was sent")
}

fn encode(value: &impl protobuf::Message) -> Vec<u8> {
    value.write_to_bytes().expect("proto3 requires no field")
}
