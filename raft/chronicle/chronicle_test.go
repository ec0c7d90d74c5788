package chronicle_test

import (
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/chronicle"
	"github.com/raftmark/raftmark/raft/rafttest"
	"github.com/raftmark/raftmark/sim"
)

const script = `# Server 1 of 3 becomes leader. One message is dropped, and server 3 crashes.
cluster
----

do quiet
timeout 1
settle
propose 1 x
drop AppendEntries 1>2
settle
crash 3
----
RunScript ignores
this expected output

check-invariants
----
all hold
`

func TestScriptIsRecorded(t *testing.T) {
	s := rafttest.Script{Chronicle: &chronicle.Recorder{}}
	if err := rafttest.RunScript(&s, strings.NewReader(script)); err != nil {
		t.Fatal(err)
	}

	r := s.Chronicle.Record()
	countByFate := map[chronicle.Fate]int{}
	for _, m := range r.Messages {
		countByFate[m.Fate]++
		if m.Fate == chronicle.Received && m.Ended <= m.Sent {
			t.Errorf("%v from node %d to node %d: got arrival time %d, want it after the send time %d", m.Kind, m.From, m.To,
				m.Ended, m.Sent)
		}
	}

	if countByFate[chronicle.Lost] != 1 || countByFate[chronicle.Received] < 10 {
		t.Errorf("got message counts %v, want 1 lost message and at least 10 received messages", countByFate)
	}
	sawElection := false
	sawCrash := false
	previousTime := time.Duration(0)
	for _, step := range r.Steps {
		sawElection = sawElection || (step.Kind == chronicle.StepRole && step.Role == raft.Leader && step.Node == 1)
		sawCrash = sawCrash || (step.Kind == chronicle.StepDown && step.Node == 3)
		if step.At < previousTime {
			t.Errorf("the step time decreased from %d to %d", previousTime, step.At)
		}
		previousTime = step.At
	}

	if !sawElection || !sawCrash {
		t.Errorf("election of node 1 recorded: %v, crash of node 3 recorded: %v; want both recorded", sawElection, sawCrash)
	}
	commandRows := 0
	for _, row := range r.Rows {
		if row.Command {
			commandRows++
		}
	}
	if commandRows != 6 || len(r.Rows) <= commandRows {
		t.Errorf("got %d command rows and %d rows in total, want 6 command rows and additional rows for delivered messages",
			commandRows, len(r.Rows))
	}
}

func TestMalformedScriptIsRejected(t *testing.T) {
	for _, text := range []string{"", "# nothing\n", "cluster\n", "----\n", "dance\n----\n"} {
		if err := rafttest.RunScript(&rafttest.Script{}, strings.NewReader(text)); err == nil {
			t.Errorf("RunScript(%q) succeeded, want an error", text)
		}
	}
}

// TestRecordingDoesNotAffectRun checks that a simulation has the same hash with and without a recorder.
func TestRecordingDoesNotAffectRun(t *testing.T) {
	o := sim.Options{Seed: 7, Duration: 2 * time.Second}
	unrecordedRun, err := sim.Run(o)
	if err != nil {
		t.Fatal(err)
	}

	o.Chronicle = &chronicle.Recorder{}
	recordedRun, err := sim.Run(o)
	if err != nil {
		t.Fatal(err)
	}
	if unrecordedRun.Hash != recordedRun.Hash {
		t.Errorf("hash: got %#x with a recorder, want %#x", recordedRun.Hash, unrecordedRun.Hash)
	}

	r := o.Chronicle.Record()
	receivedCount := int64(0)
	for _, m := range r.Messages {
		if m.Fate == chronicle.Received {
			receivedCount++
		}
	}
	if receivedCount == 0 || receivedCount > int64(len(r.Messages)) || r.End == 0 || len(r.Steps) == 0 {
		t.Errorf("got %d received messages, %d messages in total, %d steps and end time %v; want a nonempty recording",
			receivedCount, len(r.Messages), len(r.Steps), r.End)
	}
}
