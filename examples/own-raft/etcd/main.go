// Command etcd runs go.etcd.io/raft/v3, unmodified, in raftsim: a RawNode for each node, driven
// as etcd's server drives it. See README.md.
package main

import (
	cryptorand "crypto/rand"
	"encoding/binary"
	"io"
	"log"
	"math"
	"math/rand/v2"
	"reflect"
	"runtime"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"raftsim"
)

func main() {
	runtime.GOMAXPROCS(1) // calls arrive one at a time, so more threads would only spin
	// The library draws its election timeouts from crypto/rand, so replace that with a seeded source.
	random := new(rand.ChaCha8)
	cryptorand.Reader = random
	raftsim.Main(raftsim.Library{
		Name: "etcd raft 3.6",
		Takes: []raftsim.Name{
			raftsim.Campaign, raftsim.Transfer, raftsim.Read, raftsim.OneChange, raftsim.JointChange,
			raftsim.PreVote, raftsim.CheckQuorum, raftsim.Snapshots, raftsim.AppendLimits, raftsim.StepDown,
		},
		Open: func(start *raftsim.Call) raftsim.Node { return open(start, random) },
	})
}

type node struct {
	*raft.RawNode
	storage *storage
	random  *rand.ChaCha8
	// writing is the Ready whose write is not durable yet. The next Ready waits for it.
	writing *raft.Ready
	// commit is the commit index to report. It never exceeds the last index written to raftsim.
	commit         uint64
	tick, nextTick time.Duration
	// timeoutTicks reads the current election timeout by reflection: the library does not export it.
	timeoutTicks reflect.Value
}

// open creates a node's RawNode from the disk contents and settings in the Start call.
func open(start *raftsim.Call, random *rand.ChaCha8) *node {
	n := &node{storage: openStorage(start), random: random, tick: start.Tick}
	if n.tick == 0 { // the library counts time only in ticks, so choose a tick length
		n.tick = start.Heartbeat / 10
	}
	n.nextTick = start.Now + n.tick - (start.Now-start.TickPhase%n.tick)%n.tick
	config := raft.Config{
		ID:                start.ID,
		ElectionTick:      int(start.ElectionMin / n.tick),
		HeartbeatTick:     int(start.Heartbeat / n.tick),
		Storage:           n.storage,
		Applied:           n.storage.snapshotIndex,
		MaxSizePerMsg:     math.MaxUint64,
		MaxInflightMsgs:   math.MaxInt32,
		CheckQuorum:       start.CheckQuorum,
		PreVote:           start.PreVote,
		StepDownOnRemoval: start.StepDown,
		Logger:            &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
	if start.MaxEntries > 0 { // the library limits an append by bytes, not by entries
		config.MaxSizePerMsg = start.MaxEntries * commandEntryBytes
		config.MaxCommittedSizePerReady = math.MaxUint64
	}
	if start.MaxInflight > 0 {
		config.MaxInflightMsgs = int(start.MaxInflight)
	}
	n.seedRandom(start)
	n.RawNode = must(raft.NewRawNode(&config))
	n.commit = n.BasicStatus().Commit
	n.timeoutTicks = reflect.ValueOf(n.RawNode).Elem().FieldByName("raft").Elem().
		FieldByName("randomizedElectionTimeout")
	return n
}

func (n *node) seedRandom(call *raftsim.Call) {
	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], call.Random)
	n.random.Seed(seed)
}

func (n *node) Step(call *raftsim.Call, answer *raftsim.Answer) {
	n.seedRandom(call)
	for ; n.nextTick <= call.Now; n.nextTick += n.tick {
		n.Tick()
	}
	answer.Wake = n.nextTick
	answer.Refused = n.handleCall(call, answer) != nil
	for n.writing == nil && n.HasReady() {
		n.beginReady(n.Ready(), answer)
	}
	answer.Store, n.storage.written = n.storage.written, nil
	n.reportState(answer)
}

// handleCall passes a call from raftsim to the library, and returns an error if the library refuses the request.
func (n *node) handleCall(call *raftsim.Call, answer *raftsim.Answer) error {
	switch call.Name {
	case raftsim.Receive:
		// Answer.Restore must be set in the call that delivers the snapshot, so drop a snapshot that
		// arrives during a write. The leader will send it again.
		if call.Kind != raftsim.MsgSnapshot || n.writing == nil {
			_ = n.RawNode.Step(decodeMessage(call)) // an error means that the message is ignored
		}
	case raftsim.Stored:
		n.finishReady(answer)
	case raftsim.Propose:
		return n.Propose(encodeUint64(call.Value))
	case raftsim.OneChange, raftsim.JointChange:
		return n.ProposeConfChange(toConfChange(call.Changes))
	case raftsim.Read:
		n.ReadIndex(encodeUint64(call.Value))
	case raftsim.Campaign:
		return n.Campaign()
	case raftsim.Transfer:
		n.TransferLeader(call.Value)
	}
	return nil
}

// beginReady starts the write of a Ready, and sends its messages and read results.
func (n *node) beginReady(ready raft.Ready, answer *raftsim.Answer) {
	n.writing = &ready
	writes := n.storage.write(&ready, answer)
	n.commit = max(n.commit, ready.Commit)
	// A leader sends while it writes (section 10.2.1 of Ongaro's thesis).
	leads := n.BasicStatus().RaftState == raft.StateLeader
	for i := range ready.Messages {
		answer.Send = append(answer.Send, toSimMessage(&ready.Messages[i], !leads))
	}
	for _, read := range ready.ReadStates {
		answer.Reads = append(answer.Reads,
			raftsim.ReadIndex{Read: decodeUint64(read.RequestCtx), Index: read.Index})
	}
	if !writes {
		n.finishReady(answer)
	}
}

// finishReady completes the Ready whose write is durable: it applies the committed entries,
// compacts the log if that is due, and calls Advance.
func (n *node) finishReady(answer *raftsim.Answer) {
	ready := n.writing
	n.writing = nil
	for i := range ready.CommittedEntries {
		entry := &ready.CommittedEntries[i]
		n.storage.applied.Index, n.storage.applied.Term = entry.Index, entry.Term
		if entry.Type != raftpb.EntryConfChangeV2 {
			continue
		}
		// The library panics at a change that leaves no voter: the application must skip it.
		if change := decodeConfChange(entry); leavesAnyVoter(n.storage.applied.ConfState.Voters, change) {
			n.storage.applied.ConfState = *n.ApplyConfChange(change)
		}
	}
	n.storage.compactIfDue(answer)
	n.Advance(*ready)
	// Report every snapshot as delivered, because raftsim does not say whether it arrived. If it was
	// lost, the follower rejects the next append.
	for i := range ready.Messages {
		if sent := &ready.Messages[i]; sent.Type == raftpb.MsgSnap {
			n.ReportSnapshot(sent.To, raft.SnapshotFinish)
		}
	}
}

// leavesAnyVoter returns true if at least one voter remains after the change.
func leavesAnyVoter(voters []uint64, change raftpb.ConfChangeV2) bool {
	votes := map[uint64]bool{}
	for _, id := range voters {
		votes[id] = true
	}
	for _, one := range change.Changes {
		if one.Type == raftpb.ConfChangeAddNode {
			votes[one.NodeID] = true
		} else {
			delete(votes, one.NodeID)
		}
	}
	return len(votes) > 0
}

func (n *node) reportState(answer *raftsim.Answer) {
	status := n.BasicStatus()
	if status.RaftState == raft.StateLeader {
		// Report the commit index now. By the next Ready the members may have changed, and raftsim would
		// check the commit against the wrong quorum.
		n.commit = status.Commit
		n.WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
			if id != status.ID {
				answer.Progress = append(answer.Progress,
					raftsim.Progress{Node: id, Next: progress.Next, Match: progress.Match})
			}
		})
	}
	answer.Role, answer.Term, answer.Vote = roles[status.RaftState], status.Term, status.Vote
	answer.Leader, answer.Transferee = status.Lead, status.LeadTransferee
	answer.Commit, answer.Applied = n.commit, n.storage.applied.Index
	answer.Timeout = time.Duration(n.timeoutTicks.Int()) * n.tick
	// Members is the log index as of which the node takes its membership. In etcd, a membership change
	// takes effect when it is applied.
	answer.Members = answer.Applied
	answer.Voters = n.storage.applied.ConfState.Voters
}

// check panics if err is not nil.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
