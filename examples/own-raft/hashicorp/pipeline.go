package main

// This file implements the library's AppendPipeline interface.

import (
	"time"

	"github.com/hashicorp/raft"
)

// pipeline sends appends to one follower without waiting for each response. Like the pipeline of
// raft.NetworkTransport, it returns the responses in order and blocks when too many are
// outstanding.
type pipeline struct {
	transport *transport
	to        raft.ServerID
	inFlight  chan *appendFuture
	done      chan raft.AppendFuture
	closed    chan struct{}
}

func (t *transport) AppendEntriesPipeline(to raft.ServerID, _ raft.ServerAddress) (raft.AppendPipeline, error) {
	if t.maxInFlight < 2 {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	// Two appends are in flight outside the queue: the one being sent and the one being awaited.
	queued := t.maxInFlight - 2
	p := &pipeline{t, to, make(chan *appendFuture, queued), make(chan raft.AppendFuture, queued), make(chan struct{})}
	go p.awaitResponses()
	return p, nil
}

func (p *pipeline) AppendEntries(request *raft.AppendEntriesRequest,
	response *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	future := &appendFuture{rpc: p.transport.sendAppend(p.to, request), request: request,
		response: response, done: make(chan struct{})}
	select {
	case p.inFlight <- future:
		return future, nil
	case <-p.closed:
	case <-p.transport.closed:
	}
	return nil, raft.ErrPipelineShutdown
}

func (p *pipeline) awaitResponses() {
	for {
		select {
		case future := <-p.inFlight:
			future.err = p.transport.await(future.rpc, future.response)
			close(future.done)
			select {
			case p.done <- future:
			case <-p.closed:
				return
			}
		case <-p.closed:
			return
		}
	}
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.done }

func (p *pipeline) Close() error {
	close(p.closed)
	return nil
}

type appendFuture struct {
	rpc      *rpc
	request  *raft.AppendEntriesRequest
	response *raft.AppendEntriesResponse
	err      error
	done     chan struct{}
}

func (f *appendFuture) Start() time.Time                      { return f.rpc.sent }
func (f *appendFuture) Request() *raft.AppendEntriesRequest   { return f.request }
func (f *appendFuture) Response() *raft.AppendEntriesResponse { return f.response }

func (f *appendFuture) Error() error {
	<-f.done
	return f.err
}
