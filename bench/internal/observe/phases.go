package observe

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

// Names of the fault-free phases. A fault phase is named after its fault.
const (
	PhaseStart   = "start"
	PhasePreload = "preload"
	PhaseWarmup  = "warmup"
	PhaseSteady  = result.PhaseSteady
	PhaseSettle  = "settle"
	PhaseDrain   = "drain"
	// PhaseOpen is a rate of the open loop that follows a closed one.
	PhaseOpen = "open"
	// PhaseUnmeasured is the label of an operation that was due in a measured phase, but outside its windows.
	PhaseUnmeasured = "unmeasured"
)

// span is a phase of a run: [from, to) on the host's clock.
type span struct {
	name     string
	from, to time.Duration
}

// PhaseLog records the phases of a run. Each phase ends where the next one begins.
type PhaseLog struct{ spans []span }

// Begin ends the current phase and starts a new one.
func (p *PhaseLog) Begin(name string, at time.Duration) {
	p.End(at)
	p.spans = append(p.spans, span{name: name, from: at, to: at})
}

// End ends the current phase.
func (p *PhaseLog) End(at time.Duration) {
	if n := len(p.spans); n > 0 {
		p.spans[n-1].to = at
	}
}

// at returns the name of the phase at t. Queries may come in any order.
func (p *PhaseLog) at(t time.Duration) string {
	i, found := slices.BinarySearchFunc(p.spans, t, func(s span, t time.Duration) int { return int(s.from - t) })
	if !found {
		i--
	}
	if i < 0 || len(p.spans) == 0 {
		return PhaseStart
	}
	return p.spans[i].name
}
