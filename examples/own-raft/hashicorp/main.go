// This program runs unmodified hashicorp/raft in raftsim. It gives the library a transport and
// stores that are backed by raftsim, and runs each node in simulated time with package bubble.
package main

import (
	"cmp"
	"io"
	"math"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"raftsim"
	"raftsim/bubble"
)

func main() {
	bubble.Main(raftsim.Library{
		Name: "hashicorp/raft 1.7.3",
		Takes: []raftsim.Name{raftsim.Transfer, raftsim.OneChange, raftsim.Read,
			raftsim.PreVote, raftsim.Snapshots, raftsim.AppendLimits},
		Needs: []raftsim.Name{raftsim.TCP},
	}, open)
}

type node struct {
	raft      *raft.Raft
	disk      *disk
	transport *transport
	answer    *raftsim.Answer
	timeout   time.Duration // the minimum election timeout

	current       *raftsim.Call // the call that is being handled; nil: none
	transferee    uint64
	snapshotEvery uint64 // entries; 0: never
	snapshotAsked uint64 // the applied index when the last snapshot was asked for
}

func open(start *raftsim.Call, answer *raftsim.Answer) bubble.Node {
	n := &node{
		disk:          openDisk(start, answer),
		answer:        answer,
		timeout:       start.ElectionMin,
		snapshotEvery: start.SnapshotEvery,
		snapshotAsked: start.Snapshot.Index,
	}
	n.transport = newTransport(start, answer, &n.disk.ballot)
	n.raft = must(raft.NewRaft(configure(start), machine{}, n.disk, n.disk, n.disk, n.transport))
	return n
}

// configure derives the library's timeouts from the scenario's. It keeps the ratios of the
// library's defaults, so the preset hashicorp gives exactly those defaults.
func configure(start *raftsim.Call) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = serverID(start.ID)
	config.Logger = hclog.NewNullLogger()
	config.HeartbeatTimeout = start.ElectionMin
	config.ElectionTimeout = start.ElectionMin
	config.LeaderLeaseTimeout = start.ElectionMin / 2
	// An idle leader sends an append after a random wait of 1 to 2 times CommitTimeout. The factor 2/3
	// makes the mean wait equal to the scenario's heartbeat interval.
	config.CommitTimeout = start.Heartbeat * 2 / 3
	config.PreVoteDisabled = !start.PreVote
	config.ShutdownOnRemove = false // a scenario may add the node again
	config.SnapshotThreshold = math.MaxUint64
	config.TrailingLogs = start.SnapshotKeep
	if start.MaxEntries > 0 {
		config.MaxAppendEntries = int(min(start.MaxEntries, 1024)) // the library's limit
	}
	return config
}

// Handle passes a call from raftsim to the library, and then asks for a snapshot if one is due.
func (n *node) Handle(call *raftsim.Call) {
	n.current = call
	switch call.Name {
	case raftsim.Receive:
		n.transport.receive(call)
	case raftsim.Stored:
		n.disk.markDurable(call.Value)
	case raftsim.Propose:
		n.runRequest(func() error { return n.raft.Apply(encodeCommand(call.Value), 0).Error() })
	case raftsim.OneChange:
		n.runRequest(func() error { return n.changeMembers(call.Changes[0]).Error() })
	case raftsim.Transfer:
		n.runRequest(func() error { return n.transfer(call.Value) })
	case raftsim.Read:
		n.runRequest(func() error { return n.read(call.Value) })
	}
	if applied := n.applied(); n.snapshotEvery > 0 && applied >= n.snapshotAsked+n.snapshotEvery {
		n.snapshotAsked = applied
		go n.raft.Snapshot()
	}
}

// runRequest runs a client's or an operator's request. The request is reported as refused only if it
// fails within the same raftsim call, because one that fails later may still take effect.
func (n *node) runRequest(do func() error) {
	call := n.current
	go func() {
		if do() != nil && n.current == call {
			n.answer.Refused = true
		}
	}()
}

func (n *node) changeMembers(change raftsim.Change) raft.Future {
	id, address := serverID(change.Node), address(change.Node)
	members := n.raft.GetConfiguration().Configuration()
	switch {
	case change.Kind == raftsim.AddVoter:
		return n.raft.AddVoter(id, address, 0, n.timeout)
	case change.Kind == raftsim.Remove:
		return n.raft.RemoveServer(id, 0, n.timeout)
	case slices.Contains(members.Servers, newServer(change.Node, raft.Voter)):
		return n.raft.DemoteVoter(id, 0, n.timeout)
	}
	return n.raft.AddNonvoter(id, address, 0, n.timeout)
}

func (n *node) transfer(to uint64) error {
	// Record the target only if no transfer is in progress. Otherwise the library refuses this request,
	// and the earlier target remains.
	if n.transferee == 0 {
		n.transferee = to
		defer func() { n.transferee = 0 }()
	}
	return n.raft.LeadershipTransferToServer(serverID(to), address(to)).Error()
}

// read implements ReadIndex (section 6.4 of Ongaro's thesis), with VerifyLeader as its round of
// heartbeats.
func (n *node) read(readID uint64) error {
	term, commit := n.raft.CurrentTerm(), n.raft.CommitIndex()
	if n.raft.State() != raft.Leader || n.disk.termAt(commit) != term {
		return raft.ErrNotLeader
	}
	if err := n.raft.VerifyLeader().Error(); err != nil {
		return err
	}
	if n.raft.CurrentTerm() != term {
		return raft.ErrLeadershipLost
	}
	n.answer.Reads = append(n.answer.Reads, raftsim.ReadIndex{Read: readID, Index: simIndex(commit)})
	return nil
}

// applied returns the applied index. As raftsim requires, it includes a snapshot that is still
// being written.
func (n *node) applied() uint64 {
	return simIndex(max(n.raft.AppliedIndex(), n.disk.snapshot.Index))
}

// Report ends the current call from raftsim: it writes the node's state into the answer, and sorts the
// answer's reads.
func (n *node) Report() {
	a := n.answer
	n.current = nil
	switch state := n.raft.State(); {
	case state == raft.Leader:
		a.Role, a.Transferee = raftsim.Leader, n.transferee
	case state == raft.Candidate && n.transport.preVoting:
		a.Role = raftsim.PreCandidate
	case state == raft.Candidate:
		a.Role = raftsim.Candidate
	default:
		a.Role = raftsim.Follower
	}
	_, leader := n.raft.LeaderWithID()
	a.Term, a.Vote, a.Leader = n.disk.ballot.Term, n.disk.ballot.Vote, nodeID(string(leader))
	a.Commit, a.Applied = n.applied(), n.applied()
	a.Members = n.disk.durable // the library follows a configuration once it is stored
	a.Timeout = n.timeout
	// Sort the reads: the library keeps them in a map keyed by memory address, so their order varies.
	slices.SortFunc(a.Reads, func(x, y raftsim.ReadIndex) int { return cmp.Compare(x.Read, y.Read) })
}

func (n *node) Close() {
	n.raft.Shutdown()
	close(n.disk.written)
	close(n.transport.closed)
}

// machine is a state machine without state: raftsim has the real one.
type machine struct{}

func (machine) Apply(*raft.Log) any                           { return nil }
func (machine) StoreConfiguration(uint64, raft.Configuration) {}
func (machine) Snapshot() (raft.FSMSnapshot, error)           { return machine{}, nil }
func (machine) Restore(io.ReadCloser) error                   { return nil }
func (machine) Persist(raft.SnapshotSink) error               { return nil }
func (machine) Release()                                      {}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// check panics if err is not nil.
func check(err error) {
	if err != nil {
		panic(err)
	}
}
