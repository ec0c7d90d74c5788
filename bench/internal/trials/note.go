package trials

import (
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/internal/observe"
)

// faultLine formats a finished trial for the progress output. Its outage is preliminary: the published value is
// computed from the full trace after the run.
func faultLine(t *trialRecord, recent *observe.Recent) string {
	line := "injected"
	if t.node != 0 && !t.traits().Region { // the arm names the region
		line = fmt.Sprintf("node %d", t.node)
	}

	if gap, idle, ok := recent.Outage(t.command, t.end); ok {
		bound := ""
		switch {
		case gap.Coarse(idle) && (!gap.Open || t.servedBefore(gap)):
			bound = "≤ "
		case gap.Open:
			bound = "≥ "
		}

		name := "outage"
		if t.quietAfter(t.inject).IsStall(gap.From, gap.To) {
			name = "longest gap" // only the assessment can tell a stall from an outage
		}
		line += fmt.Sprintf(", %s %s%v", name, bound, (gap.To - gap.From).Round(time.Millisecond))
	}

	if t.recover == observe.Never {
		line += ", not recovered"
	}
	return line
}
