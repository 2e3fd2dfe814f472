//! The types that a node and raftsim exchange. Node ids begin at 1; 0 means none. Times are in ns.

use std::time::Duration;

/// See [`Node::TIMEOUTS`](crate::Node::TIMEOUTS).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timeouts {
    /// An election timeout is drawn from this range, both ends included.
    pub election_min: Duration,
    pub election_max: Duration,
    pub heartbeat: Duration,
}

/// An optional input or scenario setting that a library supports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ability {
    Campaign = 4,
    Transfer,
    Read,
    Change,
    JointChange,
    PreVote = 24,
    CheckQuorum,
    Snapshots,
    AppendLimits,
    StepDownOnRemoval,
    /// The library calls [`Host::apply`](crate::Host::apply), so its state machine is checked.
    Apply,
    /// The library orders votes by term and then by candidate, as openraft does, and reports each
    /// term as `term * TERM_SCALE + candidate`.
    PackedTerms,
}

/// See [`Ability::PackedTerms`].
pub const TERM_SCALE: u64 = 10_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    #[default]
    Follower,
    PreCandidate,
    Candidate,
    Leader,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum MessageKind {
    /// `index` is Raft's prevLogIndex.
    Append,
    /// The follower has stored the log up to `index`, unless `reject` is set.
    AppendReply,
    Heartbeat,
    HeartbeatReply,
    /// `index` is the candidate's last log index.
    Vote,
    VoteReply,
    PreVote,
    PreVoteReply,
    /// `index` is the last log index in the snapshot.
    Snapshot,
    SnapshotReply,
    TimeoutNow,
    #[default]
    Other,
}

/// A message between two nodes. In a reply, `kind`, `term`, `index` and `reject` must all be
/// accurate, because the safety rules rely on them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Message<'a> {
    pub kind: MessageKind,
    /// The receiver of a message that is sent, the sender of one that is received.
    pub peer: u32,
    pub reject: bool,
    /// The message leaves once all entries that were appended before it are durable.
    pub after_append: bool,
    pub term: u64,
    pub index: u64,
    /// The number of entries in the body. It is only used for display.
    pub entry_count: u32,
    /// The library's own encoding, which raftsim copies to the receiver.
    pub body: &'a [u8],
}

/// A membership change for one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    AddVoter(u32),
    AddLearner(u32),
    Remove(u32),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Payload {
    /// The value of an [`Input::Propose`].
    Command(u64),
    /// The entry that a new leader appends.
    Empty,
    /// Any other entry. raftsim compares such entries byte by byte.
    Own(Vec<u8>),
    /// A membership change. A list of two or more changes begins a joint configuration, and an
    /// empty list ends it.
    Members(Vec<Change>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    pub term: u64,
    pub payload: Payload,
}

/// The contents of a node's disk at its start, and the scenario's settings.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Start {
    pub id: u32,
    /// Names this node for the whole run, even if two clusters share the process.
    pub machine: u64,
    /// The durable bytes from all calls of [`Host::store`](crate::Host::store), for the library's own
    /// recovery. A new or wiped disk has none: set it up from the fields below.
    pub stored: Vec<u8>,
    pub term: u64,
    pub vote: u32,
    /// The last commit index that became durable, but at least `snapshot_index`. See
    /// [`Host::save_commit`](crate::Host::save_commit).
    pub commit: u64,
    /// Index and term of the last entry in the snapshot; 0 if there is no snapshot.
    pub snapshot_index: u64,
    pub snapshot_term: u64,
    /// The log from `snapshot_index + 1` on.
    pub entries: Vec<Entry>,
    /// The members as of the snapshot; without one, those of the scenario.
    pub voters: Vec<u32>,
    pub learners: Vec<u32>,
    /// In a joint configuration, the old voters.
    pub outgoing: Vec<u32>,
    /// The node joins the cluster as a learner, or did so. This needs
    /// [`Node::NEEDS_JOIN_ROLE`](crate::Node::NEEDS_JOIN_ROLE).
    pub joins_as_learner: bool,
    pub pre_vote: bool,
    pub check_quorum: bool,
    pub step_down_on_removal: bool,
    /// Entries in one append, and unacknowledged appends to one follower; 0 means no limit.
    pub max_entries: u64,
    pub max_inflight: u64,
    /// Compact once this many entries were applied since the last snapshot; 0 means never.
    pub snapshot_every: u64,
    /// After a snapshot, keep this many of the entries that it covers, for slow followers.
    pub snapshot_keep: u64,
    pub now_ns: u64,
    /// An election timeout is drawn from this range, both ends included.
    pub election_min_ns: u64,
    pub election_max_ns: u64,
    pub heartbeat_ns: u64,
    /// 0 if the scenario's timers have no ticks. See [`Ticker`](crate::Ticker).
    pub tick_ns: u64,
    pub tick_phase_ns: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input<'a> {
    /// The time that [`Host::wake`](crate::Host::wake) asked for has come.
    Time,
    Receive(Message<'a>),
    /// The log is durable up to this index.
    Stored(u64),
    /// A client's command.
    Propose(u64),
    /// An operator requests an election.
    Campaign,
    /// An operator requests a leadership transfer to the given node.
    Transfer(u32),
    /// The ID of a client's read, to pass to [`Host::answer_read`](crate::Host::answer_read).
    Read(u64),
    /// An operator changes the members: one node, or several by a joint configuration.
    Change(Vec<Change>),
}

/// The error that a node returns when it refuses a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Refused;

/// A leader's view of a follower's log. It has the layout of `raftsim_progress`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub struct Progress {
    pub node: u32,
    /// The index of the next entry to send.
    pub next: u64,
    /// The follower has acknowledged the leader's log up to here.
    pub matched: u64,
}

#[derive(Clone, Debug, Default)]
pub struct State {
    pub role: Role,
    pub term: u64,
    pub vote: u32,
    pub leader: u32,
    pub commit: u64,
    pub applied: u64,
    /// The current election timeout. If 0, raftsim uses the delay that `wake` last requested.
    pub timeout_ns: u64,
    /// For elections and commits, the node uses the membership as of the log entry at this index.
    pub members_index: u64,
    /// The node that this leader is transferring leadership to.
    pub transferee: u32,
    /// A leader may list its followers here, for the safety rules.
    pub progress: Vec<Progress>,
    /// The node's own list of voters; in a joint configuration, the new voters. raftsim checks the
    /// list against the log at `members_index`. `None` skips that check.
    pub voters: Option<Vec<u32>>,
}
