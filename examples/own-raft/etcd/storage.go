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
	ballot raftsim.Ballot // the term and vote that were last saved
	// applied is the state machine: its last entry, and the members as of that entry.
	applied raftpb.SnapshotMetadata
	// The next snapshot is due snapshotEvery entries after snapshotIndex. If snapshotEvery is 0, no
	// snapshots are made.
	snapshotIndex, snapshotEvery, snapshotKeep uint64
}

func openStorage(start *raftsim.Call) *storage {
	s := &storage{
		MemoryStorage: raft.NewMemoryStorage(),
		ballot:        raftsim.Ballot{Term: start.Term, Vote: start.Vote},
		applied: raftpb.SnapshotMetadata{
			Index: start.Snapshot.Index,
			Term:  start.Snapshot.Term,
			ConfState: raftpb.ConfState{
				Voters:         start.Voters,
				VotersOutgoing: start.Outgoing,
				AutoLeave:      len(start.Outgoing) > 0,
			},
		},
		snapshotIndex: start.Snapshot.Index,
		snapshotEvery: start.SnapshotEvery,
		snapshotKeep:  start.SnapshotKeep,
	}
	members := &s.applied.ConfState
	for _, id := range start.Learners {
		if slices.Contains(start.Outgoing, id) { // demoted, but votes until the joint configuration ends
			members.LearnersNext = append(members.LearnersNext, id)
		} else {
			members.Learners = append(members.Learners, id)
		}
	}
	if s.snapshotIndex > 0 {
		check(s.ApplySnapshot(raftpb.Snapshot{Metadata: s.applied}))
	}
	entries := make([]raftpb.Entry, len(start.Log))
	for i, entry := range start.Log {
		entries[i] = toEtcdEntry(entry, s.snapshotIndex+1+uint64(i))
	}
	check(s.Append(entries))
	check(s.SetHardState(raftpb.HardState{Term: start.Term, Vote: start.Vote, Commit: start.Commit}))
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
		answer.SaveCommit = ready.Commit
		if ballot := (raftsim.Ballot{Term: ready.Term, Vote: ready.Vote}); ballot != s.ballot {
			s.ballot, answer.Save, writes = ballot, &ballot, true
		}
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		check(s.ApplySnapshot(ready.Snapshot))
		s.applied, s.snapshotIndex = ready.Snapshot.Metadata, ready.Snapshot.Metadata.Index
		answer.Restore, writes = true, true
	}
	check(s.Append(ready.Entries))
	for i := range ready.Entries {
		answer.AppendAt(ready.Entries[i].Index, toSimEntry(&ready.Entries[i]))
		writes = true
	}
	return writes
}

func (s *storage) compactIfDue(answer *raftsim.Answer) {
	if s.snapshotEvery == 0 || s.applied.Index < s.snapshotIndex+s.snapshotEvery {
		return
	}
	s.snapshotIndex, answer.Compact = s.applied.Index, s.applied.Index
	if s.snapshotIndex >= must(s.FirstIndex())+s.snapshotKeep {
		check(s.Compact(s.snapshotIndex - s.snapshotKeep))
	}
}
