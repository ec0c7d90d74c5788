package result

import "github.com/raftmark/raftmark/bench/fault/faultkind"

// The phases of a trial (see R12 in docs/contributing/rules.md). Unless noted otherwise, each phase starts when
// the previous one ends.
const (
	PhaseRestart     = "restart"      // power-loss: from the restart to the first election timeout
	PhaseDetect      = "detect"       // from the fault to an election timeout, detected stall or transfer
	PhaseElect       = "elect"        // until the trial's final leader is elected
	PhaseFirstCommit = "first_commit" // until the new leader commits its no-op
	PhaseClient      = "client"       // until the first acknowledged write
	PhaseRecover     = "recover"      // until response times return to the steady-state level
	PhaseFirstWrite  = "first_write"  // power-loss: from the restart to the first acknowledged write
	PhaseCatchUp     = "catch_up"     // from healing until all nodes have applied the committed entries
)

// PhaseNames returns the names of the phases in display order.
func PhaseNames() []string {
	return []string{
		PhaseRestart, PhaseDetect, PhaseElect, PhaseFirstCommit, PhaseClient, PhaseRecover, PhaseFirstWrite, PhaseCatchUp,
	}
}

// PhasesMs returns the observed phases that apply to the trial's kind, in milliseconds. It omits phases that are
// shorter than the clock error between the hosts; see [Trial.ClockBoundUs].
func (t Trial) PhasesMs() map[string]float64 {
	phases := map[string]float64{}
	for name, us := range t.spans() {
		if us >= t.boundUs(name) {
			phases[name] = float64(us) / 1000
		}
	}
	return phases
}

// TooShort returns the names of the phases that PhasesMs omits because of the clock error, in order.
func (t Trial) TooShort() (names []string) {
	spans := t.spans()
	for _, name := range PhaseNames() {
		if us, ok := spans[name]; ok && max(us, -us) < t.boundUs(name) {
			names = append(names, name)
		}
	}
	return names
}

// boundUs returns the maximum clock error of a phase's duration. Each of its two timestamps adds ClockBoundUs unless
// the load generator recorded it. The error is 0 if one node recorded both.
func (t Trial) boundUs(phase string) int64 {
	switch phase {
	case PhaseDetect, PhaseElect:
		return 2 * t.ClockBoundUs
	case PhaseRestart, PhaseClient:
		return t.ClockBoundUs
	default:
		return 0
	}
}

// spans returns the phase durations in microseconds. A duration is negative if its timestamps are out of order.
func (t Trial) spans() map[string]int64 {
	phases := map[string]int64{}
	span := func(name string, from, to int64) {
		if from >= 0 && to >= 0 {
			phases[name] = to - from
		}
	}

	switch {
	case t.Kind == faultkind.NoOp:
		return phases
	case t.SparedLeader(), faultkind.IsMixed(t.Kind): // no failover
	case t.CommitUs >= 0:
		t.failover(span)
	case t.Kind == faultkind.PowerLoss:
		span(PhaseFirstWrite, t.HealUs, t.FirstWriteUs)
	}

	from := t.FirstAckUs
	if degraded, _ := t.DegradedUntilHealed(); degraded || faultkind.IsMixed(t.Kind) {
		from = t.HealUs
	}
	span(PhaseRecover, from, t.RecoverUs-t.normalUs())
	span(PhaseCatchUp, t.HealUs, t.CaughtUpUs)
	return phases
}

// failover calls span for each phase of a leader change.
func (t Trial) failover(span func(name string, from, to int64)) {
	if t.Kind == faultkind.PowerLoss { // all nodes are down, so there is no detection phase
		span(PhaseRestart, t.HealUs, t.DetectUs)
		span(PhaseFirstWrite, t.HealUs, t.FirstWriteUs)
	} else {
		span(PhaseDetect, t.InjectUs, t.DetectUs)
	}
	span(PhaseElect, t.DetectUs, t.ElectUs)
	span(PhaseFirstCommit, t.ElectUs, t.CommitUs)
	span(PhaseClient, t.CommitUs, t.FirstAckUs)
}
