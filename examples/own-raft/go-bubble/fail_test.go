package bubble

// This test checks the answer to a panic, in a copy of the test program that the panic may end.

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"raftsim"
)

func TestAPanicInAnyGoroutineIsAnsweredWithFail(t *testing.T) {
	if os.Getenv("BUBBLE_PANICS") != "" {
		Main(raftsim.Library{}, func(*raftsim.Call, *raftsim.Answer) Node {
			go func() { panic("two leaders") }()
			return &toy{}
		})
	}
	// With one processor, the overlay lets a system call block all other goroutines.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	program := exec.Command(os.Args[0], "-test.run="+t.Name())
	program.Env = append(os.Environ(), "BUBBLE_PANICS=1")
	program.Stdin = strings.NewReader(`{"call":"start"}`)
	got, err := program.Output()
	if err == nil || !strings.HasPrefix(string(got), `{"fail":"panic: two leaders (fail_test.go:`) {
		t.Errorf("got %s, %v", got, err)
	}
}
