package raftsim

// This file defines the types that the protocol encodes as JSON lists.

import (
	"encoding/json"
	"fmt"
	"strconv"
)

// EntryKind is the type of a log entry.
type EntryKind int

const (
	EntryEmpty   EntryKind = iota // the empty entry that a new leader appends
	EntryCommand                  // a client's command
	EntryMembers                  // a membership change
	EntryOwn                      // any other entry of the library
)

// Entry is one entry of the log.
type Entry struct {
	Term    uint64
	Kind    EntryKind
	Command uint64 // set for EntryCommand
	// Changes is set for EntryMembers. Several changes begin a joint configuration, and an empty list
	// ends it.
	Changes []Change
	// Own is set for EntryOwn, to any JSON except a number or null. raftsim compares such entries byte
	// by byte.
	Own json.RawMessage
}

// ChangeKind is the type of a membership change.
type ChangeKind string

const (
	AddVoter   ChangeKind = "add_voter"
	AddLearner ChangeKind = "add_learner"
	Remove     ChangeKind = "remove"
)

// Change makes one node join or leave.
type Change struct {
	Kind ChangeKind
	Node uint64
}

// Position names a log entry.
type Position struct{ Index, Term uint64 }

// Ballot is the term and vote that a node stores with its log.
type Ballot struct{ Term, Vote uint64 }

// ReadIndex lets a node answer a read once it has applied the log up to Index.
type ReadIndex struct{ Read, Index uint64 }

// AppliedEntry is an entry that the node's state machine has applied. Command is 0 if the entry
// is not a command.
type AppliedEntry struct{ Index, Command uint64 }

func (e AppliedEntry) MarshalJSON() ([]byte, error) { return marshalList(e.Index, e.Command) }

// Progress is what a leader knows of a follower's log (figure 2 of the Raft paper).
type Progress struct{ Node, Next, Match uint64 }

func (p Progress) MarshalJSON() ([]byte, error)  { return marshalList(p.Node, p.Next, p.Match) }
func (b Ballot) MarshalJSON() ([]byte, error)    { return marshalList(b.Term, b.Vote) }
func (r ReadIndex) MarshalJSON() ([]byte, error) { return marshalList(r.Read, r.Index) }
func (c Change) MarshalJSON() ([]byte, error)    { return marshalList(c.Kind, c.Node) }

func (c *Change) UnmarshalJSON(data []byte) error   { return unmarshalList(data, &c.Kind, &c.Node) }
func (p *Position) UnmarshalJSON(data []byte) error { return unmarshalList(data, &p.Index, &p.Term) }

func (e Entry) MarshalJSON() ([]byte, error) {
	switch e.Kind {
	case EntryEmpty:
		return marshalList(e.Term, nil)
	case EntryCommand:
		return marshalList(e.Term, e.Command)
	case EntryMembers:
		return marshalList(e.Term, "members", append([]Change{}, e.Changes...)) // never null
	case EntryOwn:
		return marshalList(e.Term, e.Own)
	}
	return nil, fmt.Errorf("unknown kind of entry %d", e.Kind)
}

func (e *Entry) UnmarshalJSON(data []byte) error {
	var value json.RawMessage
	*e = Entry{}
	if err := unmarshalList(data, &e.Term, &value, &e.Changes); err != nil {
		return err
	}
	command, err := strconv.ParseUint(string(value), 10, 64)
	switch {
	case e.Changes != nil:
		e.Kind = EntryMembers
	case err == nil:
		e.Kind, e.Command = EntryCommand, command
	case len(value) > 0 && string(value) != "null":
		e.Kind, e.Own = EntryOwn, value
	}
	return nil
}

func marshalList(values ...any) ([]byte, error) { return json.Marshal(values) }

// unmarshalList decodes the i-th element of a JSON list into the i-th pointer.
func unmarshalList(data []byte, pointers ...any) error { return json.Unmarshal(data, &pointers) }
