package raftsim

// This file defines the calls that raftsim sends to a node, and the node's answers.

import (
	"encoding/json"
	"fmt"
	"time"
)

// Name identifies a call, a setting in Library.Takes, or a requirement in Library.Needs.
type Name string

const (
	hello Name = "hello"

	Start   Name = "start"
	Time    Name = "time"    // the time that Answer.Wake asked for has come
	Receive Name = "receive" // a message has arrived
	Stored  Name = "stored"  // a write is done: the log is durable up to the index Value
	Propose Name = "propose" // Value is a client's command

	// raftsim makes these calls only if Library.Takes lists them.
	Campaign    Name = "campaign"
	Transfer    Name = "transfer"     // Value is the target of the leadership transfer
	Read        Name = "read"         // a client's read; Value is its ID, to be returned in Answer.Reads
	OneChange   Name = "change"       // one node joins or leaves
	JointChange Name = "joint_change" // several nodes join or leave at once

	// A library lists these in Library.Takes if it supports the scenario's setting.
	PreVote      Name = "pre_vote"
	CheckQuorum  Name = "check_quorum"
	Snapshots    Name = "snapshot"             // compacts its log as Call.SnapshotEvery and SnapshotKeep say
	AppendLimits Name = "append_limits"        // limits appends to Call.MaxEntries and MaxInflight
	StepDown     Name = "step_down_on_removal" // a removed leader steps down if Call.StepDown is set

	// Apply declares that the library fills in Answer.Applies, so that raftsim can check its state
	// machine.
	Apply Name = "apply"

	// TCP, in Library.Needs, makes messages to a peer arrive in order and at most once.
	TCP Name = "tcp"
	// WaitForDisk, in Library.Needs, blocks a node while it writes: its next call is always Stored.
	WaitForDisk Name = "wait_for_disk"
	// NoLearners, in Library.Needs, keeps learners out of all clusters and membership changes.
	NoLearners Name = "no_learners"
	// NoSingleNode, in Library.Needs, starts every cluster with at least two voters. The library must
	// refuse a membership change that would leave only one.
	NoSingleNode Name = "no_single_node"
	// JoinRole, in Library.Needs, fills in Call.JoinsAsLearner. A node that is already running when it
	// is added in the other role is restarted.
	JoinRole Name = "join_role"
)

// Call is one input of a node. Times are those of the node's own clock.
type Call struct {
	Name    Name          `json:"call"`
	Node    uint64        `json:"node"` // names one machine for a whole run; not the Raft ID
	Now     time.Duration `json:"now"`
	Random  uint64        `json:"random"` // a new random number for each call
	Value   uint64        `json:"value"`
	Changes []Change      `json:"changes"` // set for OneChange and JointChange
	Term    uint64        `json:"term"`    // the stored term for Start, the message's term for Receive

	// A Receive call has the fields of the Message that was sent.
	From   uint64          `json:"from"`
	Kind   Kind            `json:"kind"`
	Index  uint64          `json:"index"`
	Reject bool            `json:"reject"`
	Body   json.RawMessage `json:"body"`

	// Stored, in a Start call, lists the durable Answer.Store of each earlier step, oldest first. Pass
	// it to the library's own recovery. It is empty on a new or wiped disk.
	Stored [][]byte `json:"stored"`

	// A Start call also has raftsim's copy of the node's disk. Use it to set up a disk with no Stored.
	ID       uint64   `json:"id"`
	Vote     uint64   `json:"vote"`     // 0: none
	Snapshot Position `json:"snapshot"` // the snapshot's last entry; zero if there is no snapshot
	Log      []Entry  `json:"log"`      // the entries after the snapshot
	Commit   uint64   `json:"commit"`   // the commit index stored with Answer.SaveCommit or SyncCommit, but at least Snapshot.Index
	// The members as of the snapshot; without one, those of the scenario.
	Voters   []uint64 `json:"voters"`
	Learners []uint64 `json:"learners"`
	Outgoing []uint64 `json:"outgoing"` // in a joint configuration, the old voters
	// JoinsAsLearner is set if the node joins the cluster as a learner, or did so. It needs JoinRole.
	JoinsAsLearner bool `json:"joins_as_learner"`

	// A Start call also has the scenario's settings.
	ElectionMin   time.Duration `json:"election_min"`
	ElectionMax   time.Duration `json:"election_max"`
	Heartbeat     time.Duration `json:"heartbeat"`
	Tick          time.Duration `json:"tick"`       // 0: the timers have no ticks
	TickPhase     time.Duration `json:"tick_phase"` // ticks fall at TickPhase + n*Tick
	PreVote       bool          `json:"pre_vote"`
	CheckQuorum   bool          `json:"check_quorum"`
	MaxEntries    uint64        `json:"max_entries"`          // entries per append; 0: no limit
	MaxInflight   uint64        `json:"max_inflight"`         // unacknowledged appends to one follower; 0: no limit
	SnapshotEvery uint64        `json:"snapshot_every"`       // applied entries between snapshots; 0: not set
	SnapshotKeep  uint64        `json:"snapshot_keep"`        // entries kept after a snapshot, for slow followers
	StepDown      bool          `json:"step_down_on_removal"` // a leader that is no longer a voter becomes a follower
}

// CheckRecovered panics unless the log that the library recovered in this Start call ends where the
// durable log does. A stale tail breaks a safety rule only in rare runs.
func (c *Call) CheckRecovered(lastIndex uint64) {
	if durable := c.Snapshot.Index + uint64(len(c.Log)); lastIndex != durable {
		panic(fmt.Sprintf("recovered a log that ends at %d, but its durable log ends at %d", lastIndex, durable))
	}
}

// Answer is what a node does in one step, and its state afterwards.
type Answer struct {
	Save    *Ballot       `json:"save,omitempty"`    // term and vote to write; later messages wait until they are on disk
	Restore bool          `json:"restore,omitempty"` // replace the log with the snapshot just received
	Append  *Write        `json:"append,omitempty"`  // log entries to write; set it with AppendAt
	Compact uint64        `json:"compact,omitempty"` // a snapshot now covers the log up to here
	Send    []Message     `json:"send,omitempty"`
	Reads   []ReadIndex   `json:"reads,omitempty"`
	Wake    time.Duration `json:"wake,omitempty"`    // when to get the next Time call; 0: unchanged
	Refused bool          `json:"refused,omitempty"` // the node refused the request

	Applies []AppliedEntry `json:"apply,omitempty"` // entries applied in this step; allowed only if Library.Takes lists Apply
	Lines   []string       `json:"log,omitempty"`   // log lines, shown when a run fails

	// Store holds the bytes that the library wrote in this step, in its own format. They become durable
	// with the next Save, Append or Restore, which may be in this same answer. See Call.Stored.
	Store []byte `json:"store,omitempty"`

	// SaveCommit stores the commit index. It starts no write of its own: the index becomes durable
	// with the next Save or Append, which may be in this same answer.
	SaveCommit uint64 `json:"save_commit,omitempty"`
	// SyncCommit is like SaveCommit, but starts a write, for which no message waits. Use it, and not
	// Save, if the library syncs when only its commit index has changed.
	SyncCommit uint64 `json:"sync_commit,omitempty"`

	// The remaining fields are the node's state. Set all of them in every step.
	Role       Role          `json:"role"`
	Term       uint64        `json:"term"`
	Vote       uint64        `json:"vote"`   // 0: none
	Leader     uint64        `json:"leader"` // 0: unknown
	Commit     uint64        `json:"commit"`
	Applied    uint64        `json:"applied"`
	Members    uint64        `json:"members"`            // the node uses the membership as of this log index
	Transferee uint64        `json:"transferee"`         // the target of a leadership transfer; 0: none
	Timeout    time.Duration `json:"timeout"`            // the current election timeout; if 0, raftsim uses the delay of the last Wake
	Progress   []Progress    `json:"progress,omitempty"` // optional, for a leader; empty: unchanged
	Voters     []uint64      `json:"voters,omitempty"`   // optional: the node's own list of voters, which raftsim checks against the log
}

// Role is the Raft state of a node.
type Role string

const (
	Follower     Role = "follower"
	PreCandidate Role = "precandidate"
	Candidate    Role = "candidate"
	Leader       Role = "leader"
)

// Kind is the type of a message.
type Kind string

const (
	MsgAppend         Kind = "append"       // Index is Raft's prevLogIndex
	MsgAppendReply    Kind = "append_reply" // the follower has stored the log up to Index, unless Reject is set
	MsgHeartbeat      Kind = "heartbeat"
	MsgHeartbeatReply Kind = "heartbeat_reply"
	MsgVote           Kind = "vote" // Index is the candidate's last log index
	MsgVoteReply      Kind = "vote_reply"
	MsgPreVote        Kind = "prevote"
	MsgPreVoteReply   Kind = "prevote_reply"
	MsgSnapshot       Kind = "snapshot" // Index is the last log index in the snapshot
	MsgSnapshotReply  Kind = "snapshot_reply"
	MsgTimeoutNow     Kind = "timeout_now"
	MsgOther          Kind = "other"
)

// Message is sent to another node. The safety rules rely on Kind, Term, Index and Reject.
type Message struct {
	To          uint64 `json:"to"`
	Kind        Kind   `json:"kind"`
	Term        uint64 `json:"term"`
	Index       uint64 `json:"index,omitempty"`
	Reject      bool   `json:"reject,omitempty"`
	AfterAppend bool   `json:"after_append,omitempty"` // send only when all entries appended so far are durable
	Entries     int    `json:"entries,omitempty"`      // number of entries in Body; only for display
	Body        any    `json:"body,omitempty"`         // arrives as JSON in Call.Body
}

// Write replaces the log from the index From on.
type Write struct {
	From    uint64  `json:"from"`
	Entries []Entry `json:"entries"`
}

// AppendAt replaces the log from index on with the entries. An answer holds only one write, so
// repeated calls of AppendAt are merged. With no entries, it only truncates the log.
func (a *Answer) AppendAt(index uint64, entries ...Entry) {
	if a.Append == nil || index < a.Append.From {
		a.Append = &Write{From: index, Entries: []Entry{}}
	}
	write := a.Append
	if index > write.From+uint64(len(write.Entries)) {
		panic("raftsim: an append leaves a gap in the log")
	}
	write.Entries = append(write.Entries[:index-write.From], entries...)
}
