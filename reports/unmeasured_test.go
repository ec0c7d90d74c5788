package reports_test

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/reports"
)

// withoutReplies returns the level of a closed loop as it is stored if no operation was acknowledged.
func withoutReplies(p result.ClosedPoint) result.ClosedPoint {
	return result.ClosedPoint{Proposers: p.Proposers, Batch: p.Batch, PayloadBytes: p.PayloadBytes, Why: "no reply"}
}

// emptyLevels removes the replies from the selected levels of a closed loop.
func emptyLevels(a *result.Arm, selected func(level, levels int) bool) {
	for _, points := range append([][]result.ClosedPoint{a.Closed}, a.ClosedRuns...) {
		for i := range points {
			if selected(i, len(points)) {
				points[i] = withoutReplies(points[i])
			}
		}
	}
}

// gaps are the ways in which an arm can lack measurements.
var gaps = map[string]func(*result.Arm){
	"no run": func(a *result.Arm) {
		*a = result.Arm{Name: a.Name, Durability: a.Durability, Config: a.Config}
		a.Safety.Linearizable = result.SafetyUnknown
	},
	"no reply": func(a *result.Arm) {
		emptyLevels(a, func(int, int) bool { return true })
		a.StagesUs = nil
		a.StageGroups = nil
		a.Connections = connpool.Usage{}
		if s := a.Steady; s != nil {
			a.Steady = &result.Steady{DurationS: s.DurationS, OfferedPerS: s.OfferedPerS}
		}
		for i, run := range a.SteadyRuns {
			a.SteadyRuns[i] = result.SteadyRun{Run: run.Run, OfferedPerS: run.OfferedPerS}
		}
	},
	"no reply at the last level": func(a *result.Arm) { emptyLevels(a, func(i, n int) bool { return i == n-1 }) },
	"an empty last run": func(a *result.Arm) {
		if n := len(a.ClosedRuns); n > 0 {
			a.ClosedRuns[n-1] = nil
		}
		if n := len(a.SteadyRuns); n > 0 {
			a.SteadyRuns[n-1] = result.SteadyRun{Run: a.SteadyRuns[n-1].Run}
		}
	},
}

// A failed benchmark needs its report most. Each kind of result must render with gaps in its last arm, and in all arms.
func TestResultsWithGapsHaveAReport(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	need.Checkout(t, "..")
	for _, name := range []string{
		"20261231T152639Z-closed", "20270103T173251Z-capacity", "20270104T024743Z-capacity",
		"20270104T024743Z-standard", "20270104T024743Z-throughput", "20270104T024743Z-batching-pipelining",
	} {
		for gap, open := range gaps {
			for arms, all := range map[string]bool{"the last arm": false, "all arms": true} {
				t.Run(name+"/"+gap+" in "+arms, func(t *testing.T) {
					dir := writeWithGap(t, filepath.Join("testdata", "releases", name), open, all)
					if _, err := reports.RenderVectors(dir); err != nil {
						t.Error(err)
					}
				})
			}
		}
	}
}

// writeWithGap stores the manifest and the summary of a result, with a gap in its last arm or in all arms.
func writeWithGap(t *testing.T, source string, gap func(*result.Arm), all bool) (dir string) {
	t.Helper()
	r, err := result.Open(source)
	if err != nil {
		t.Fatal(err)
	}

	s := &r.Summary
	s.Verdict = result.VerdictInvalid
	for i := range s.Arms {
		if all || i == len(s.Arms)-1 {
			gap(&s.Arms[i])
			f := result.NewFinding(finding.ClosedLoopStalled, 0, nil)
			f.Arm = s.Arms[i].Name
			s.Findings = append(s.Findings, f)
		}
		s.Arms[i].Validity = []string{}
		s.Arms[i].Faults = nil // the copy has no trials
	}
	if s.Sequential != nil {
		analysis.Decide(r)
	}
	s.Effects, s.Best = analysis.Effects(r)

	dir = t.TempDir()
	w, err := result.Create(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(w.WriteManifest(r.Manifest), w.WriteScenario(r.Scenario), w.WriteSummary(*s)); err != nil {
		t.Fatal(err)
	}
	return dir
}
