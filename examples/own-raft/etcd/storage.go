package main

// This file implements the library's Storage interface on top of raftsim's disk.

import (
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"raftsim"
)

// storage is the in-memory copy of the node's disk that the library reads. The simulated disk itself
// is in raftsim.
type storage struct {
	*raft.MemoryStorage
	written wal            // the records of the current step
	ballot  raftsim.Ballot // the term and vote that were last saved
	// applied is the state machine: its last entry, and the members as of that entry.
	applied raftpb.SnapshotMetadata
	// The next snapshot is due snapshotEvery entries after snapshotIndex. If snapshotEvery is 0, no
	// snapshots are made.
	snapshotIndex, snapshotEvery, snapshotKeep uint64
}

// bootstrap returns the records for a new or wiped disk: the scenario's members, term and log.
func bootstrap(start *raftsim.Call) (records wal) {
	members := raftpb.ConfState{Voters: start.Voters, Learners: start.Learners}
	records.add(restoreRecord, &raftpb.SnapshotMetadata{ConfState: members})
	records.add(hardStateRecord, &raftpb.HardState{Term: start.Term})
	for i, entry := range start.Log {
		records.add(entryRecord, &raftpb.Entry{Term: entry.Term, Index: uint64(i + 1)})
	}
	return records
}

// openStorage recovers the storage from the records that survived.
func openStorage(start *raftsim.Call) *storage {
	s := &storage{
		MemoryStorage: raft.NewMemoryStorage(),
		snapshotEvery: start.SnapshotEvery,
		snapshotKeep:  start.SnapshotKeep,
	}
	records := wal(slices.Concat(start.Stored...))
	if len(records) == 0 {
		records = bootstrap(start)
		s.written = records
	}
	state, snapshot, entries := records.replay()
	s.ballot = raftsim.Ballot{Term: state.Term, Vote: state.Vote}
	s.applied, s.snapshotIndex = snapshot, snapshot.Index
	if s.snapshotIndex > 0 {
		check(s.ApplySnapshot(raftpb.Snapshot{Metadata: snapshot}))
	}
	check(s.Append(entries))
	check(s.SetHardState(state))
	start.CheckRecovered(must(s.LastIndex()))
	return s
}

// InitialState also returns the initial members, which MemoryStorage can hold only in a snapshot.
func (s *storage) InitialState() (raftpb.HardState, raftpb.ConfState, error) {
	state, _, err := s.MemoryStorage.InitialState()
	return state, s.applied.ConfState, err
}

// Snapshot creates a snapshot at the time of sending, as etcd does. A new member would refuse an
// older snapshot that does not list it as a member.
func (s *storage) Snapshot() (raftpb.Snapshot, error) {
	return raftpb.Snapshot{Metadata: s.applied}, nil
}

// write passes a Ready to raftsim's disk, and returns true if that starts a disk write. raftsim then
// calls the node with raftsim.Stored once the write is durable.
func (s *storage) write(ready *raft.Ready, answer *raftsim.Answer) (writes bool) {
	if !raft.IsEmptyHardState(ready.HardState) {
		s.written.add(hardStateRecord, &ready.HardState)
		answer.SaveCommit = ready.Commit
		if ballot := (raftsim.Ballot{Term: ready.Term, Vote: ready.Vote}); ballot != s.ballot {
			s.ballot, answer.Save, writes = ballot, &ballot, true
		}
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		check(s.ApplySnapshot(ready.Snapshot))
		s.applied, s.snapshotIndex = ready.Snapshot.Metadata, ready.Snapshot.Metadata.Index
		s.written.add(restoreRecord, &s.applied)
		answer.Restore, writes = true, true
	}
	check(s.Append(ready.Entries))
	for i := range ready.Entries {
		s.written.add(entryRecord, &ready.Entries[i])
		answer.AppendAt(ready.Entries[i].Index, toSimEntry(&ready.Entries[i]))
		writes = true
	}
	return writes
}

func (s *storage) compactIfDue(answer *raftsim.Answer) {
	if s.snapshotEvery == 0 || s.applied.Index < s.snapshotIndex+s.snapshotEvery {
		return
	}
	s.written.add(compactRecord, &s.applied)
	s.snapshotIndex, answer.Compact = s.applied.Index, s.applied.Index
	if s.snapshotIndex >= must(s.FirstIndex())+s.snapshotKeep {
		check(s.Compact(s.snapshotIndex - s.snapshotKeep))
	}
}
