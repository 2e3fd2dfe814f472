// A complete Raft for raftsim, to copy and change. It answers each line of JSON with one line.
// It follows figure 2 of the Raft paper. It has no pre-votes, snapshots or membership changes.
//
//	go build -o minimal-go main.go && raftsim run leader-crash --backend ./minimal-go
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"runtime"
	"sort"
)

// call is a line that raftsim writes.
type call struct {
	Call        string   `json:"call"`
	Node        int      `json:"node"`
	Now         uint64   `json:"now"`
	Random      uint64   `json:"random"`
	Value       uint64   `json:"value"`
	From        uint32   `json:"from"`
	Kind        string   `json:"kind"`
	Term        uint64   `json:"term"`
	Index       uint64   `json:"index"`
	Reject      bool     `json:"reject"`
	Body        *body    `json:"body"`
	ID          uint32   `json:"id"`
	Vote        uint32   `json:"vote"`
	Log         []entry  `json:"log"`
	Voters      []uint32 `json:"voters"`
	ElectionMin uint64   `json:"election_min"`
	ElectionMax uint64   `json:"election_max"`
	Heartbeat   uint64   `json:"heartbeat"`
}

// entry is [term, command]. The command is nil in the empty entry of a new leader.
type entry [2]*uint64

// body is the part of a message that only this program reads.
type body struct {
	LogTerm uint64  `json:"log_term"` // term of the last entry (vote) or the preceding entry (append)
	Commit  uint64  `json:"commit,omitempty"`
	Entries []entry `json:"entries,omitempty"`
}

type message struct {
	To          uint32 `json:"to"`
	Kind        string `json:"kind"`
	Term        uint64 `json:"term"`
	Index       uint64 `json:"index"`
	Reject      bool   `json:"reject,omitempty"`
	AfterAppend bool   `json:"after_append,omitempty"`
	Entries     int    `json:"entries,omitempty"`
	Body        *body  `json:"body,omitempty"`
}

type appended struct {
	From    uint64  `json:"from"`
	Entries []entry `json:"entries"`
}

type answer struct {
	Save    []uint64  `json:"save,omitempty"`
	Append  *appended `json:"append,omitempty"`
	Send    []message `json:"send,omitempty"`
	Wake    uint64    `json:"wake,omitempty"`
	Role    string    `json:"role"`
	Term    uint64    `json:"term"`
	Vote    uint32    `json:"vote"`
	Leader  uint32    `json:"leader"`
	Commit  uint64    `json:"commit"`
	Refused bool      `json:"refused,omitempty"`
}

type node struct {
	settings     call // the start call, which has the scenario's settings
	term         uint64
	vote, leader uint32
	role         string
	log          []entry
	commit       uint64
	granted      map[uint32]bool   // the nodes that voted for this candidate
	match, next  map[uint32]uint64 // Raft's matchIndex and nextIndex, used by the leader
	now, random  uint64
	out          answer
}

func newNode(c *call) *node {
	return &node{settings: *c, term: c.Term, vote: c.Vote, role: "follower", log: c.Log}
}

// last returns the index of the last log entry.
func (n *node) last() uint64 { return uint64(len(n.log)) }

func (n *node) termAt(index uint64) uint64 {
	if index == 0 {
		return 0
	}
	return *n.log[index-1][0]
}

func (n *node) send(m message) {
	m.Term = n.term
	n.out.Send = append(n.out.Send, m)
}

func (n *node) broadcast(send func(peer uint32)) {
	for _, peer := range n.settings.Voters {
		if peer != n.settings.ID {
			send(peer)
		}
	}
}

// resetTimer restarts the heartbeat timer of a leader, or else the random election timer.
func (n *node) resetTimer() {
	wait := n.settings.Heartbeat
	if n.role != "leader" {
		wait = n.settings.ElectionMin + n.random%(n.settings.ElectionMax-n.settings.ElectionMin+1)
	}
	n.out.Wake = n.now + wait
}

// appendLog appends the entries at index `from`, after dropping any entries from that index on.
func (n *node) appendLog(from uint64, entries []entry) {
	n.log = append(n.log[:from-1:from-1], entries...)
	n.out.Append = &appended{from, entries}
}

func (n *node) campaign() {
	n.term, n.vote, n.role, n.leader = n.term+1, n.settings.ID, "candidate", 0
	n.granted = map[uint32]bool{n.settings.ID: true}
	n.broadcast(func(peer uint32) {
		n.send(message{To: peer, Kind: "vote", Index: n.last(), Body: &body{LogTerm: n.termAt(n.last())}})
	})
	n.becomeLeaderIfElected()
}

func (n *node) onVote(c *call) {
	last := n.termAt(n.last())
	upToDate := c.Body.LogTerm > last || (c.Body.LogTerm == last && c.Index >= n.last())
	grant := c.Term == n.term && (n.vote == 0 || n.vote == c.From) && upToDate
	if grant {
		n.vote = c.From
		n.resetTimer()
	}
	n.send(message{To: c.From, Kind: "vote_reply", Reject: !grant})
}

func (n *node) onVoteReply(c *call) {
	if n.role != "candidate" || c.Term != n.term || c.Reject {
		return
	}
	n.granted[c.From] = true
	n.becomeLeaderIfElected()
}

func (n *node) becomeLeaderIfElected() {
	if len(n.granted) <= len(n.settings.Voters)/2 {
		return
	}
	n.role, n.leader = "leader", n.settings.ID
	n.match, n.next = map[uint32]uint64{}, map[uint32]uint64{}
	for _, voter := range n.settings.Voters {
		n.match[voter], n.next[voter] = 0, n.last()+1
	}
	term := n.term
	n.appendLog(n.last()+1, []entry{{&term, nil}})
	n.broadcast(n.sendAppend)
	n.resetTimer()
}

func (n *node) sendAppend(peer uint32) {
	before := n.next[peer] - 1
	entries := n.log[before:]
	n.send(message{To: peer, Kind: "append", Index: before, Entries: len(entries),
		Body: &body{n.termAt(before), n.commit, entries}})
}

// appendIfClose sends an append unless the peer is far behind. Each append repeats all unacknowledged
// entries, so such a peer must wait for the next heartbeat. Otherwise every proposal would send it that
// backlog again.
func (n *node) appendIfClose(peer uint32) {
	const behindMax = 64
	if n.next[peer]+behindMax > n.last() {
		n.sendAppend(peer)
	}
}

func (n *node) onAppend(c *call) {
	before, entries := c.Index, c.Body.Entries
	if c.Term < n.term {
		n.send(message{To: c.From, Kind: "append_reply", Reject: true})
		return
	}
	n.role, n.leader = "follower", c.From
	n.resetTimer()
	if before > n.last() || n.termAt(before) != c.Body.LogTerm {
		hint := n.last()
		if before <= hint {
			hint = before - 1
		}
		n.send(message{To: c.From, Kind: "append_reply", Index: hint, Reject: true})
		return
	}
	// stored is the index of the message's last entry, and same counts the message's entries that the
	// log already has. Skip those: only a conflicting entry may truncate the log.
	stored, same := before+uint64(len(entries)), uint64(0)
	for before+same < stored && before+same < n.last() && n.termAt(before+same+1) == *entries[same][0] {
		same++
	}
	if before+same < stored {
		n.appendLog(before+same+1, entries[same:])
	}
	if c.Body.Commit < stored {
		stored = c.Body.Commit
	}
	if stored > n.commit {
		n.commit = stored
	}
	n.send(message{To: c.From, Kind: "append_reply", Index: before + uint64(len(entries)), AfterAppend: true})
}

func (n *node) onAppendReply(c *call) {
	if n.role != "leader" || c.Term != n.term {
		return
	}
	if c.Reject {
		if n.match[c.From] <= c.Index && c.Index+1 < n.next[c.From] {
			n.next[c.From] = c.Index + 1
			n.sendAppend(c.From)
		}
		return
	}
	if c.Index > n.match[c.From] {
		n.match[c.From] = c.Index
	}
	n.next[c.From] = n.match[c.From] + 1
	n.maybeCommit()
}

func (n *node) maybeCommit() {
	var stored []uint64
	for _, index := range n.match {
		stored = append(stored, index)
	}
	sort.Slice(stored, func(i, j int) bool { return stored[i] > stored[j] })
	if majority := stored[len(stored)/2]; majority > n.commit && n.termAt(majority) == n.term {
		n.commit = majority
	}
}

func (n *node) receive(c *call) {
	if c.Term > n.term {
		led := n.role == "leader"
		n.term, n.vote, n.role, n.leader = c.Term, 0, "follower", 0
		if led {
			n.resetTimer()
		}
	}
	switch c.Kind {
	case "vote":
		n.onVote(c)
	case "vote_reply":
		n.onVoteReply(c)
	case "append":
		n.onAppend(c)
	case "append_reply":
		n.onAppendReply(c)
	}
}

func (n *node) step(c *call) {
	switch c.Call {
	case "start":
		n.resetTimer()
	case "time":
		if n.role == "leader" {
			n.broadcast(n.sendAppend)
		} else {
			n.campaign()
		}
		n.resetTimer()
	case "receive":
		n.receive(c)
	case "stored":
		if n.role == "leader" {
			n.match[n.settings.ID] = c.Value
			n.maybeCommit()
		}
	case "propose":
		if n.out.Refused = n.role != "leader"; !n.out.Refused {
			term, value := n.term, c.Value
			n.appendLog(n.last()+1, []entry{{&term, &value}})
			n.broadcast(n.appendIfClose)
		}
	}
}

// handleCall runs one call from raftsim, and returns the node's writes, messages and new state.
func (n *node) handleCall(c *call) *answer {
	n.now, n.random, n.out = c.Now, c.Random, answer{}
	term, vote := n.term, n.vote
	n.step(c)
	if n.term != term || n.vote != vote {
		n.out.Save = []uint64{n.term, uint64(n.vote)}
	}
	n.out.Role, n.out.Term, n.out.Vote, n.out.Leader, n.out.Commit = n.role, n.term, n.vote, n.leader, n.commit
	return &n.out
}

// answerPanic, when deferred, tells raftsim why the program ends, prints the stack trace and exits.
// The place tells two panics with the same text apart.
func answerPanic(out *json.Encoder) {
	value := recover()
	if value == nil {
		return
	}
	place, trace := "", ""
	for skip := 1; ; skip++ {
		pc, file, line, ok := runtime.Caller(skip)
		if !ok {
			break
		}
		if path.Base(path.Dir(file)) == "runtime" {
			continue
		}
		if place == "" {
			place = fmt.Sprintf("%s:%d", path.Base(file), line)
		}
		trace += fmt.Sprintf("%s\n\t%s:%d\n", runtime.FuncForPC(pc).Name(), file, line)
	}
	why := fmt.Sprintf("panic: %.240s (%s)", fmt.Sprint(value), place)
	_ = out.Encode(map[string]string{"fail": why})
	fmt.Fprintf(os.Stderr, "panic: %v\n\nstack trace:\n%s", value, trace)
	os.Exit(2)
}

func main() {
	nodes := map[int]*node{}
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	defer answerPanic(out)
	for in.More() {
		var c call
		if err := in.Decode(&c); err != nil {
			panic(err)
		}
		var reply any = map[string]any{"version": 1, "name": "minimal-go"}
		if c.Call != "hello" {
			if c.Call == "start" { // also sent after a crash: only log, term and vote survive
				nodes[c.Node] = newNode(&c)
			}
			reply = nodes[c.Node].handleCall(&c)
		}
		if err := out.Encode(reply); err != nil {
			panic(err)
		}
	}
}
