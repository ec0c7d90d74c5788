package trials

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

const ms = time.Millisecond

// base is the steady-state baseline of the operations in these tests.
var base = observe.Baseline{P50: ms / 2, P99: ms / 2, PerS: 1000}

// kill returns the default trial of these tests: leader killed at 1 s, service restored at 1.4 s, end at 3 s.
func kill() trialRecord {
	return trialRecord{
		kind: "leader-kill", number: 1, node: 2, term: 3, injected: true, wait: 17 * ms,
		from: 500 * ms, command: 999 * ms, inject: 1000 * ms, heal: 2000 * ms, caughtUp: 2300 * ms,
		recover: 2300 * ms, end: 3000 * ms,
	}
}

// outageUntilServed delays every operation due in the outage to its end.
func outageUntilServed(e *loadgen.Entry) {
	if e.Intended >= 1000*ms && e.Intended < 1400*ms {
		e.Done = 1400 * ms
	}
}

func failover() []observe.Event {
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

func TestTrialOfAKnownFailover(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, outageUntilServed)
	o := observe.New(entries, failover(), base)
	row, anomaly := assess(o, kill(), observe.Clock{Name: "transport=tcp"})
	want := result.Trial{
		Arm: "transport=tcp", Kind: "leader-kill", Trial: 1, Node: 2, PhaseUs: 17_000,
		CommandUs: 999_000, InjectUs: 1_000_000, LastAckUs: 999_500, DetectUs: 1_250_000, ElectUs: 1_380_000,
		CommitUs: 1_390_000, FirstAckUs: 1_400_000, RecoverUs: 1_400_000, HealUs: 2_000_000, CaughtUpUs: 2_300_000,
		EndUs: 3_000_000, FirstWriteUs: 1_400_000,
		Rounds: 3, Terms: 3, OutageMs: 400.5, LeaderlessMs: 390, OK: 2001, // counted from the command at 999 ms
	}
	debt := row.LatencyDebtOpS
	row.LatencyDebtOpS = 0
	if row != want {
		t.Errorf("got\n%+v\nwant\n%+v", row, want)
	}
	// 400 operations waited 400, 399, ... 1 ms, each less the baseline of half a millisecond.
	if wantDebt := (400*401/2 - 400*0.5) / 1000; math.Abs(debt-wantDebt) > 1e-6 {
		t.Errorf("got a debt of %v, want %v", debt, wantDebt)
	}
	if anomaly.text() != "" {
		t.Errorf("got anomaly %v, want none", anomaly)
	}
	got := row.PhasesMs()
	for name, want := range map[string]float64{
		"detect": 250, "elect": 130, "first_commit": 10, "client": 10, "recover": 0, "catch_up": 300,
	} {
		if got[name] != want {
			t.Errorf("phase %s: got %v ms, want %v", name, got[name], want)
		}
	}
}

// Rule R13: the outage starts at the last acknowledgement, which is before the killed process exits.
func TestOutageBeginsAtTheLastAcknowledgement(t *testing.T) {
	trial := kill()
	trial.command = 992 * ms // the process takes 8 ms to exit
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 991*ms && e.Intended < 1400*ms {
			e.Done = 1400 * ms
		}
	})
	row, _ := assess(observe.New(entries, failover(), base), trial, observe.Clock{})
	if row.OutageMs != 409.5 || row.LastAckUs != 990_500 || row.LeaderlessMs != 390 {
		t.Errorf("got an outage of %v ms from %d us, leaderless %v ms; want 409.5 from 990500, 390 from the effect",
			row.OutageMs, row.LastAckUs, row.LeaderlessMs)
	}
}

func TestNoOpHasNoOutageAndNoPhases(t *testing.T) {
	trial := kill()
	trial.kind, trial.node = "noop", 0
	o := observe.New(benchtest.Ops(0, 3000*ms, func(*loadgen.Entry) {}), failover()[:2], base)
	row, anomaly := assess(o, trial, observe.Clock{})
	if row.OutageMs != 1 || row.LeaderlessMs != 0 || row.DetectUs != -1 || row.CommitUs != -1 || row.LatencyDebtOpS != 0 {
		t.Errorf("got %+v, want an outage of 1 ms, the gap between two operations, and nothing else", row)
	}
	if len(row.PhasesMs()) != 0 || anomaly.text() != "" {
		t.Errorf("got phases %v, anomaly %v; want none", row.PhasesMs(), anomaly)
	}
}

// Trap T12: operations that time out long after service is restored do not lengthen the outage.
func TestTimeoutDoesNotMasqueradeAsOutage(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 1000*ms && e.Intended < 1400*ms {
			e.Outcome, e.Done = loadgen.Unknown, e.Intended+10*time.Second
		}
	})
	row, _ := assess(observe.New(entries, failover(), base), kill(), observe.Clock{})
	if row.OutageMs != 401 {
		t.Errorf("got an outage of %v ms, want 401", row.OutageMs)
	}
	if row.Unknown != 400 {
		t.Errorf("got %d unknown, want 400", row.Unknown)
	}
}

// A burst of errors is not service: fast failures neither shorten the outage nor lower the latency debt.
func TestErrorsNeverImproveATrial(t *testing.T) {
	o := observe.New(benchtest.Ops(0, 3000*ms, outageUntilServed), failover(), base)
	waited, _ := assess(o, kill(), observe.Clock{})
	for _, outcome := range []loadgen.Outcome{loadgen.Failed, loadgen.Unknown, loadgen.Shed} {
		entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
			if e.Intended >= 1000*ms && e.Intended < 1400*ms {
				e.Outcome, e.Done = outcome, e.Intended+10*time.Microsecond
			}
		})
		row, _ := assess(observe.New(entries, failover(), base), kill(), observe.Clock{})
		if row.OutageMs < waited.OutageMs || row.LatencyDebtOpS < waited.LatencyDebtOpS {
			t.Errorf("%v: got outage %v ms and debt %v, want at least %v and %v", outcome,
				row.OutageMs, row.LatencyDebtOpS, waited.OutageMs, waited.LatencyDebtOpS)
		}
	}
}

// Operations in flight at the kill command belong to the trial, because their connections break before the process
// exits. Operations that ended earlier, or were due before the trial, do not.
func TestOperationsInFlightAtKillBelongToTrial(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		outageUntilServed(e)
		switch {
		case e.Intended >= 990*ms && e.Intended < 1000*ms:
			e.Outcome, e.Done = loadgen.Unknown, 999*ms+ms/2 // after the command, before the effect
		case e.Intended == 980*ms:
			e.Outcome = loadgen.Unknown // abandoned before the command
		case e.Intended == 400*ms:
			e.Outcome, e.Done = loadgen.Unknown, 2000*ms // belongs to an earlier trial
		}
	})
	row, _ := assess(observe.New(entries, failover(), base), kill(), observe.Clock{})
	if row.Unknown != 10 || row.OK != 2000 {
		t.Errorf("got %d unknown and %d ok, want the 10 that the kill cut off and the 2000 after it", row.Unknown, row.OK)
	}
	// The 10 operations due at 990 to 999 ms waited until 1400 ms, like the 400 of the outage; subtract 0.5 ms each.
	want := (400*401/2 + 10*400 + 10*11/2 - 410*0.5) / 1000
	if math.Abs(row.LatencyDebtOpS-want) > 1e-6 {
		t.Errorf("got a debt of %v, want %v", row.LatencyDebtOpS, want)
	}
}

func TestOutageThatDidNotEndIsAnomalous(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 1000*ms {
			e.Outcome = loadgen.Failed
		}
	})
	row, anomaly := assess(observe.New(entries, nil, base), kill(), observe.Clock{})
	if row.OutageMs != 2000.5 || row.FirstAckUs != -1 || !anomaly.invalid() {
		t.Errorf("got outage %v ms, first ack %d, anomaly %v; want 2000.5, -1 and one", row.OutageMs, row.FirstAckUs, anomaly)
	}
	if row.LeaderlessMs != -1 {
		t.Errorf("got leaderless %v ms, want -1: not observed", row.LeaderlessMs)
	}
}

// A no-op trial has nothing to recover from, wherever its longest gap is.
func TestNoOpWithLateGapIsNotAnomalous(t *testing.T) {
	trial := kill()
	trial.kind, trial.node = fault.NoOp, 0
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 2960*ms && e.Intended < 2980*ms {
			e.Done = 2980 * ms
		}
	})
	row, anomaly := assess(observe.New(entries, nil, base), trial, observe.Clock{})
	if row.RecoverUs != -1 || anomaly.text() != "" {
		t.Errorf("got recovered at %d us, anomaly %v; want neither", row.RecoverUs, anomaly)
	}
}

// A trial ends once clients are served, which can be at any time between two acknowledgements.
func TestOutageOfATrialThatEndsBetweenTwoAcknowledgements(t *testing.T) {
	trial := kill()
	trial.kind, trial.node, trial.command, trial.inject, trial.heal = fault.NoOp, 0, 1000*ms, 1000*ms, observe.Never
	trial.end = 1000*ms + 200*time.Microsecond
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Done > 1000*ms && e.Done < 1010*ms { // a gap that spans the end of the trial
			e.Done = 1010 * ms
		}
	})
	row, anomaly := assess(observe.New(entries, nil, base), trial, observe.Clock{})
	if row.OutageMs != 10.5 || row.FirstAckUs < 0 || anomaly.invalid() {
		t.Errorf("got outage %v ms, first ack at %d us, %+v; want the 10.5 ms from 999.5 ms to 1010 ms",
			row.OutageMs, row.FirstAckUs, anomaly)
	}
}

// docs/explanation/methodology.md: a trial that did not recover within its limit makes the result invalid.
func TestTrialThatDidNotRecoverIsInvalid(t *testing.T) {
	trial := kill()
	trial.caughtUp, trial.recover = observe.Never, observe.Never
	o := observe.New(benchtest.Ops(0, 3000*ms, outageUntilServed), failover(), base)
	row, anomaly := assess(o, trial, observe.Clock{})
	if row.CaughtUpUs != -1 || !anomaly.invalid() {
		t.Errorf("got caught up at %d us, anomaly %+v; want never, and an invalid one", row.CaughtUpUs, anomaly)
	}
}

// Trap T13: fault times are uniform within the heartbeat interval (one-sample Kolmogorov-Smirnov test at 1%).
func TestFaultPhaseIsUniform(t *testing.T) {
	const n = 2000
	heartbeat := 50 * ms
	for seed := range uint64(5) {
		random := rand.New(rand.NewPCG(seed, 1))
		var sample []float64
		for range n {
			sample = append(sample, float64(randomPhase(random, heartbeat))/float64(heartbeat))
		}
		if d, limit := ksUniform(sample), 1.63/math.Sqrt(n); d > limit {
			t.Errorf("seed %d: D = %.4f, want at most %.4f", seed, d, limit)
		}
	}
}

// The test above must be able to fail.
func TestUniformityTestRejectsAFixedPhase(t *testing.T) {
	sample := make([]float64, 2000)
	for i := range sample {
		sample[i] = 0.3 + 0.1*float64(i)/float64(len(sample))
	}
	if d := ksUniform(sample); d < 0.5 {
		t.Errorf("got D = %.4f for a clustered sample, want above 0.5", d)
	}
}

func ksUniform(sample []float64) (d float64) {
	n := float64(len(sample))
	for i, x := range slices.Sorted(slices.Values(sample)) {
		d = max(d, float64(i+1)/n-x, x-float64(i)/n)
	}
	return d
}

// Clients are served again only because the benchmark restarts the old leader at 2 s.
func TestTrialWithoutAFailover(t *testing.T) {
	trial := kill()
	trial.silent, trial.gaveUp = true, true
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Kind = loadgen.Set; e.Intended >= 1000*ms && e.Intended < 2100*ms {
			e.Done = 2100 * ms
		}
	})
	row, notes := assess(observe.New(entries, nil, base), trial, observe.Clock{})
	if row.NoFailoverMs != 1000 || !notes.invalid() || !strings.HasPrefix(notes.text(), "no failover within 1 s") {
		t.Errorf("got %v ms, %+v", row.NoFailoverMs, notes)
	}
	// If clients were served, a leader command with a stale answer does not make it a lower bound.
	row, notes = assess(observe.New(benchtest.Ops(0, 3000*ms, outageUntilServed), nil, base), trial, observe.Clock{})
	if row.NoFailoverMs != 0 || notes.invalid() {
		t.Errorf("got %v ms, %+v for a service that came back by itself", row.NoFailoverMs, notes)
	}
}

func TestReadsDoNotEndAnOutage(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Seq%10 == 5 {
			e.Kind = loadgen.Get
		} else {
			outageUntilServed(e)
		}
	})
	if row, _ := assess(observe.New(entries, nil, base), kill(), observe.Clock{}); row.OutageMs != 400.5 ||
		row.ReadOutageMs != 10 {
		t.Errorf("got an outage of %v ms and a read outage of %v ms, want 400.5 and 10", row.OutageMs, row.ReadOutageMs)
	}
	for _, kind := range []loadgen.OpKind{loadgen.Get, loadgen.Set} {
		entries = benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) { e.Kind = kind; outageUntilServed(e) })
		if row, _ := assess(observe.New(entries, nil, base), kill(), observe.Clock{}); row.OutageMs < 400 ||
			row.ReadOutageMs != 0 {
			t.Errorf("only %v: got an outage of %v ms and a read outage of %v ms", kind, row.OutageMs, row.ReadOutageMs)
		}
	}
}
