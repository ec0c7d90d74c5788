package trials

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

// longTrial returns a trial whose fault lasts from 1 s to 5 s. It ends at 6 s.
func longTrial(kind string) trialRecord {
	trial := trialWithFault(kind)
	trial.sparedLeader = kind == faultkind.RegionLoss
	trial.heal = 5000 * ms
	trial.caughtUp = 5300 * ms
	trial.recover = 5500 * ms
	trial.end = 6000 * ms
	return trial
}

// pause is a period in which the cluster answers nothing. The gap that it causes is 0.5 ms longer.
type pause struct{ from, length time.Duration }

func (p pause) to() time.Duration { return p.from + p.length }

// election returns the events of an election that ends the pause.
func (p pause) election(term raft.Term) (events []observe.Event) {
	for i, kind := range []replica.EventKind{replica.EventCampaign, replica.EventLeader, replica.EventTermCommitted} {
		at := p.from + p.length*time.Duration(i+1)/4
		events = append(events, observe.Event{At: at, Node: 1, Event: replica.Event{Kind: kind, Term: term}})
	}
	return events
}

func assessPauses(trial trialRecord, events []observe.Event, pauses ...pause) (result.Trial, anomalies) {
	entries := benchtest.Ops(0, 7000*ms, func(e *loadgen.Entry) {
		for _, p := range pauses {
			if e.Intended >= p.from && e.Intended < p.to() {
				e.Done = p.to()
			}
		}
	})
	return assess(observe.New(entries, events, steadyBaseline), trial, observe.Clock{})
}

func (a anomalies) has(code result.FindingCode) bool {
	return slices.ContainsFunc(a, func(f result.Finding) bool { return f.Code == code })
}

func TestSparedLeaderIsNotInterrupted(t *testing.T) {
	for _, kind := range []string{faultkind.RegionLoss, faultkind.FollowerKill, faultkind.PartialPartition} {
		row, odd := assessPauses(longTrial(kind), nil, pause{4000 * ms, 80 * ms})
		if row.OutageMs != 1 || row.StallMs != 80.5 || len(odd) != 1 || !odd.has(finding.TrialStalled) {
			t.Errorf("%s: got %+v and %q, want an outage of 1 ms and a stall of 80.5 ms", kind, row, odd.text())
		}
		if row.FirstAckUs > 1_002_000 || row.RecoveryUs() > 3000 || row.Interrupted() {
			t.Errorf("%s: got %+v, want the first acknowledgement and the recovery at the fault", kind, row)
		}
	}
}

func TestLaterGapCountsIfTheFaultCanHaveCausedIt(t *testing.T) {
	failover := pause{1000 * ms, 40 * ms}
	late := pause{4000 * ms, 80 * ms}
	kill := longTrial(faultkind.LeaderKill)
	region := longTrial(faultkind.RegionLoss)
	silent := func(trial trialRecord, seen int) trialRecord {
		trial.silent = true
		trial.seen = seen
		return trial
	}

	for name, c := range map[string]struct {
		trial         trialRecord
		events        []observe.Event
		pauses        []pause
		outage, stall float64
	}{
		"delayed reaction":  {region, nil, []pause{{2400 * ms, 80 * ms}}, 80.5, 0},
		"delayed election":  {region, late.election(4), []pause{late}, 80.5, 0},
		"healing":           {region, nil, []pause{{5200 * ms, 80 * ms}}, 80.5, 0},
		"until the healing": {region, nil, []pause{{4950 * ms, 80 * ms}}, 80.5, 0},
		"long gap":          {region, nil, []pause{{3000 * ms, 1000 * ms}}, 1000.5, 0},
		"ongoing fault":     {longTrial(faultkind.FollowerSlow), nil, []pause{late}, 80.5, 0},
		"control":           {longTrial(faultkind.NoOp), nil, []pause{late}, 80.5, 0},
		"healing and stall": {region, nil, []pause{late, {5200 * ms, 30 * ms}}, 30.5, 80.5},
		"one election":      {kill, failover.election(4), []pause{failover, late}, 40.5, 80.5},
		"second election":   {kill, append(failover.election(4), late.election(5)...), []pause{failover, late}, 80.5, 0},

		"no events, same leader":     {silent(region, 0), nil, []pause{late}, 1, 80.5},
		"no events, new leader":      {silent(region, 1), nil, []pause{late}, 80.5, 0},
		"no events, one election":    {silent(kill, 1), nil, []pause{failover, late}, 40.5, 80.5},
		"no events, second election": {silent(kill, 2), nil, []pause{failover, late}, 80.5, 0},
	} {
		row, odd := assessPauses(c.trial, c.events, c.pauses...)
		if row.OutageMs != c.outage || row.StallMs != c.stall || odd.has(finding.TrialStalled) != (c.stall > 0) {
			t.Errorf("%s: got an outage of %v ms, a stall of %v ms and %q, want %v and %v", name, row.OutageMs,
				row.StallMs, odd.text(), c.outage, c.stall)
		}
	}
}

func TestRecoveryTimeOmitsNormalServiceBeforeALaterOutage(t *testing.T) {
	failover := pause{1000 * ms, 12 * ms}
	row, _ := assessPauses(longTrial(faultkind.LeaderKill), failover.election(4), failover, pause{5100 * ms, 57 * ms})
	if row.OutageMs != 57.5 || row.FirstGapMs() != 12.5 || row.OutageFromUs() != 5_099_500 || row.RecoveryUs() != 70_500 {
		t.Errorf("got %+v and a recovery time of %d µs, want 13 ms for the failover and 57.5 ms for the outage", row,
			row.RecoveryUs())
	}
}

// The trials have a random kind of fault, and random pauses at the fault and after it.
func TestTimesOfATrialAgree(t *testing.T) {
	kinds := slices.DeleteFunc(faultkind.Names(), func(kind string) bool {
		return kind == faultkind.NoOp || kind == faultkind.PowerLoss // its phases begin with the restart
	})

	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		upTo := func(limit int) time.Duration { return time.Duration(random.IntN(limit)+4) * ms }
		trial := longTrial(kinds[int(seed)%len(kinds)])
		trial.sparedLeader = random.IntN(2) == 0
		trial.silent = random.IntN(4) == 0

		var pauses []pause
		var events []observe.Event
		if trial.traits().Election == faultkind.ElectionSure {
			pauses = []pause{{trial.inject, upTo(300)}}
			events = pauses[0].election(4)
			trial.seen = 1
		}
		if trial.silent {
			events = nil
		}
		for from := 1400 * ms; from < 5000*ms; from += 1400 * ms {
			pauses = append(pauses, pause{from + upTo(1200), upTo(150)})
		}

		row, _ := assessPauses(trial, events, pauses...)
		longest := 0.0
		for _, p := range pauses {
			longest = max(longest, observe.Milliseconds(p.length+ms/2))
		}

		if shown := max(row.OutageMs, row.StallMs); shown != longest {
			t.Errorf("seed %d: got %+v, want the longest gap of %v ms as the outage or the stall", seed, row, longest)
		}
		if float64(row.RecoveryUs()) < 1e3*row.OutageMs || row.RecoverUs < row.OutageEndUs {
			t.Errorf("seed %d: got a recovery time of %d µs in %+v, want it to cover the outage", seed, row.RecoveryUs(), row)
		}
		if row.OutageMs < row.FirstGapMs() || row.FirstAckUs > 1_310_000 {
			t.Errorf("seed %d: got %+v, want the first gap at the fault, and no longer than the outage", seed, row)
		}

		phases := row.PhasesMs()
		sum := float64(row.InjectUs-row.LastAckUs)/1e3 + phases[result.PhaseDetect] + phases[result.PhaseElect] +
			phases[result.PhaseFirstCommit] + phases[result.PhaseClient]
		if len(events) > 0 && math.Abs(sum-row.FirstGapMs()) > 1e-6 {
			t.Errorf("seed %d: got phases of %v ms in %+v, want %v", seed, sum, row, row.FirstGapMs())
		}
		if row.OutageIsFirstGap() != (row.OutageEndUs == row.FirstAckUs) {
			t.Errorf("seed %d: got %+v, want the outage to be the first gap exactly if they end together", seed, row)
		}
	}
}
