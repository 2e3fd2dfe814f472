// Package raftsim runs a Raft library in raftsim: it implements the protocol of docs/own-raft.md,
// so an adapter needs only the code that is specific to its library.
//
//	func main() {
//		raftsim.Main(raftsim.Library{Name: "mine", Open: open})
//	}
//
// An adapter's go.mod names this folder:
//
//	require raftsim v0.0.0
//	replace raftsim => ../go
package raftsim

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"
)

const protocolVersion = 1

// Library describes a Raft library to raftsim.
type Library struct {
	Name string `json:"name"`
	// Takes lists the optional calls and the settings that the library supports. raftsim refuses
	// a scenario that needs anything else.
	Takes []Name `json:"takes,omitempty"`
	// Needs lists what the library requires of the simulation.
	Needs []Name `json:"needs,omitempty"`
	// Set all three timeouts if they are fixed in the library's code. They replace the scenario's
	// timers, and `raftsim test` scales its suite to them.
	ElectionMin time.Duration `json:"election_min,omitempty"`
	ElectionMax time.Duration `json:"election_max,omitempty"`
	Heartbeat   time.Duration `json:"heartbeat,omitempty"`
	// RoundTripMax is the longest that a reply may take, including the receiver's disk sync, before the
	// library gives up on the request. `raftsim test library` keeps within it. 0 means no limit.
	RoundTripMax time.Duration `json:"round_trip_max,omitempty"`
	// OneNode gives each node a process of its own, which a crash kills.
	OneNode bool `json:"one_node,omitempty"`
	// Open creates a node from a Start call, at first and after each crash. The node's first Step gets
	// the same call.
	Open func(start *Call) Node `json:"-"`
}

// Node is one node of a cluster. It must change only while Step runs, and take time and randomness
// from the call alone.
type Node interface {
	// Step processes the call and fills in the answer, which starts out zeroed.
	Step(call *Call, answer *Answer)
}

// Main serves raftsim on standard input and output, and exits when the input ends. If Open or Step
// panics, it gives raftsim the panic's text and place, and exits.
func Main(library Library) {
	defer exitAfterPanic()
	if err := Serve(library, os.Stdin, os.Stdout); err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", library.Name, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// Serve answers each call from in with one line to out, until in ends.
func Serve(library Library, in io.Reader, out io.Writer) error {
	calls, answers := json.NewDecoder(bufio.NewReader(in)), json.NewEncoder(out)
	nodes := map[uint64]Node{}
	for {
		var call Call
		if err := calls.Decode(&call); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("cannot read a call: %w", err)
		}
		answer, err := library.handleCall(nodes, &call)
		if err != nil {
			return err
		}
		if err := answers.Encode(answer); err != nil {
			return fmt.Errorf("cannot answer %q: %w", call.Name, err)
		}
	}
}

// handleCall returns the answer to one call from raftsim. It answers hello with the description of
// the library. Any other call goes to its node, which a Start call first creates.
func (l *Library) handleCall(nodes map[uint64]Node, call *Call) (any, error) {
	switch call.Name {
	case hello:
		return struct {
			Version int `json:"version"`
			*Library
		}{protocolVersion, l}, nil
	case Start:
		call.Commit = max(call.Commit, call.Snapshot.Index)
		nodes[call.Node] = l.Open(call)
	}
	node, started := nodes[call.Node]
	if !started {
		return nil, fmt.Errorf("got %q for node %d, which has not started", call.Name, call.Node)
	}
	var answer Answer
	node.Step(call, &answer)
	return &answer, nil
}
