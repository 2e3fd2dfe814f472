package raftsim

// This file turns a panic into the answer "fail", so that raftsim can tell one panic from another.

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path"
	"runtime/debug"
	"strings"
)

// AnswerPanic answers the current call with the panic's text and place. Call it on the goroutine that
// is panicking, and then let the program end. Main does this for the goroutine that calls Step.
func AnswerPanic(out io.Writer, value any) {
	why := fmt.Sprintf("panic: %.240s (%s)", fmt.Sprint(value), placeOf(framesOfPanic()))
	// If this write fails, raftsim reports that the program ended without an answer.
	_ = json.NewEncoder(out).Encode(map[string]string{"fail": why})
}

// exitAfterPanic, when deferred, answers a panic, and then ends the program as Go would have. A second
// panic would lengthen the report, of whose last lines raftsim keeps a fixed number.
func exitAfterPanic() {
	value := recover()
	if value == nil {
		return
	}
	AnswerPanic(os.Stdout, value)
	fmt.Fprintf(os.Stderr, "panic: %v\n", value)
	if strings.HasSuffix(fmt.Sprint(value), "nil pointer dereference") {
		fmt.Fprintln(os.Stderr, "[signal SIGSEGV: segmentation violation]")
	}
	fmt.Fprintf(os.Stderr, "\nstack trace:\n%s", framesOfPanic())
	os.Exit(2)
}

// framesOfPanic returns this goroutine's stack trace, from the function that panicked on. Each frame
// has two lines: the function, and its place after a tab.
func framesOfPanic() string {
	_, frames, _ := strings.Cut(string(debug.Stack()), "\npanic(")
	lines := strings.SplitN(frames, "\n", 3)
	return lines[len(lines)-1]
}

// placeOf returns the first place outside Go's runtime, such as "log.go:12".
func placeOf(frames string) string {
	for _, line := range strings.Split(frames, "\n") {
		if strings.HasPrefix(line, "\t") && !strings.Contains(line, "runtime/") {
			place, _, _ := strings.Cut(path.Base(line[1:]), " +0x")
			return place
		}
	}
	return "unknown place"
}
