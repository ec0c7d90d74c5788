package sut

import (
	"testing"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/clock"
)

func TestCPUWaitCountsOnlyInALabWithDistances(t *testing.T) {
	for _, c := range []struct {
		lab  *lab
		rtt  string
		want bool
	}{{&lab{}, "10ms", true}, {&lab{}, "1ms", false}, {nil, "10ms", false}} {
		s := scenario.Default()
		if err := s.Set("rtt", c.rtt); err != nil {
			t.Fatal(err)
		}
		if got := New(&processes{lab: c.lab}, s, clock.New()).CPUWaitMeter() != nil; got != c.want {
			t.Errorf("%+v: got a meter: %v", c, got)
		}
	}
}
