package raftsim

// These tests check how Serve decodes calls and encodes answers.

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"
)

// echo is a test node that writes its initial log again at each step.
type echo struct{ start Call }

func (e *echo) Step(_ *Call, answer *Answer) {
	answer.AppendAt(e.start.Snapshot.Index+1, e.start.Log...)
	answer.SaveCommit = e.start.Commit
}

// serve runs Serve with echo nodes on the JSON calls, and returns its output.
func serve(calls string) (string, error) {
	var out strings.Builder
	open := func(start *Call) Node { return &echo{*start} }
	err := Serve(Library{Name: "echo", Takes: []Name{Read}, Open: open}, strings.NewReader(calls), &out)
	return out.String(), err
}

func TestHelloIsAnsweredWithVersionNameAndAbilities(t *testing.T) {
	got, err := serve(`{"call":"hello","version":1}`)
	if want := `{"version":1,"name":"echo","takes":["read"]}` + "\n"; got != want || err != nil {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestHelloDeclaresNeedsAndTimeoutsInNanoseconds(t *testing.T) {
	var out strings.Builder
	err := Serve(Library{Name: "fixed", Needs: []Name{NoLearners, NoSingleNode}, ElectionMin: time.Second,
		ElectionMax: 2 * time.Second, Heartbeat: time.Millisecond}, strings.NewReader(`{"call":"hello"}`), &out)
	want := `"needs":["no_learners","no_single_node"],` +
		`"election_min":1000000000,"election_max":2000000000,"heartbeat":1000000`
	if !strings.Contains(out.String(), want) || err != nil {
		t.Errorf("got %s, %v", out.String(), err)
	}
}

func TestEachKindOfEntryIsWrittenAsItWasRead(t *testing.T) {
	log := `[[1,null],[1,0],[1,4611686018427387903],[2,"members",[["add_voter",4],["remove",1]]],` +
		`[2,"members",[]],[3,"members"],[3,{"a":1}]]`
	got, err := serve(`{"call":"start","snapshot":[7,1],"log":` + log + `}`)
	if !strings.Contains(got, `"append":{"from":8,"entries":`+log+`}`) || err != nil {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestTheStoredCommitIndexIsAtLeastThatOfTheSnapshot(t *testing.T) {
	for start, want := range map[string]string{
		`{"call":"start","snapshot":[7,1]}`:            `"save_commit":7,`,
		`{"call":"start","snapshot":[7,1],"commit":9}`: `"save_commit":9,`,
	} {
		if got, err := serve(start); !strings.Contains(got, want) || err != nil {
			t.Errorf("%s: got %s, %v", start, got, err)
		}
	}
}

func TestARestartReplacesOnlyItsOwnNode(t *testing.T) {
	got, err := serve(`{"call":"start","node":0,"log":[[1,10]]} {"call":"start","node":1,"log":[[1,11]]}
		{"call":"start","node":0,"log":[[1,12]]} {"call":"time","node":0} {"call":"time","node":1}`)
	lines := strings.Split(got, "\n")
	if err != nil || !strings.Contains(lines[3], "[1,12]") || !strings.Contains(lines[4], "[1,11]") {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestACallBeforeTheStartIsAnError(t *testing.T) {
	if _, err := serve(`{"call":"time","node":3}`); err == nil {
		t.Error("got no error")
	}
}

func TestTheWritesOfOneStepAreJoined(t *testing.T) {
	var answer Answer
	answer.AppendAt(5, Entry{Term: 1}, Entry{Term: 1})
	answer.AppendAt(6, Entry{Term: 2})
	answer.AppendAt(7, Entry{Term: 3})
	if want := (&Write{5, []Entry{{Term: 1}, {Term: 2}, {Term: 3}}}); !reflect.DeepEqual(answer.Append, want) {
		t.Errorf("got %v", answer.Append)
	}
	answer.AppendAt(4)
	if got, _ := json.Marshal(answer.Append); string(got) != `{"from":4,"entries":[]}` {
		t.Errorf("got %s", got)
	}
}
