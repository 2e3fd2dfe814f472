package main

// This file converts node names, indexes and log entries between hashicorp/raft and raftsim.

import (
	"encoding/binary"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/hashicorp/raft"

	"raftsim"
)

func serverID(node uint64) raft.ServerID     { return raft.ServerID(strconv.FormatUint(node, 10)) }
func address(node uint64) raft.ServerAddress { return raft.ServerAddress(serverID(node)) }

// nodeID returns the raftsim node ID for a server's ID or address, or 0 if the name is empty.
func nodeID(name string) uint64 {
	if name == "" {
		return 0
	}
	return must(strconv.ParseUint(name, 10, 64))
}

func newServer(node uint64, suffrage raft.ServerSuffrage) raft.Server {
	return raft.Server{Suffrage: suffrage, ID: serverID(node), Address: address(node)}
}

// The library's first log entry holds the initial members. raftsim keeps the initial members
// outside the log, so a raftsim index is the library's index minus 1.
func simIndex(index uint64) uint64     { return max(index, 1) - 1 }
func libraryIndex(index uint64) uint64 { return index + 1 }

func encodeCommand(value uint64) []byte { return binary.BigEndian.AppendUint64(nil, value) }

// sameMembers represents a configuration entry that changes nothing. An empty list of changes
// cannot be used, because it would end a joint configuration.
const sameMembers = `"same members"`

// simEntry converts a library entry to a raftsim entry. The callback membersBefore must return the
// members as of the previous entry.
func simEntry(log *raft.Log, membersBefore func() raft.Configuration) raftsim.Entry {
	entry := raftsim.Entry{Term: log.Term}
	switch log.Type {
	case raft.LogCommand:
		entry.Kind, entry.Command = raftsim.EntryCommand, binary.BigEndian.Uint64(log.Data)
	case raft.LogConfiguration:
		entry.Kind = raftsim.EntryMembers
		entry.Changes = membershipChanges(membersBefore(), raft.DecodeConfiguration(log.Data))
		if len(entry.Changes) == 0 {
			entry.Kind, entry.Own = raftsim.EntryOwn, json.RawMessage(sameMembers)
		}
	}
	return entry
}

// libraryEntry converts a raftsim entry to a library entry, and applies any membership changes in
// it to members.
func libraryEntry(index uint64, entry raftsim.Entry, members *raft.Configuration) *raft.Log {
	log := &raft.Log{Index: index, Term: entry.Term, Type: raft.LogNoop}
	switch entry.Kind {
	case raftsim.EntryCommand:
		log.Type, log.Data = raft.LogCommand, encodeCommand(entry.Command)
	case raftsim.EntryMembers, raftsim.EntryOwn:
		for _, change := range entry.Changes {
			applyChange(members, change)
		}
		log.Type, log.Data = raft.LogConfiguration, raft.EncodeConfiguration(*members)
	}
	return log
}

// indexOfServer returns the position of the server in members.Servers, or -1 if it is not a member.
func indexOfServer(members raft.Configuration, id raft.ServerID) int {
	return slices.IndexFunc(members.Servers, func(s raft.Server) bool { return s.ID == id })
}

func applyChange(members *raft.Configuration, change raftsim.Change) {
	if at := indexOfServer(*members, serverID(change.Node)); at >= 0 {
		members.Servers = slices.Delete(members.Servers, at, at+1)
	}
	switch change.Kind {
	case raftsim.AddVoter:
		members.Servers = append(members.Servers, newServer(change.Node, raft.Voter))
	case raftsim.AddLearner:
		members.Servers = append(members.Servers, newServer(change.Node, raft.Nonvoter))
	}
}

// membershipChanges returns the changes that turn the configuration before into after.
func membershipChanges(before, after raft.Configuration) (changes []raftsim.Change) {
	for _, s := range before.Servers {
		if indexOfServer(after, s.ID) < 0 {
			changes = append(changes, raftsim.Change{Kind: raftsim.Remove, Node: nodeID(string(s.ID))})
		}
	}
	for _, s := range after.Servers {
		if slices.Contains(before.Servers, s) {
			continue
		}
		kind := raftsim.AddLearner
		if s.Suffrage == raft.Voter {
			kind = raftsim.AddVoter
		}
		changes = append(changes, raftsim.Change{Kind: kind, Node: nodeID(string(s.ID))})
	}
	return changes
}
