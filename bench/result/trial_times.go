package result

import (
	"math"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result/outage"
)

// SparedLeader reports whether the trial's fault left the leader in place.
func (t Trial) SparedLeader() bool {
	sameLeader := t.Terms == 0 && t.CommitUs < 0 && t.NewLeader == 0 && t.NoFailoverMs <= 0
	return faultkind.Survived(t.Kind) || (faultkind.TraitsOf(t.Kind).Region && sameLeader)
}

// earlierRelease reports whether the trial was stored by a release that counted every gap as an outage, and measured
// the recovery from the healing if the leader was spared.
func (t Trial) earlierRelease() bool { return t.NormalMs < 0 }

// inFlightMaxUs is how long after a fault the replies that were in flight are assumed to arrive.
const inFlightMaxUs = 100_000

// Interrupted reports whether LastAckUs and FirstAckUs enclose an interruption by the fault, such as a failover.
func (t Trial) Interrupted() bool {
	switch {
	case t.Kind == faultkind.NoOp, t.SparedLeader(), faultkind.IsMixed(t.Kind):
		return false
	case t.CommitUs >= 0 || !t.earlierRelease():
		return true
	default: // the two enclose the longest gap, wherever it was
		leaderChanged := t.Terms > 0 && (t.HealUs < 0 || t.LastAckUs < t.HealUs)
		return leaderChanged || t.LastAckUs < t.InjectUs+inFlightMaxUs
	}
}

// FirstGapMs returns the time from LastAckUs to FirstAckUs, or 0 if one of them was not observed.
func (t Trial) FirstGapMs() float64 {
	if t.LastAckUs < 0 || t.FirstAckUs < 0 {
		return 0
	}
	return float64(t.FirstAckUs-t.LastAckUs) / 1e3
}

// OutageIsFirstGap reports whether LastAckUs and FirstAckUs enclose the outage.
func (t Trial) OutageIsFirstGap() bool {
	const roundingMs = 0.002 // of both timestamps
	return t.FirstGapMs() > 0 && math.Abs(t.OutageMs-t.FirstGapMs()) <= roundingMs
}

// OutageFromUs returns when the outage began, or -1 if that is unknown.
func (t Trial) OutageFromUs() int64 {
	switch {
	case t.OutageIsFirstGap():
		return t.LastAckUs
	case t.OutageEndUs > 0:
		return t.OutageEndUs - int64(math.Round(1e3*t.OutageMs))
	default:
		return -1
	}
}

// RecoveryUs returns the recovery time: for how long the fault degraded the service. It is -1 if the trial has no
// recovery. It is at least the outage, unless the load was too sparse to resolve that.
func (t Trial) RecoveryUs() int64 {
	if t.RecoverUs < 0 {
		return -1
	}

	us := t.RecoverUs - t.CommandUs - t.normalUs()
	if outage.Coarse(t.OutageMs-t.OutageIdleMs, t.OutageMs) {
		return us
	}

	from := t.OutageFromUs()
	if from < 0 { // an earlier release may have ended the recovery before this outage, which followed the failover
		return max(us, int64(1e3*(t.FirstGapMs()+t.OutageMs)))
	}
	return us + max(0, t.CommandUs-from) // the last acknowledgement can precede the fault
}

func (t Trial) normalUs() int64 { return int64(math.Round(1e3 * max(0, t.NormalMs))) }

// DegradedUntilHealed reports whether the leader was spared, but the latency was never normal while the fault lasted.
// The recovery time then depends on the length of the fault. known is false if the trial's release did not check.
func (t Trial) DegradedUntilHealed() (degraded, known bool) {
	return t.SparedLeader() && t.HealUs >= 0 && t.RecoverUs >= t.HealUs && t.NormalMs <= 0, !t.earlierRelease()
}

// OutageMayBeStall reports whether an earlier release stored an outage that this one might count as a stall.
func (t Trial) OutageMayBeStall() bool {
	traits := faultkind.TraitsOf(t.Kind)
	if !t.earlierRelease() || t.Kind == faultkind.NoOp || traits.Ongoing || t.NoFailoverMs > 0 {
		return false
	}

	at := func(us int64) time.Duration { return time.Duration(us) * time.Microsecond }
	served := t.InjectUs
	if t.CommitUs >= 0 {
		served = t.FirstAckUs
	}
	healed := t.HealUs
	if healed < 0 {
		healed = t.EndUs
	}

	quiet := outage.QuietBetween(at(served), at(healed))
	from := quiet.From
	if us := t.OutageFromUs(); us >= 0 {
		from = at(us)
	}
	return quiet.IsStall(from, from+at(int64(1e3*t.OutageMs)))
}
