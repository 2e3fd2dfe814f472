package main

// This file implements the node's write-ahead log, from which it recovers after a crash.

import (
	"encoding/binary"

	"go.etcd.io/raft/v3/raftpb"
)

// wal is a sequence of records. Each has a kind, a length of four bytes, and a protobuf message.
type wal []byte

const headerBytes = 5

const (
	hardStateRecord byte = iota
	entryRecord          // replaces the log from the entry's index on
	compactRecord        // a snapshot that replaces the log up to its index
	restoreRecord        // a snapshot that replaces the whole log
)

func (w *wal) add(kind byte, message interface{ Marshal() ([]byte, error) }) {
	data := must(message.Marshal())
	*w = append(binary.LittleEndian.AppendUint32(append(*w, kind), uint32(len(data))), data...)
}

// replay returns the last hard state, the last snapshot, and the entries after that snapshot.
func (w wal) replay() (state raftpb.HardState, snapshot raftpb.SnapshotMetadata, entries []raftpb.Entry) {
	for len(w) > 0 {
		kind, data := w[0], w[headerBytes:][:binary.LittleEndian.Uint32(w[1:])]
		w = w[headerBytes+len(data):]
		switch kind {
		case hardStateRecord:
			check(state.Unmarshal(data))
		case entryRecord:
			var entry raftpb.Entry
			check(entry.Unmarshal(data))
			kept := int(entry.Index - snapshot.Index - 1)
			entries = append(entries[:kept], entry)
		case compactRecord, restoreRecord:
			var next raftpb.SnapshotMetadata
			check(next.Unmarshal(data))
			if kind == compactRecord {
				entries = entries[next.Index-snapshot.Index:]
			} else {
				entries = nil
			}
			snapshot = next
		}
	}
	return state, snapshot, entries
}
