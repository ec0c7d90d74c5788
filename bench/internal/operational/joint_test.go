package operational

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/raft"
)

func TestResultsReadTheNotationOfAConfiguration(t *testing.T) {
	for _, joint := range []bool{false, true} {
		c := raft.Configuration{Members: []raft.Member{{ID: 1, Voter: true, Outgoing: joint}, {ID: 2, Learner: true}}}
		if got := result.IsJoint(c.String()); got != joint {
			t.Errorf("%s: got joint = %t, want %t", c, got, joint)
		}
	}
}
