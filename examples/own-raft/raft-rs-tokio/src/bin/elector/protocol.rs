//! The calls and answers of `docs/own-elector.md`, with the fields that this elector uses.

use serde::{Deserialize, Serialize};

pub type BrokerId = u32;
pub type PartitionId = u32;

pub const NO_LEADER: BrokerId = 0;

#[derive(Deserialize)]
pub struct Line {
    #[serde(default)]
    pub node: u64,
    #[serde(default)]
    pub now: u64,
    #[serde(flatten)]
    pub call: Call,
}

#[derive(Deserialize)]
#[serde(tag = "call", rename_all = "snake_case")]
pub enum Call {
    Hello,
    Start(Settings),
    Role {
        leads: bool,
        index: u64,
    },
    Applied {
        index: u64,
        partitions: Vec<Partition>,
        brokers: Vec<Broker>,
    },
    Heartbeat(Heartbeat),
    AlterIsr(AlterIsr),
    Elect(Elect),
    Dropped,
    #[serde(other)]
    Time,
}

#[derive(Default, Deserialize)]
pub struct Settings {
    pub timeout: u64,
    #[serde(default)]
    pub rebalance: u64,
    pub partitions: Vec<Assignment>,
}

#[derive(Deserialize)]
pub struct Assignment {
    pub partition: PartitionId,
    pub replicas: Vec<BrokerId>,
    pub unclean: bool,
}

#[derive(Deserialize)]
pub struct Partition {
    pub partition: PartitionId,
    pub leader: BrokerId,
    pub isr: Vec<BrokerId>,
    pub partition_epoch: u64,
}

#[derive(Deserialize)]
pub struct Broker {
    pub broker: BrokerId,
    pub epoch: u64,
    pub incarnation: u64,
    pub fenced: bool,
}

#[derive(Deserialize)]
pub struct Heartbeat {
    pub broker: BrokerId,
    pub incarnation: u64,
    pub applied: u64,
    pub stops: bool,
}

#[derive(Deserialize)]
pub struct AlterIsr {
    pub broker: BrokerId,
    pub partition: PartitionId,
    pub partition_epoch: u64,
    pub isr: Vec<BrokerId>,
}

#[derive(Clone, Copy, Default, Deserialize)]
pub struct Elect {
    pub partition: PartitionId,
    pub preferred: bool,
    pub unclean: bool,
}

#[derive(Default, Serialize)]
pub struct Answer {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub propose: Vec<Command>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wake: Option<u64>,
}

#[derive(Serialize)]
#[serde(tag = "do", rename_all = "snake_case")]
pub enum Command {
    Register {
        broker: BrokerId,
        incarnation: u64,
    },
    Unfence {
        broker: BrokerId,
        changes: Vec<Change>,
    },
    Fence {
        broker: BrokerId,
        changes: Vec<Change>,
    },
    Change {
        changes: Vec<Change>,
    },
}

#[derive(Serialize)]
pub struct Change {
    pub partition: PartitionId,
    pub partition_epoch: u64,
    pub leader: BrokerId,
    pub isr: Vec<BrokerId>,
    pub new_leader_epoch: bool,
}
