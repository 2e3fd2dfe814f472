package main

// This file implements the library's storage interfaces on top of raftsim's disk.

import (
	"bytes"
	"io"

	"github.com/hashicorp/raft"

	"raftsim"
)

// The library's keys in its StableStore.
const (
	keyTerm      = "CurrentTerm"
	keyVoteTerm  = "LastVoteTerm"
	keyCandidate = "LastVoteCand"
)

// disk is the library's LogStore, StableStore and SnapshotStore. It reads from memory, and passes
// each write on to raftsim.
type disk struct {
	*raft.InmemStore
	answer   *raftsim.Answer
	ballot   raftsim.Ballot
	snapshot raft.SnapshotMeta // the latest snapshot; its Index is 0 if there is none

	// The last log index and the last durable index, in raftsim's numbering (the library's minus 1).
	last, durable uint64
	writing       bool          // true while the library's main loop waits for a write
	written       chan struct{} // signals that a write is durable; closed after a crash
}

func openDisk(start *raftsim.Call, answer *raftsim.Answer) *disk {
	d := &disk{InmemStore: raft.NewInmemStore(), answer: answer, written: make(chan struct{})}
	d.last = start.Snapshot.Index + uint64(len(start.Log))
	d.durable = d.last
	d.ballot = raftsim.Ballot{Term: start.Term, Vote: start.Vote}
	check(d.InmemStore.SetUint64([]byte(keyTerm), start.Term))
	if start.Vote != 0 {
		check(d.InmemStore.SetUint64([]byte(keyVoteTerm), start.Term))
		check(d.InmemStore.Set([]byte(keyCandidate), []byte(address(start.Vote))))
	}
	d.loadLog(start)
	return d
}

// loadLog restores the snapshot and the log from the Start call. The first entry is a placeholder for
// the snapshot. Without a snapshot, it holds the initial members, and a term of 0 is raised to 1.
func (d *disk) loadLog(start *raftsim.Call) {
	var members raft.Configuration
	for _, node := range start.Voters {
		members.Servers = append(members.Servers, newServer(node, raft.Voter))
	}
	for _, node := range start.Learners {
		members.Servers = append(members.Servers, newServer(node, raft.Nonvoter))
	}
	first := &raft.Log{Index: libraryIndex(start.Snapshot.Index)}
	switch {
	case start.Snapshot.Index > 0:
		// A real store keeps some entries from before the snapshot, but raftsim knows only the term of
		// the last one. Store a placeholder with that term: the library compares it, but never sends it,
		// because the entry before it is missing.
		first.Term, first.Type = start.Snapshot.Term, raft.LogNoop
		d.snapshot = raft.SnapshotMeta{Version: raft.SnapshotVersionMax, Index: first.Index,
			Term: first.Term, Configuration: members.Clone(), ConfigurationIndex: first.Index}
	case len(start.Log) > 0 || indexOfServer(members, serverID(start.ID)) >= 0:
		// Write the same first entry as raft.BootstrapCluster.
		first.Term, first.Type, first.Data = 1, raft.LogConfiguration, raft.EncodeConfiguration(members)
		check(d.SetUint64([]byte(keyTerm), max(start.Term, 1)))
	default:
		return // a node that joins later starts with an empty log
	}
	logs := []*raft.Log{first}
	for i, entry := range start.Log {
		logs = append(logs, libraryEntry(first.Index+1+uint64(i), entry, &members))
	}
	check(d.InmemStore.StoreLogs(logs))
}

// ---- term and vote: these writes do not block, but raftsim holds back later messages ----

// SetUint64 stores a value in memory. A new current term is also saved to raftsim's disk, with no vote.
func (d *disk) SetUint64(key []byte, value uint64) error {
	if string(key) == keyTerm && value != d.ballot.Term {
		d.save(raftsim.Ballot{Term: value})
	}
	return d.InmemStore.SetUint64(key, value)
}

// Set stores a value in memory. A vote is also saved to raftsim's disk, with its term.
func (d *disk) Set(key, value []byte) error {
	if string(key) == keyCandidate {
		term := must(d.GetUint64([]byte(keyVoteTerm)))
		d.save(raftsim.Ballot{Term: term, Vote: nodeID(string(value))})
	}
	return d.InmemStore.Set(key, value)
}

func (d *disk) save(ballot raftsim.Ballot) {
	d.ballot, d.answer.Save = ballot, &ballot
}

// ---- the log ----

func (d *disk) StoreLog(log *raft.Log) error { return d.StoreLogs([]*raft.Log{log}) }

// StoreLogs also reports any truncation to raftsim, because the library truncates the log only
// right before it stores entries.
func (d *disk) StoreLogs(logs []*raft.Log) error {
	check(d.InmemStore.StoreLogs(logs))
	d.write(logs[0].Index)
	return nil
}

// write passes the log from this index on to raftsim, and blocks until it is durable.
func (d *disk) write(from uint64) {
	from = max(from, d.snapshot.Index+1, libraryIndex(1))
	var entries []raftsim.Entry
	var log raft.Log
	for index := from; d.GetLog(index, &log) == nil; index++ {
		entries = append(entries, simEntry(&log, func() raft.Configuration { return d.membersAt(index - 1) }))
	}
	d.answer.AppendAt(simIndex(from), entries...)
	d.last = simIndex(from) - 1 + uint64(len(entries))
	d.durable = min(d.durable, simIndex(from)-1)
	d.writing = true
	<-d.written
}

// markDurable handles raftsim's report that the log is durable up to index. If that completes the
// pending write, it wakes the goroutine that is blocked in d.write.
func (d *disk) markDurable(index uint64) {
	if d.writing && index == d.last {
		d.writing, d.durable = false, index
		d.written <- struct{}{}
	}
}

func (d *disk) membersAt(index uint64) raft.Configuration {
	var log raft.Log
	for ; index > d.snapshot.Index; index-- {
		if check(d.GetLog(index, &log)); log.Type == raft.LogConfiguration {
			return raft.DecodeConfiguration(log.Data)
		}
	}
	return d.snapshot.Configuration
}

// termAt returns the term of an entry, and 0 if it is no longer known.
func (d *disk) termAt(index uint64) uint64 {
	var log raft.Log
	if index == d.snapshot.Index {
		return d.snapshot.Term
	} else if d.GetLog(index, &log) != nil {
		return 0
	}
	return log.Term
}

// ---- snapshots ----

// received is the content of a snapshot from the leader. It distinguishes such a snapshot from the
// node's own, which are empty.
const received = "received"

type sink struct {
	bytes.Buffer
	disk *disk
	meta raft.SnapshotMeta
}

// Create begins a snapshot, which takes effect when the returned sink is closed.
func (d *disk) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration,
	membersIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	return &sink{disk: d, meta: raft.SnapshotMeta{Version: version, Index: index, Term: term,
		Configuration: members, ConfigurationIndex: membersIndex}}, nil
}

func (s *sink) ID() string    { return s.meta.ID }
func (s *sink) Cancel() error { return nil }

// Close completes a snapshot. One from the leader is restored, which blocks until it is durable. One of
// the node's own compacts raftsim's log, if it is newer than the last snapshot.
func (s *sink) Close() error {
	d := s.disk
	if s.String() == received {
		d.snapshot, d.answer.Restore = s.meta, true
		// Restore makes raftsim drop the whole log, but the library keeps the entries after the
		// snapshot. So write those entries again.
		d.write(s.meta.Index + 1)
	} else if s.meta.Index > d.snapshot.Index {
		d.snapshot, d.answer.Compact = s.meta, simIndex(s.meta.Index)
	}
	return nil
}

// List returns the latest snapshot, if there is one. Older snapshots are not kept.
func (d *disk) List() ([]*raft.SnapshotMeta, error) {
	if d.snapshot.Index == 0 {
		return nil, nil
	}
	meta := d.snapshot
	return []*raft.SnapshotMeta{&meta}, nil
}

// Open returns the latest snapshot, whatever the ID. Its content is empty.
func (d *disk) Open(string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta := d.snapshot
	return &meta, io.NopCloser(&bytes.Buffer{}), nil
}
