package study

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/stacks"
)

func TestNodesAndPayloadApplyToEveryCell(t *testing.T) {
	p := Quick().Plan()
	p.Nodes = 5
	p.Payload = 4 << 10

	for _, plan := range []Plan{p, p.WithBudget(time.Hour)} {
		for _, c := range plan.Cells {
			s, err := plan.scenario(c)
			if err != nil || s.Nodes != 5 || s.Load.Payload != 4<<10 || float64(s.Load.Rate) != c.Load.PerS {
				t.Errorf("%s: got %d nodes, %v at %v and error %v, want 5 nodes and 4KiB at the load's rate", c.Name(),
					s.Nodes, s.Load.Payload, s.Load.Rate, err)
			}
		}
	}
}

func TestSmallerPayloadNeedsLongerWarmupUnderLoss(t *testing.T) {
	c := Cell{RoundTrip: 10 * time.Millisecond, Loss: .01, Load: stacks.Heavy(), Stacks: stacks.All()}
	small := Plan{Payload: 128}.warmup(c)
	usual := Plan{}.warmup(c)
	large := Plan{Payload: 16 << 10}.warmup(c)

	if small <= usual || usual <= large {
		t.Errorf("got %v for 128 B, %v by default and %v for 16 KiB, want them to fall", small, usual, large)
	}
}
