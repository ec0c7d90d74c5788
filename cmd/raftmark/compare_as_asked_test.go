package main

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// storedWithWarning writes a result with the verdict ok, whose only arm has a warning unless code is "".
func storedWithWarning(t *testing.T, o resulttest.Options, code result.FindingCode, config map[string]any) string {
	t.Helper()
	o.Arms = []string{"transport=tcp"}
	o.Trials = 6
	o.Noops = 1
	o.RatePS = 400
	o.SteadyS = 3
	o.Runs = 3
	o.Amend = func(s *result.Summary, _ *[]result.Trial) {
		maps.Copy(s.Arms[0].Config, config)
		if code == finding.ReadsMissed {
			s.Arms[0].Reads = result.ReadCounts{Hits: 10, Misses: 90}
		}
		if code != "" {
			f := result.NewFinding(code, 0, finding.Values{
				"system":  "floor",
				"delay":   "5ms",
				"nodes":   3,
				"storage": o.Storage,
				"misses":  90,
				"reads":   100,
			})
			f.Severity = result.SeverityWarning
			s.Arms[0].Validity = append(s.Arms[0].Validity, f.Line())
		}
	}

	dir := filepath.Join(t.TempDir(), "result")
	if err := resulttest.Write(dir, o); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestStoredResultThatMissedItsRequestPassesNoGate(t *testing.T) {
	race.SkipSequential(t)
	tmpfs := resulttest.Options{Storage: result.StorageUnstable + ": tmpfs"}
	for name, c := range map[string]struct {
		options resulttest.Options
		code    result.FindingCode
		config  map[string]any
		want    exit.Code
	}{
		"tmpfs":              {tmpfs, finding.StorageUnstable, nil, exit.Inconclusive},
		"tmpfs, no warning":  {tmpfs, "", nil, exit.Inconclusive},
		"tmpfs, asked for":   {tmpfs, finding.StorageUnstable, map[string]any{"allow_volatile": true}, exit.OK},
		"suspicious storage": {resulttest.Options{Storage: result.StorageSuspicious}, finding.StorageUnstable, nil, exit.OK},
		"link":               {resulttest.Options{}, finding.LinkIgnored, nil, exit.Inconclusive},
		"sync delay":         {resulttest.Options{}, finding.SyncDelayIgnored, nil, exit.Inconclusive},
		"misses":             {resulttest.Options{}, finding.ReadsMissed, nil, exit.Inconclusive},
		"leader kill":        {resulttest.Options{}, finding.LeaderUnknown, nil, exit.Inconclusive},
		"power loss":         {resulttest.Options{Kind: "power-loss"}, finding.LeaderUnknown, nil, exit.OK},
	} {
		dir := storedWithWarning(t, c.options, c.code, c.config)
		for _, gate := range []string{"--threshold=response.p50<9s", "--max-regression=10%"} {
			if code, stdout, stderr := runInProcess(t.Context(), "compare", dir, dir, gate); code != int(c.want) {
				t.Errorf("%s, %s: got exit code %d, want %d: %s%s", name, gate, code, c.want, stdout, stderr)
			}
		}
	}
}

func TestNumberThatMayBeTooGoodPassesNoGate(t *testing.T) {
	race.SkipSequential(t)
	base := storedWithWarning(t, resulttest.Options{Seed: 2}, "", nil)
	stalled := storedWithWarning(t, resulttest.Options{}, finding.StallDiscarded, nil)
	moved := storedWithWarning(t, resulttest.Options{}, finding.LeaderVaried, nil)
	for _, c := range []struct {
		dir, gate string
		want      exit.Code
	}{
		{stalled, "--threshold=response.p50<9s", exit.OK},
		{stalled, "--threshold=response.p99<9s", exit.Inconclusive},
		{stalled, "--threshold=response.p99<1us", exit.Threshold},
		{stalled, "--max-regression=response.p50=900%", exit.OK},
		{moved, "--threshold=outage<9s", exit.OK},
		{moved, "--threshold=response.p50<9s", exit.Inconclusive},
		{moved, "--max-regression=response.p50=900%", exit.Inconclusive},
	} {
		if code, stdout, stderr := runInProcess(t.Context(), "compare", base, c.dir, c.gate); code != int(c.want) {
			t.Errorf("%s: got exit code %d, want %d: %s%s", c.gate, code, c.want, stdout, stderr)
		}
	}

	entries, err := os.ReadFile(filepath.Join(stalled, result.SmallerIsBetterFile))
	if err != nil || !strings.Contains(string(entries), "inconclusive; n=") {
		t.Errorf("got the CI entries %s and error %v, want an inconclusive p99", entries, err)
	}
}
