package audit

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// fixture is a check of a fake system, and its findings.
type fixture struct {
	inspection
	findings []result.Finding
}

// newFixture returns a check without loads. sys may be nil if the test reads no logs.
func newFixture(s scenario.Scenario, run int, sys system.System) *fixture {
	f := &fixture{}
	report := func(code result.FindingCode, values finding.Values) {
		f.findings = append(f.findings, result.NewFinding(code, run, values))
	}

	clk := clock.New()
	checker := New(Options{Scenario: s, Run: run, Clock: clk, Report: report})
	f.inspection = checker.inspect(Subject{Cluster: sut.New(sys, s, clk)})
	return f
}

// loadOptions returns the scenario's load.
func (f *fixture) loadOptions() loadgen.Options {
	o := scenario.LoadOptions(f.options.Scenario)
	o.Clock = f.options.Clock
	return o.WithDefaults()
}

// codes returns the codes of the findings, in order.
func (f *fixture) codes() (codes []result.FindingCode) {
	for _, found := range f.findings {
		codes = append(codes, found.Code)
	}
	return codes
}

// readyTarget is a client whose cluster needs no time to start.
type readyTarget struct{ loadgen.Target }

func (readyTarget) WaitReady(context.Context) error { return nil }

// The cluster has lost a write, and its logs differ. The order of the findings is the order of the checks.
func TestCheckCoversHistoriesAndLogs(t *testing.T) {
	lost := []result.FindingCode{finding.WritesLost, finding.LostWriteExample, finding.NotLinearizable}
	differ := []result.FindingCode{finding.LogsDiffer}

	for name, c := range map[string]struct {
		change       func(*scenario.Scenario)
		want         []result.FindingCode
		linearizable string
	}{
		"open loop": {
			change:       func(*scenario.Scenario) {},
			want:         slices.Concat(lost, differ),
			linearizable: "violation",
		},
		"closed loop": {
			change:       func(s *scenario.Scenario) { s.Capacity = &scenario.Capacity{Clients: []int{1}} },
			want:         slices.Concat(differ, lost),
			linearizable: "violation",
		},
		"null state machine": {
			change:       func(s *scenario.Scenario) { s.Machine = "null" },
			want:         []result.FindingCode{finding.NullMachine, finding.LogsDiffer},
			linearizable: "unknown",
		},
	} {
		s := scenario.Default()
		s.Nodes = 2
		s.Load.KeyDist = string(loadgen.KeysSequential)
		c.change(&s)
		f := newFixture(s, 1, &storedLogCluster{nodes: []storedLog{{1, 0, 2, "ab", "s"}, {2, 0, 2, "aX", "s"}}})

		o := f.loadOptions()
		trace := f.AddLoad("", "", o)
		trace.Record(&loadgen.Op{Kind: loadgen.Set, Key: []byte(o.Workload.Key(0)), Done: 1})
		f.Target = constant{}

		if err := f.Check(t.Context(), f.Subject); err != nil {
			t.Fatal(err)
		}

		got := f.Outcome()
		if !slices.Equal(f.codes(), c.want) {
			t.Errorf("%s: got the findings %v, want %v", name, f.codes(), c.want)
		}
		if got.Safety.Linearizable != c.linearizable || got.Safety.Logs != "violation" || len(got.Chains) != 2 {
			t.Errorf("%s: got %+v, want the verdicts %s and violation, and two chains", name, got, c.linearizable)
		}
	}
}

// A read misses an earlier write, and the run fails before its final reads.
func TestUnfinishedSafetySearchKeepsItsViolation(t *testing.T) {
	for search, want := range map[*scenario.Safety]string{nil: "", {}: "violation"} {
		s := scenario.Default()
		s.Safety = search
		f := newFixture(s, 1, nil)

		o := f.loadOptions()
		key := []byte(o.Workload.Key(0))
		trace := f.AddLoad("", "", o)
		trace.Record(&loadgen.Op{Kind: loadgen.Set, Key: key, Done: time.Second})
		trace.Record(&loadgen.Op{Seq: 1, Kind: loadgen.Get, Key: key, Sent: 2 * time.Second, Done: 3 * time.Second})

		f.CheckUnfinished(t.Context(), f.Subject)

		reported := slices.Contains(f.codes(), finding.NotLinearizable)
		if got := f.Outcome().Safety.Linearizable; got != want || reported != (want != "") {
			t.Errorf("search = %v: got the verdict %q and the findings %v, want %q", search != nil, got, f.codes(), want)
		}
	}
}
