package main

// This file implements the library's Transport interface on top of raftsim's network.

import (
	"cmp"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"raftsim"
)

// transport replaces raft.NetworkTransport. Each request and each response is one raftsim message.
type transport struct {
	id          uint64
	answer      *raftsim.Answer
	ballot      *raftsim.Ballot // the node's current term and vote
	timeout     time.Duration
	maxInFlight uint64 // limit on unanswered appends per follower
	requests    chan raft.RPC
	heartbeat   func(raft.RPC) // the library's heartbeat handler, which bypasses its main loop
	closed      chan struct{}

	lastRPC   uint64
	pending   map[uint64]*rpc
	preVoting bool // the last request for votes was a pre-vote
}

// rpc is a request that was sent.
type rpc struct {
	number   uint64
	sent     time.Time
	response chan payload
}

var errTimeout = errors.New("no response in time")

func newTransport(start *raftsim.Call, answer *raftsim.Answer, ballot *raftsim.Ballot) *transport {
	return &transport{
		id:          start.ID,
		answer:      answer,
		ballot:      ballot,
		timeout:     start.ElectionMin,
		maxInFlight: cmp.Or(start.MaxInflight, raft.DefaultMaxRPCsInFlight),
		requests:    make(chan raft.RPC),
		closed:      make(chan struct{}),
		lastRPC:     uint64(start.Now), // avoids reusing RPC numbers from before a crash
		pending:     map[uint64]*rpc{},
	}
}

func (t *transport) Consumer() <-chan raft.RPC                               { return t.requests }
func (t *transport) LocalAddr() raft.ServerAddress                           { return address(t.id) }
func (t *transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }
func (t *transport) DecodePeer(peer []byte) raft.ServerAddress               { return raft.ServerAddress(peer) }
func (t *transport) SetHeartbeatHandler(handle func(raft.RPC))               { t.heartbeat = handle }

// ---- the caller ----

func (t *transport) AppendEntries(to raft.ServerID, _ raft.ServerAddress,
	request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	return t.await(t.sendAppend(to, request), response)
}

// sendAppend sends the request without waiting for the response. A request with no entries, previous
// index or commit index is marked as a heartbeat.
func (t *transport) sendAppend(to raft.ServerID, request *raft.AppendEntriesRequest) *rpc {
	message := raftsim.Message{Kind: raftsim.MsgAppend, Term: request.Term,
		Index: simIndex(request.PrevLogEntry), Entries: len(request.Entries)}
	if request.PrevLogEntry == 0 && len(request.Entries) == 0 && request.LeaderCommitIndex == 0 {
		message.Kind = raftsim.MsgHeartbeat
	}
	return t.send(to, message, request)
}

func (t *transport) RequestPreVote(to raft.ServerID, _ raft.ServerAddress,
	request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse) error {
	t.preVoting = true
	message := raftsim.Message{Kind: raftsim.MsgPreVote, Term: request.Term, Index: simIndex(request.LastLogIndex)}
	return t.await(t.send(to, message, request), response)
}

func (t *transport) RequestVote(to raft.ServerID, _ raft.ServerAddress,
	request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	t.preVoting = false
	message := raftsim.Message{Kind: raftsim.MsgVote, Term: request.Term, Index: simIndex(request.LastLogIndex)}
	return t.await(t.send(to, message, request), response)
}

func (t *transport) InstallSnapshot(to raft.ServerID, _ raft.ServerAddress,
	request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, _ io.Reader) error {
	message := raftsim.Message{Kind: raftsim.MsgSnapshot, Term: request.Term, Index: simIndex(request.LastLogIndex)}
	return t.await(t.send(to, message, request), response)
}

func (t *transport) TimeoutNow(to raft.ServerID, _ raft.ServerAddress,
	request *raft.TimeoutNowRequest, response *raft.TimeoutNowResponse) error {
	message := raftsim.Message{Kind: raftsim.MsgTimeoutNow, Term: t.ballot.Term}
	return t.await(t.send(to, message, request), response)
}

// send sends the message with the request as its body, and returns the pending RPC to pass to await.
func (t *transport) send(to raft.ServerID, message raftsim.Message, request any) *rpc {
	t.lastRPC++
	call := &rpc{t.lastRPC, time.Now(), make(chan payload, 1)}
	t.pending[call.number] = call
	message.To, message.Body = nodeID(string(to)), encode(call.number, request)
	t.answer.Send = append(t.answer.Send, message)
	return call
}

// await blocks until the RPC's response arrives, and decodes it into response. It fails after the
// timeout, or when the transport closes.
func (t *transport) await(call *rpc, response any) error {
	defer delete(t.pending, call.number)
	select {
	case body := <-call.response:
		body.decodeInto(response)
		return nil
	case <-time.After(t.timeout):
		return errTimeout
	case <-t.closed:
		return raft.ErrTransportShutdown
	}
}

// ---- the receiver ----

// receive handles a request in a new goroutine, or passes a response to the RPC that waits for it. A
// response that no RPC waits for is dropped.
func (t *transport) receive(call *raftsim.Call) {
	var request any
	switch call.Kind {
	case raftsim.MsgAppend, raftsim.MsgHeartbeat:
		request = &raft.AppendEntriesRequest{}
	case raftsim.MsgPreVote:
		request = &raft.RequestPreVoteRequest{}
	case raftsim.MsgVote:
		request = &raft.RequestVoteRequest{}
	case raftsim.MsgSnapshot:
		request = &raft.InstallSnapshotRequest{}
	case raftsim.MsgTimeoutNow:
		request = &raft.TimeoutNowRequest{}
	}
	number, body := decode(call.Body)
	if request != nil {
		body.decodeInto(request)
		go t.handleRequest(call, number, request)
	} else if waiting := t.pending[number]; waiting != nil {
		delete(t.pending, number)
		waiting.response <- body
	}
}

// handleRequest hands a received request to the library, waits for the response, and sends it back.
func (t *transport) handleRequest(call *raftsim.Call, number uint64, request any) {
	responses := make(chan raft.RPCResponse, 1)
	if !t.deliver(call.Kind, raft.RPC{Command: request, RespChan: responses}) {
		return
	}
	select {
	case response := <-responses:
		check(response.Error)
		message := responseToMessage(call, request, response.Response)
		message.To, message.Body = call.From, encode(number, response.Response)
		t.answer.Send = append(t.answer.Send, message)
	case <-t.closed:
	}
}

// deliver hands a request to the library, and returns false if it is dropped.
func (t *transport) deliver(kind raftsim.Kind, request raft.RPC) bool {
	switch kind {
	case raftsim.MsgHeartbeat:
		t.heartbeat(request)
		return true
	case raftsim.MsgSnapshot:
		// raftsim can restore a snapshot only in the call that delivers it. So drop the snapshot if the
		// library is waiting for its disk; the leader will send it again.
		request.Command.(*raft.InstallSnapshotRequest).Size = int64(len(received))
		request.Reader = strings.NewReader(received)
		select {
		case t.requests <- request:
			return true
		default:
			return false
		}
	}
	select {
	case t.requests <- request:
		return true
	case <-t.closed:
		return false
	}
}

// responseToMessage converts a response of the library to a raftsim message, without To and Body.
func responseToMessage(call *raftsim.Call, request, response any) raftsim.Message {
	switch r := response.(type) {
	case *raft.AppendEntriesResponse:
		if call.Kind == raftsim.MsgHeartbeat {
			return raftsim.Message{Kind: raftsim.MsgHeartbeatReply, Term: r.Term, Reject: !r.Success}
		}
		appended := request.(*raft.AppendEntriesRequest)
		return raftsim.Message{Kind: raftsim.MsgAppendReply, Term: r.Term, Reject: !r.Success,
			Index: simIndex(appended.PrevLogEntry + uint64(len(appended.Entries)))}
	case *raft.RequestPreVoteResponse:
		return raftsim.Message{Kind: raftsim.MsgPreVoteReply, Term: r.Term, Reject: !r.Granted}
	case *raft.RequestVoteResponse:
		return raftsim.Message{Kind: raftsim.MsgVoteReply, Term: r.Term, Reject: !r.Granted}
	case *raft.InstallSnapshotResponse:
		return raftsim.Message{Kind: raftsim.MsgSnapshotReply, Term: r.Term, Reject: !r.Success, Index: call.Index}
	}
	return raftsim.Message{Kind: raftsim.MsgOther, Term: call.Term}
}
