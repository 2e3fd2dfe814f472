package bubble

// These tests check that a node's goroutines, timers and random numbers follow simulated time and
// the seed. Each node runs in a testing/synctest bubble: a group of goroutines with a fake clock.

import (
	"math/rand"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"raftsim"
)

// toy is a test node that ignores all calls. Closing the node closes its channel.
type toy struct{ closed chan struct{} }

func (*toy) Handle(*raftsim.Call) {}
func (*toy) Report()              {}
func (t *toy) Close()             { close(t.closed) }

// toyLibrary returns a library whose nodes each run body in a goroutine.
func toyLibrary(body func(closed chan struct{})) raftsim.Library {
	return wrapInBubbles(raftsim.Library{}, func(*raftsim.Call, *raftsim.Answer) Node {
		node := &toy{make(chan struct{})}
		go body(node.closed)
		return node
	})
}

// startNode returns a new node and the time at which it asks to be woken.
func startNode(library raftsim.Library, now time.Duration, seed uint64) (raftsim.Node, time.Duration) {
	node := library.Open(&raftsim.Call{})
	return node, stepAndGetWake(node, now, seed)
}

// stepAndGetWake calls the node at the time now, and returns the time at which it asks to be woken.
func stepAndGetWake(node raftsim.Node, now time.Duration, seed uint64) time.Duration {
	var answer raftsim.Answer
	node.Step(&raftsim.Call{Now: now, Random: seed}, &answer)
	return answer.Wake
}

func TestANodeIsWokenAtItsFirstTimerThatIsStillAwaited(t *testing.T) {
	_, wake := startNode(toyLibrary(func(chan struct{}) {
		ready := make(chan bool)
		go func() { ready <- true }()
		select {
		case <-time.After(time.Second):
		case <-ready:
		}
		time.Sleep(3 * time.Second)
	}), time.Hour, 1)
	if wake != time.Hour+3*time.Second {
		t.Errorf("got %v", wake)
	}
}

func TestTheClockJumpsOverAPauseAndNeverGoesBack(t *testing.T) {
	var seen []time.Duration
	node, _ := startNode(toyLibrary(func(chan struct{}) {
		for begin := time.Now(); ; seen = append(seen, time.Since(begin)) {
			time.Sleep(time.Second)
		}
	}), 0, 1)
	stepAndGetWake(node, 10*time.Second, 1)
	stepAndGetWake(node, stepAndGetWake(node, 5*time.Second, 1), 1)
	if !slices.Equal(seen, []time.Duration{10 * time.Second, 11 * time.Second}) {
		t.Errorf("got %v", seen)
	}
}

func TestSelectsTimersMapsAndRandomNumbersFollowTheSeed(t *testing.T) {
	sources := map[string]func(note func(int)){
		"math/rand": func(note func(int)) { note(rand.Int()) },
		"select": func(note func(int)) {
			ready := make(chan bool)
			close(ready)
			for range 32 {
				select {
				case <-ready:
					note(0)
				case <-ready:
					note(1)
				}
			}
		},
		"timers": func(note func(int)) {
			for i := range 32 {
				time.AfterFunc(time.Second, func() { note(i) })
			}
		},
		"map": func(note func(int)) {
			keys := map[int]bool{}
			for i := range 100 {
				keys[i] = true
			}
			for key := range keys {
				note(key)
			}
		},
	}
	for name, source := range sources {
		order := func(seed uint64) (seen []int) {
			node, _ := startNode(toyLibrary(func(chan struct{}) { source(func(i int) { seen = append(seen, i) }) }), 0, seed)
			stepAndGetWake(node, time.Second, seed)
			return seen
		}
		if !slices.Equal(order(1), order(1)) || slices.Equal(order(1), order(2)) {
			t.Errorf("%s: seed 1 gave %v and %v, seed 2 gave %v", name, order(1), order(1), order(2))
		}
	}
}

func TestACallEndsWhileAGoroutineWaitsForAMutex(t *testing.T) {
	var mutex sync.Mutex
	locked := false
	node, wake := startNode(toyLibrary(func(chan struct{}) {
		mutex.Lock()
		time.AfterFunc(time.Second, mutex.Unlock)
		mutex.Lock()
		locked = true
	}), 0, 1)
	if stepAndGetWake(node, wake, 1); !locked {
		t.Error("the goroutine never got the mutex")
	}
}

func TestARestartEndsTheGoroutinesOfTheCrashedNode(t *testing.T) {
	library := toyLibrary(func(closed chan struct{}) { <-closed })
	startNode(library, 0, 1)
	before := runtime.NumGoroutine()
	for range 10 {
		startNode(library, 0, 1)
	}
	if after := runtime.NumGoroutine(); after > before {
		t.Errorf("%d goroutines became %d", before, after)
	}
}
