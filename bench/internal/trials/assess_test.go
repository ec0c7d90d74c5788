package trials

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

const ms = time.Millisecond

// steadyBaseline is the steady-state baseline of the operations in these tests.
var steadyBaseline = observe.Baseline{P50: ms / 2, P99: ms / 2, PerS: 1000}

// leaderKillTrial returns the default trial of these tests. The leader is killed at 1 s, service is restored at 1.4 s,
// and the trial ends at 3 s.
func leaderKillTrial() trialRecord {
	return trialRecord{
		kind:     "leader-kill",
		number:   1,
		node:     2,
		term:     3,
		injected: true,
		wait:     17 * ms,
		from:     500 * ms,
		command:  999 * ms,
		inject:   1000 * ms,
		heal:     2000 * ms,
		caughtUp: 2300 * ms,
		recover:  2300 * ms,
		end:      3000 * ms,
	}
}

// delayDuringOutage delays the reply to every operation that is due during the outage (1 s to 1.4 s) until the outage
// ends.
func delayDuringOutage(e *loadgen.Entry) {
	if e.Intended >= 1000*ms && e.Intended < 1400*ms {
		e.Done = 1400 * ms
	}
}

// failoverEvents returns the node events of the default trial: node 2 leads term 3, and node 1 takes over in term 6
// after three election rounds.
func failoverEvents() []observe.Event {
	event := func(at time.Duration, node uint64, kind replica.EventKind, term raft.Term) observe.Event {
		return observe.Event{At: at, Node: node, Event: replica.Event{Kind: kind, Term: term}}
	}
	return []observe.Event{
		event(100*ms, 2, replica.EventLeader, 3),
		event(110*ms, 2, replica.EventTermCommitted, 3),
		event(1250*ms, 1, replica.EventPreCampaign, 4),
		event(1255*ms, 1, replica.EventCampaign, 4),
		event(1300*ms, 3, replica.EventCampaign, 5),
		event(1310*ms, 3, replica.EventLeader, 5), // deposed before it commits
		event(1350*ms, 1, replica.EventCampaign, 6),
		event(1380*ms, 1, replica.EventLeader, 6),
		event(1390*ms, 1, replica.EventTermCommitted, 6),
		event(2500*ms, 2, replica.EventPreCampaign, 7),
	}
}

func TestAssessComputesPhasesOfKnownFailover(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, delayDuringOutage)
	o := observe.New(entries, failoverEvents(), steadyBaseline)
	row, findings := assess(o, leaderKillTrial(), observe.Clock{Name: "transport=tcp"})
	want := result.Trial{
		Arm:          "transport=tcp",
		Kind:         "leader-kill",
		Trial:        1,
		Node:         2,
		PhaseUs:      17_000,
		CommandUs:    999_000,
		InjectUs:     1_000_000,
		UnixUs:       1_000_000,
		LastAckUs:    999_500,
		DetectUs:     1_250_000,
		ElectUs:      1_380_000,
		CommitUs:     1_390_000,
		FirstAckUs:   1_400_000,
		RecoverUs:    1_400_000,
		HealUs:       2_000_000,
		CaughtUpUs:   2_300_000,
		EndUs:        3_000_000,
		FirstWriteUs: 1_400_000,
		Rounds:       3,
		Terms:        3,
		OutageMs:     400.5,
		LeaderlessMs: 390,
		OK:           2001, // counted from the kill command
		OutageIdleMs: 0.5,
		OutageEndUs:  1_400_000,
	}

	latencyDebt := row.LatencyDebtOpS
	row.LatencyDebtOpS = 0
	if row != want {
		t.Errorf("got\n%+v\nwant\n%+v", row, want)
	}

	// 400 operations waited 400, 399, ... 1 ms. The latency debt is the total latency in excess of the 0.5 ms baseline.
	if wantDebt := (400*401/2 - 400*0.5) / 1000; math.Abs(latencyDebt-wantDebt) > 1e-6 {
		t.Errorf("got a latency debt of %v, want %v", latencyDebt, wantDebt)
	}
	if findings.text() != "" {
		t.Errorf("got findings %v, want none", findings)
	}

	got := row.PhasesMs()
	for name, want := range map[string]float64{
		"detect":       250,
		"elect":        130,
		"first_commit": 10,
		"client":       10,
		"recover":      0,
		"catch_up":     300,
	} {
		if got[name] != want {
			t.Errorf("phase %s: got %v ms, want %v", name, got[name], want)
		}
	}
}

// The outage starts at the last acknowledgement, which is before the killed process exits. See rule R13 in
// docs/contributing/rules.md.
func TestOutageBeginsAtTheLastAcknowledgement(t *testing.T) {
	trial := leaderKillTrial()
	trial.command = 992 * ms // the process takes 8 ms to exit
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 991*ms && e.Intended < 1400*ms {
			e.Done = 1400 * ms
		}
	})
	row, _ := assess(observe.New(entries, failoverEvents(), steadyBaseline), trial, observe.Clock{})
	if row.OutageMs != 409.5 || row.LastAckUs != 990_500 || row.LeaderlessMs != 390 {
		t.Errorf("got an outage of %v ms starting at %d µs and %v ms without a leader, want 409.5, 990500 and 390",
			row.OutageMs, row.LastAckUs, row.LeaderlessMs)
	}
}

func TestNoOpHasNoOutageAndNoPhases(t *testing.T) {
	trial := leaderKillTrial()
	trial.kind = "noop"
	trial.node = 0
	o := observe.New(benchtest.Ops(0, 3000*ms, func(*loadgen.Entry) {}), failoverEvents()[:2], steadyBaseline)
	row, findings := assess(o, trial, observe.Clock{})
	if row.OutageMs != 1 || row.LeaderlessMs != 0 || row.DetectUs != -1 || row.CommitUs != -1 || row.LatencyDebtOpS != 0 {
		t.Errorf("got %+v, want only an outage of 1 ms (the gap between two operations) and no failover", row)
	}
	if len(row.PhasesMs()) != 0 || findings.text() != "" {
		t.Errorf("got phases %v and findings %v, want neither", row.PhasesMs(), findings)
	}
}

// Operations that time out long after service is restored do not lengthen the outage. See measurement trap T12 in
// docs/contributing/testing.md.
func TestLateTimeoutsDoNotLengthenOutage(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 1000*ms && e.Intended < 1400*ms {
			e.Outcome = loadgen.Unknown
			e.Done = e.Intended + 10*time.Second
		}
	})
	row, _ := assess(observe.New(entries, failoverEvents(), steadyBaseline), leaderKillTrial(), observe.Clock{})
	if row.OutageMs != 401 {
		t.Errorf("got an outage of %v ms, want 401", row.OutageMs)
	}
	if row.Unknown != 400 {
		t.Errorf("got %d operations with an unknown outcome, want 400", row.Unknown)
	}
}

// Error replies do not end an outage, so fast failures neither shorten the outage nor lower the latency debt.
func TestErrorsNeverImproveATrial(t *testing.T) {
	o := observe.New(benchtest.Ops(0, 3000*ms, delayDuringOutage), failoverEvents(), steadyBaseline)
	trialWithoutErrors, _ := assess(o, leaderKillTrial(), observe.Clock{})
	for _, outcome := range []loadgen.Outcome{loadgen.Failed, loadgen.Unknown, loadgen.Shed} {
		entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
			if e.Intended >= 1000*ms && e.Intended < 1400*ms {
				e.Outcome = outcome
				e.Done = e.Intended + 10*time.Microsecond
			}
		})
		row, _ := assess(observe.New(entries, failoverEvents(), steadyBaseline), leaderKillTrial(), observe.Clock{})
		if row.OutageMs < trialWithoutErrors.OutageMs || row.LatencyDebtOpS < trialWithoutErrors.LatencyDebtOpS {
			t.Errorf("%v: got an outage of %v ms and a latency debt of %v, want at least %v and %v", outcome,
				row.OutageMs, row.LatencyDebtOpS, trialWithoutErrors.OutageMs, trialWithoutErrors.LatencyDebtOpS)
		}
	}
}

// Operations that are in flight when the kill command is issued belong to the trial, because their connections break
// before the process exits. Operations that ended earlier, or were due before the trial, are excluded.
func TestOperationsInFlightAtKillBelongToTrial(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		delayDuringOutage(e)
		switch {
		case e.Intended >= 990*ms && e.Intended < 1000*ms:
			e.Outcome, e.Done = loadgen.Unknown, 999*ms+ms/2 // after the kill command, before the process exits
		case e.Intended == 980*ms:
			e.Outcome = loadgen.Unknown // timed out before the kill command
		case e.Intended == 400*ms:
			e.Outcome, e.Done = loadgen.Unknown, 2000*ms // belongs to an earlier trial
		}
	})

	row, _ := assess(observe.New(entries, failoverEvents(), steadyBaseline), leaderKillTrial(), observe.Clock{})
	if row.Unknown != 10 || row.OK != 2000 {
		t.Errorf("got %d operations with an unknown outcome and %d successful operations, want 10 and 2000",
			row.Unknown, row.OK)
	}

	// The 10 interrupted operations count as waiting until 1400 ms, like the 400 operations due during the outage. The 0.5
	// ms baseline is subtracted from each of the 410 latencies.
	want := (400*401/2 + 10*400 + 10*11/2 - 410*0.5) / 1000
	if math.Abs(row.LatencyDebtOpS-want) > 1e-6 {
		t.Errorf("got a latency debt of %v, want %v", row.LatencyDebtOpS, want)
	}
}

func TestOutageThatDidNotEndIsAnomalous(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 1000*ms {
			e.Outcome = loadgen.Failed
		}
	})
	row, findings := assess(observe.New(entries, nil, steadyBaseline), leaderKillTrial(), observe.Clock{})
	if row.OutageMs != 2000.5 || row.FirstAckUs != -1 || !findings.invalid() {
		t.Errorf("got outage %v ms, first acknowledgement at %d and findings %v, want 2000.5, -1 and an invalid trial",
			row.OutageMs, row.FirstAckUs, findings)
	}
	if row.LeaderlessMs != -1 {
		t.Errorf("got a leaderless time of %v ms, want -1 (not observed)", row.LeaderlessMs)
	}
}

// The longest gap of a no-op trial may be too close to its end to judge the latency after it.
func TestNoOpWithLateGapIsNotAnomalous(t *testing.T) {
	trial := leaderKillTrial()
	trial.kind = faultkind.NoOp
	trial.node = 0
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 2960*ms && e.Intended < 2980*ms {
			e.Done = 2980 * ms
		}
	})
	row, findings := assess(observe.New(entries, nil, steadyBaseline), trial, observe.Clock{})
	if row.RecoverUs != 2_980_000 || findings.text() != "" {
		t.Errorf("got recovery at %d µs and findings %v, want the end of the gap and no findings", row.RecoverUs, findings)
	}
}

// A trial can end between two acknowledgements. The outage then lasts until the second acknowledgement.
func TestOutageIsMeasuredPastEndOfTrial(t *testing.T) {
	trial := leaderKillTrial()
	trial.kind = faultkind.NoOp
	trial.node = 0
	trial.command = 1000 * ms
	trial.inject = 1000 * ms
	trial.heal = observe.Never
	trial.end = 1000*ms + 200*time.Microsecond
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Done > 1000*ms && e.Done < 1010*ms { // a gap that spans the end of the trial
			e.Done = 1010 * ms
		}
	})
	row, findings := assess(observe.New(entries, nil, steadyBaseline), trial, observe.Clock{})
	if row.OutageMs != 10.5 || row.FirstAckUs < 0 || findings.invalid() {
		t.Errorf("got outage %v ms, first acknowledgement at %d µs and findings %+v, want a valid outage of 10.5 ms",
			row.OutageMs, row.FirstAckUs, findings)
	}
}

// A trial that did not recover within its time limit makes the result invalid (see docs/explanation/methodology.md).
func TestTrialThatDidNotRecoverIsInvalid(t *testing.T) {
	trial := leaderKillTrial()
	trial.caughtUp = observe.Never
	trial.recover = observe.Never
	o := observe.New(benchtest.Ops(0, 3000*ms, delayDuringOutage), failoverEvents(), steadyBaseline)
	row, findings := assess(o, trial, observe.Clock{})
	if row.CaughtUpUs != -1 || !findings.invalid() {
		t.Errorf("got catch-up at %d µs and findings %+v, want no catch-up time and an invalid trial", row.CaughtUpUs,
			findings)
	}
}

// Fault times are uniform within the heartbeat interval (one-sample Kolmogorov-Smirnov test at 1%). See measurement
// trap T13 in docs/contributing/testing.md.
func TestFaultTimeIsUniformWithinHeartbeatInterval(t *testing.T) {
	const n = 2000
	heartbeat := 50 * ms
	for seed := range uint64(5) {
		random := rand.New(rand.NewPCG(seed, 1))
		var sample []float64
		for range n {
			sample = append(sample, float64(randomPhase(random, heartbeat))/float64(heartbeat))
		}
		if d, limit := ksUniform(sample), 1.63/math.Sqrt(n); d > limit {
			t.Errorf("seed %d: got a Kolmogorov-Smirnov statistic of %.4f, want at most %.4f", seed, d, limit)
		}
	}
}

// The statistic that TestFaultTimeIsUniformWithinHeartbeatInterval uses must detect a sample that is not uniform.
func TestUniformityCheckRejectsClusteredSample(t *testing.T) {
	sample := make([]float64, 2000)
	for i := range sample {
		sample[i] = 0.3 + 0.1*float64(i)/float64(len(sample))
	}
	if d := ksUniform(sample); d < 0.5 {
		t.Errorf("got a Kolmogorov-Smirnov statistic of %.4f for a clustered sample, want above 0.5", d)
	}
}

// ksUniform returns the Kolmogorov-Smirnov distance between the sample and the uniform distribution on [0, 1].
func ksUniform(sample []float64) (d float64) {
	n := float64(len(sample))
	for i, x := range slices.Sorted(slices.Values(sample)) {
		d = max(d, float64(i+1)/n-x, x-float64(i)/n)
	}
	return d
}

// No new leader is elected. Clients are served again only because the benchmark restarts the old leader at 2 s.
func TestTrialWithoutAFailover(t *testing.T) {
	trial := leaderKillTrial()
	trial.silent = true
	trial.gaveUp = true
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		e.Kind = loadgen.Set
		if e.Intended >= 1000*ms && e.Intended < 2100*ms {
			e.Done = 2100 * ms
		}
	})

	row, findings := assess(observe.New(entries, nil, steadyBaseline), trial, observe.Clock{})
	if row.NoFailoverMs != 1000 || !findings.invalid() || !strings.HasPrefix(findings.text(), "no failover within 1 s") {
		t.Errorf("got NoFailoverMs = %v and findings %+v, want 1000 and an invalid trial", row.NoFailoverMs, findings)
	}

	// If clients were served before the restart, a failover did happen, even if the system still reports the old leader.
	row, findings = assess(observe.New(benchtest.Ops(0, 3000*ms, delayDuringOutage), nil, steadyBaseline), trial,
		observe.Clock{})
	if row.NoFailoverMs != 0 || findings.invalid() {
		t.Errorf("service recovered before the restart: got NoFailoverMs = %v and findings %+v, want 0 and a valid trial",
			row.NoFailoverMs, findings)
	}
}

func TestReadsDoNotEndAnOutage(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Seq%10 == 5 {
			e.Kind = loadgen.Get
		} else {
			delayDuringOutage(e)
		}
	})
	if row, _ := assess(observe.New(entries, nil, steadyBaseline), leaderKillTrial(),
		observe.Clock{}); row.OutageMs != 400.5 ||
		row.ReadOutageMs != 10 {
		t.Errorf("got an outage of %v ms and a read outage of %v ms, want 400.5 and 10", row.OutageMs, row.ReadOutageMs)
	}

	for _, kind := range []loadgen.OpKind{loadgen.Get, loadgen.Set} {
		entries = benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) { e.Kind = kind; delayDuringOutage(e) })
		if row, _ := assess(observe.New(entries, nil, steadyBaseline), leaderKillTrial(),
			observe.Clock{}); row.OutageMs < 400 ||
			row.ReadOutageMs != 0 {
			t.Errorf("load of only %v: got outage %v ms and read outage %v ms, want at least 400 and 0", kind, row.OutageMs,
				row.ReadOutageMs)
		}
	}
}

// On a busy host, a fault may be confirmed only after the new leader has been elected, or has even served clients.
func TestFaultConfirmedAfterTheElectionIsAFailover(t *testing.T) {
	o := observe.New(benchtest.Ops(0, 3000*ms, delayDuringOutage), failoverEvents(), steadyBaseline)
	for _, kind := range []string{faultkind.LeaderKill, faultkind.LeaderPause} {
		for _, confirmed := range []time.Duration{1385 * ms, 1395 * ms, 1600 * ms} {
			trial := leaderKillTrial()
			trial.kind = kind
			trial.inject = confirmed
			trial.inject = trial.onset(o)
			row, findings := assess(o, trial, observe.Clock{})
			if findings.text() != "" || row.InjectUs != 999_500 || row.DetectUs != 1_250_000 || row.CommitUs != 1_390_000 {
				t.Errorf("%s confirmed at %v: got findings %q and %+v, want the whole failover from the last acknowledgement",
					kind, confirmed, findings.text(), row)
			}
		}
	}
}
