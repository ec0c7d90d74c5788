package faults_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// Results written by earlier releases contain an outage duration even for a trial in which no failover happened. The
// report must show a lower bound instead of that duration.
func TestTrialWithoutFailoverIsReportedAsLowerBound(t *testing.T) {
	o := reporttest.Small()
	o.Service = []string{"a:1", "b:1", "c:1"}
	r, err := result.Open(reporttest.WriteTrials(t, o))
	if err != nil {
		t.Fatal(err)
	}

	for i := range r.Trials {
		if trial := &r.Trials[i]; trial.Kind == faultkind.LeaderKill && trial.Trial == 2 {
			trial.LastAckUs = trial.InjectUs
			trial.HealUs = trial.InjectUs + 7_060_000
			trial.OutageMs = 7770
			trial.FirstAckUs = trial.InjectUs + 7_770_000
			trial.EndUs = trial.InjectUs + 8_000_000
		}
	}

	dir := reporttest.Write(t, func(dir string) error {
		w, err := result.Create(dir)
		if err != nil {
			return err
		}
		return errors.Join(w.WriteManifest(r.Manifest), w.WriteTrials(r.Trials), w.WriteTimeline(r.Timeline),
			w.WriteSummary(r.Summary), w.Close())
	})

	rendered := reporttest.Render(t, dir)
	for name, text := range map[string]string{
		"console":  rendered.Headline,
		"cautions": strings.Join(rendered.Document.Cautions, " "),
		"verdict":  strings.Join(rendered.Document.Verdict, " "),
		"report":   reporttest.Read(t, rendered.Markdown),
	} {
		if !strings.Contains(text, "no failover within 7 s") || strings.Contains(text, "7.77 s") {
			t.Errorf("%s: want \"no failover within 7 s\" instead of the stored outage, got\n%s", name, text)
		}
	}

	if r, err = result.Open(dir); err != nil {
		t.Fatal(err)
	}
	if f := r.Summary.Arms[0].Faults[0]; f.NoFailover == nil || f.NoFailover.Trials != 1 || f.OutageMs.Max != nil {
		t.Errorf("got fault summary %v, want one trial without failover and no maximum outage", f)
	}
}
