package raftsim

// These tests check the answer to a panic.

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

// answerOf returns the answer to the panic of body.
func answerOf(body func()) (answer string) {
	defer func() {
		var out strings.Builder
		AnswerPanic(&out, recover())
		answer = out.String()
	}()
	body()
	return ""
}

func TestAPanicInTheRuntimeIsAnsweredWithThePlaceThatCausedIt(t *testing.T) {
	var terms map[int]int
	_, _, line, _ := runtime.Caller(0)
	got := answerOf(func() { terms[1] = 1 })
	want := fmt.Sprintf(`{"fail":"panic: assignment to entry in nil map (fail_test.go:%d)"}`+"\n", line+1)
	if got != want {
		t.Errorf("got %s", got)
	}
}

func TestALongTextLeavesRoomForThePlaceInThe300BytesThatCount(t *testing.T) {
	got := answerOf(func() { panic(strings.Repeat("x", 1000)) })
	if len(got) > 300 || !strings.Contains(got, "x (fail_test.go:") {
		t.Errorf("got %s", got)
	}
}
