package main

// This file converts entries and messages between the types of etcd/raft and those of raftsim.

import (
	"encoding/binary"
	"encoding/json"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"raftsim"
)

// commandEntryBytes is the encoded size of a command's entry while term and index are below 128.
const commandEntryBytes = 16

var roles = map[raft.StateType]raftsim.Role{
	raft.StateFollower:     raftsim.Follower,
	raft.StatePreCandidate: raftsim.PreCandidate,
	raft.StateCandidate:    raftsim.Candidate,
	raft.StateLeader:       raftsim.Leader,
}

var messageKinds = map[raftpb.MessageType]raftsim.Kind{
	raftpb.MsgApp:           raftsim.MsgAppend,
	raftpb.MsgAppResp:       raftsim.MsgAppendReply,
	raftpb.MsgHeartbeat:     raftsim.MsgHeartbeat,
	raftpb.MsgHeartbeatResp: raftsim.MsgHeartbeatReply,
	raftpb.MsgVote:          raftsim.MsgVote,
	raftpb.MsgVoteResp:      raftsim.MsgVoteReply,
	raftpb.MsgPreVote:       raftsim.MsgPreVote,
	raftpb.MsgPreVoteResp:   raftsim.MsgPreVoteReply,
	raftpb.MsgSnap:          raftsim.MsgSnapshot,
	raftpb.MsgTimeoutNow:    raftsim.MsgTimeoutNow,
}

var changeTypes = map[raftsim.ChangeKind]raftpb.ConfChangeType{
	raftsim.AddVoter:   raftpb.ConfChangeAddNode,
	raftsim.AddLearner: raftpb.ConfChangeAddLearnerNode,
	raftsim.Remove:     raftpb.ConfChangeRemoveNode,
}

var changeKinds = map[raftpb.ConfChangeType]raftsim.ChangeKind{
	raftpb.ConfChangeAddNode:        raftsim.AddVoter,
	raftpb.ConfChangeAddLearnerNode: raftsim.AddLearner,
	raftpb.ConfChangeRemoveNode:     raftsim.Remove,
}

func encodeUint64(number uint64) []byte { return binary.LittleEndian.AppendUint64(nil, number) }
func decodeUint64(data []byte) uint64   { return binary.LittleEndian.Uint64(data) }

func toConfChange(changes []raftsim.Change) (change raftpb.ConfChangeV2) {
	for _, one := range changes {
		change.Changes = append(change.Changes,
			raftpb.ConfChangeSingle{Type: changeTypes[one.Kind], NodeID: one.Node})
	}
	return change
}

func decodeConfChange(entry *raftpb.Entry) (change raftpb.ConfChangeV2) {
	check(change.Unmarshal(entry.Data))
	return change
}

func toSimEntry(entry *raftpb.Entry) raftsim.Entry {
	simEntry := raftsim.Entry{Term: entry.Term}
	if entry.Type == raftpb.EntryConfChangeV2 {
		simEntry.Kind = raftsim.EntryMembers
		for _, one := range decodeConfChange(entry).Changes {
			simEntry.Changes = append(simEntry.Changes,
				raftsim.Change{Kind: changeKinds[one.Type], Node: one.NodeID})
		}
	} else if len(entry.Data) > 0 {
		simEntry.Kind, simEntry.Command = raftsim.EntryCommand, decodeUint64(entry.Data)
	}
	return simEntry
}

func toSimMessage(message *raftpb.Message, afterAppend bool) raftsim.Message {
	kind, known := messageKinds[message.Type]
	if !known {
		kind = raftsim.MsgOther
	}
	index := message.Index
	if message.Type == raftpb.MsgSnap {
		index = message.Snapshot.Metadata.Index
	}
	return raftsim.Message{
		To:          message.To,
		Kind:        kind,
		Term:        message.Term,
		Index:       index,
		Reject:      message.Reject,
		AfterAppend: afterAppend,
		Entries:     len(message.Entries),
		Body:        must(message.Marshal()),
	}
}

func decodeMessage(call *raftsim.Call) (message raftpb.Message) {
	var data []byte
	check(json.Unmarshal(call.Body, &data))
	check(message.Unmarshal(data))
	return message
}
