// Package bubble runs a Raft library that has goroutines and timers in simulated time.
//
// Each start of a node gets a testing/synctest bubble: a group of goroutines with its own fake
// clock. The clock stands still between calls from raftsim. A call advances the clock, lets the
// goroutines run until all are blocked, and asks raftsim to wake the node at its next timer.
//
// Only one goroutine runs at a time, until it blocks, so an adapter needs no locks. Build the
// program with the overlay that the script `overlay` writes.
package bubble

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing/synctest"
	"time"

	"raftsim"
)

// Node is the interface that an adapter implements. Its methods run in the node's bubble and must
// not block, so start a goroutine for any library call that may block.
type Node interface {
	// Handle starts processing a call. All timers that were due have already fired.
	Handle(call *raftsim.Call)
	// Report fills in the node's state, once all goroutines are blocked.
	Report()
	// Close ends the goroutines of a node that has crashed, to free their memory.
	Close()
}

// Open creates a node. It runs in the node's synctest bubble, a group of goroutines with a fake clock.
// The parameter answer collects the node's output for raftsim, and the node's goroutines may keep it
// and write to it at any time. It is sent and zeroed at the end of each call from raftsim.
type Open func(start *raftsim.Call, answer *raftsim.Answer) Node

// Main serves raftsim as raftsim.Main does, but runs each node in its own synctest bubble. Nodes are
// created with open; library.Open is ignored. A panic in any goroutine is answered with "fail".
func Main(library raftsim.Library, open Open) {
	onFatalPanic(func(value any) { raftsim.AnswerPanic(os.Stdout, value) })
	raftsim.Main(wrapInBubbles(library, open))
}

// wrapInBubbles returns a copy of the library that opens each node in a new synctest bubble. It also
// limits the whole process to one running goroutine, and turns off automatic garbage collection.
func wrapInBubbles(library raftsim.Library, open Open) raftsim.Library {
	runtime.GOMAXPROCS(1)
	garbage := newCollector()
	running := map[uint64]*bubble{}
	library.Open = func(start *raftsim.Call) raftsim.Node {
		if crashed := running[start.Node]; crashed != nil {
			close(crashed.calls)
			<-crashed.done
		}
		// The channels are made outside the bubble, so waiting for them does not move its clock.
		b := &bubble{calls: make(chan *raftsim.Call), done: make(chan struct{}), garbage: garbage}
		running[start.Node] = b
		go func() {
			run(func() { b.runCallLoop(open) })
			close(b.done)
		}()
		return b
	}
	return library
}

// bubble passes raftsim's calls to a node that runs in a synctest bubble.
type bubble struct {
	calls   chan *raftsim.Call
	done    chan struct{} // signals the end of each call; closed when the bubble ends
	answer  raftsim.Answer
	garbage *collector
}

// Step hands the call to the node's goroutine and waits for its answer. It then collects garbage if
// that is due.
func (b *bubble) Step(call *raftsim.Call, answer *raftsim.Answer) {
	b.calls <- call
	<-b.done
	*answer, b.answer = b.answer, raftsim.Answer{}
	b.garbage.collectIfDue()
}

// runCallLoop runs inside the synctest bubble. It opens the node at the first call from raftsim,
// passes later calls to the node, and closes the node when b.calls is closed.
func (b *bubble) runCallLoop(open Open) {
	var node Node
	var now time.Duration
	for call := range b.calls {
		if node == nil {
			advance(0, call.Random)
			node = open(call, &b.answer)
		} else {
			// Ignore a backward clock jump, because Go's timers use the monotonic clock.
			advance(int64(max(call.Now-now, 0)), call.Random)
			synctest.Wait()
			node.Handle(call)
		}
		now = call.Now
		synctest.Wait()
		node.Report()
		if wait, ok := nextTimer(); ok {
			b.answer.Wake = now + time.Duration(wait)
		}
		b.done <- struct{}{}
	}
	node.Close()
	synctest.Wait()
}

// collector runs the garbage collector only between calls from raftsim, because automatic collection
// would preempt goroutines.
type collector struct {
	calls int
	limit uint64 // bytes of heap at which to collect next
}

const (
	callsPerHeapCheck = 64
	heapSlack         = 8 << 20
)

// newCollector also turns off Go's automatic garbage collection for the whole process.
func newCollector() *collector {
	debug.SetGCPercent(-1)
	return &collector{limit: heapSlack}
}

func (c *collector) collectIfDue() {
	if c.calls++; c.calls%callsPerHeapCheck == 0 && heapSize() > c.limit {
		runtime.GC()
		c.limit = 2*heapSize() + heapSlack
	}
}

func heapSize() uint64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
