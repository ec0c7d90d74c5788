package faults_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// writeLeaderKillResult writes a result with one leader kill at 1 s. The stored outage of 300 ms ends with a read at
// 1.7 s. A readOutageMs of -1 simulates a result written by an earlier release.
func writeLeaderKillResult(t *testing.T, readOutageMs float64, firstWriteUs int64, writesUs []int64) string {
	t.Helper()
	ms := 300.0
	arm := result.Arm{
		Name: "system=mock",
		Faults: []result.FaultSummary{{
			Kind:     faultkind.LeaderKill,
			Trials:   1,
			OutageMs: result.Quantiles{N: 1, Min: &ms, Max: &ms},
		}},
	}

	trial := result.Trial{
		Arm:          arm.Name,
		Kind:         faultkind.LeaderKill,
		Trial:        1,
		CommandUs:    1e6,
		InjectUs:     1e6,
		LastAckUs:    1.4e6,
		DetectUs:     -1,
		ElectUs:      -1,
		CommitUs:     -1,
		FirstAckUs:   1.7e6,
		FirstWriteUs: firstWriteUs,
		RecoverUs:    4.2e6,
		HealUs:       4.5e6,
		CaughtUpUs:   5e6,
		EndUs:        5e6,
		OutageMs:     ms,
		LeaderlessMs: -1,
		ReadOutageMs: readOutageMs,
	}

	return reporttest.Write(t, func(dir string) error {
		w, err := result.Create(dir)
		if err != nil {
			return err
		}
		ops, err := w.NewOpsWriter()
		if err != nil {
			return err
		}
		err = ops.Write(result.OpRow{Arm: arm.Name, Kind: "get", DoneUs: 1.7e6, Outcome: "ok", SampledOneIn: 1})
		for _, us := range writesUs {
			row := result.OpRow{Arm: arm.Name, Kind: "set", DoneUs: us, Outcome: "ok", SampledOneIn: 1}
			err = errors.Join(err, ops.Write(row))
		}
		return errors.Join(err, ops.Close(), w.WriteManifest(result.Manifest{}), w.WriteTrials([]result.Trial{trial}),
			w.WriteSummary(result.Summary{Verdict: result.VerdictOK, Arms: []result.Arm{arm}}), w.Close())
	})
}

// In results written by earlier releases, an outage ends at the first successful read. result.Open extends such an
// outage to the first acknowledged write.
func TestStoredOutagesThatEndedWithAReadAreCorrected(t *testing.T) {
	writeTimesUs := []int64{0.9e6, 4e6, 4.9e6}
	for name, c := range map[string]struct {
		dir      string
		wantMs   float64
		code     result.FindingCode
		wantText string
	}{
		"write times are in the operations file": {writeLeaderKillResult(t, -1, 4e6, writeTimesUs), 3100,
			finding.OutageCorrected, "3.10 s"},
		"trials.csv does not reveal the late write": {writeLeaderKillResult(t, -1, 1.7e6, writeTimesUs), 3100,
			finding.OutageCorrected, "3.10 s"},
		"write time is only in trials.csv": {writeLeaderKillResult(t, -1, 4e6, nil), 2600,
			finding.OutageCorrectedBound, "2.60 s"},
		"time of the first write is not stored": {writeLeaderKillResult(t, -1, -1, []int64{2e6}), 3000,
			finding.OutageCorrectedBound, "3.00 s"},
		"correction is negligible":       {writeLeaderKillResult(t, -1, 1.71e6, nil), 300, "", "300 ms"},
		"written by the current release": {writeLeaderKillResult(t, 77, 4e6, writeTimesUs), 300, "", "77.0 ms"},
	} {
		r, err := result.Open(c.dir)
		if err != nil {
			t.Fatal(err)
		}

		arm := &r.Summary.Arms[0]
		code := result.FindingCode("")
		for _, f := range r.Summary.Findings {
			code += f.Code
		}
		outage, _ := analysis.Tabulate(r).Arms[0].Value("outage", arm.Faults[0].Kind)
		if outageUs := outage.PerRun[0]; *arm.Faults[0].OutageMs.Max != c.wantMs ||
			outageUs != 1e3*c.wantMs || code != c.code {
			t.Errorf("%s: got outage %v µs and finding %q, want outage %v ms and finding %q", name, outageUs, code, c.wantMs,
				c.code)
		}
		if got := outage.Bound == result.AtLeast; got != (c.code == finding.OutageCorrectedBound) {
			t.Errorf("%s: got LowerBound = %v, want true only for the finding OutageCorrectedBound", name, got)
		}

		rendered := reporttest.Render(t, c.dir)
		verdict := strings.Join(rendered.Document.Verdict, " ")
		if strings.Contains(verdict, "were corrected") != (c.code != "") {
			t.Errorf("%s: got verdict %q, want it to mention a correction if and only if one was made", name, verdict)
		}

		console := rendered.Headline
		if !strings.Contains(console, c.wantText) ||
			strings.Contains(console, "read outage") != (r.Trials[0].ReadOutageMs > 0) {
			t.Errorf("%s: want console output that contains %s, with a read outage only if one was measured; got\n%s",
				name, c.wantText, console)
		}
	}
}
