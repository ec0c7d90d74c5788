package loadcommand

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// parseThresholds parses the values of --threshold, and refuses those that the load does not measure.
func parseThresholds(texts []string, o loadgen.Options) ([]gate.Threshold, error) {
	thresholds, err := gate.ParseThresholds(texts)
	measured := []string{"errors", "throughput", "service"}
	if !o.Closed { // a closed loop omits the queueing delay
		measured = append(measured, "response")
		if o.Workload.ReadShare > 0 {
			measured = append(measured, "read_response")
		}
		if o.Workload.ReadShare < 1 {
			measured = append(measured, "write_response")
		}
	}

	for _, t := range thresholds {
		if !slices.Contains(measured, t.Metric) || t.At != "" {
			return nil, fmt.Errorf("threshold %q: this load measures only %s, without brackets", t.Text,
				strings.Join(measured, ", "))
		}
	}
	return thresholds, err
}

// arm returns the measurement as the steady phase of a benchmark, to which thresholds apply.
func (r *Report) arm() result.Arm {
	s := r.Stats
	steady := &result.Steady{
		DurationS:       s.DurationS,
		OfferedPerS:     s.OfferedPerS,
		AchievedPerS:    s.AchievedPerS,
		ResponseUs:      result.Quantiles(s.ResponseUs),
		ReadResponseUs:  result.Quantiles(s.ReadResponseUs),
		WriteResponseUs: result.Quantiles(s.WriteResponseUs),
		ServiceUs:       result.Quantiles(s.ServiceUs),
		SendLagUs:       result.Quantiles(s.SendLagUs),
		OK:              s.OK,
		Failed:          s.Failed,
		Unknown:         s.Unknown,
		Shed:            s.Shed,
		Disturbed:       r.disturbed, // the histograms cannot omit that time
	}
	for _, f := range r.findings {
		if q, _ := f.Values["quantile"].(string); q != "" && !finding.Inflates(steady.Inflated, q) {
			steady.Inflated = q
		}
	}

	load := map[string]any{"read_share": r.Options.Workload.ReadShare}
	return result.Arm{Name: "load", Steady: steady, Config: map[string]any{"load": load}}
}

// checkThresholds applies the thresholds to a load that has run to its end.
func (r *Report) checkThresholds(thresholds []gate.Threshold) {
	if len(thresholds) == 0 || r.Interrupted || len(r.Failures) > 0 {
		return
	}

	summary := result.Summary{Verdict: result.VerdictOK, Arms: []result.Arm{r.arm()}}
	for _, f := range r.findings {
		f.Arm = summary.Arms[0].Name
		summary.Findings = append(summary.Findings, f)
	}
	summary.FillFindings()
	if len(r.Invalid) > 0 {
		summary.Verdict = result.VerdictInvalid
	}
	r.Thresholds = &Thresholds{Gate: gate.Check(analysis.TabulateValues(&result.Result{Summary: summary}), thresholds)}
	for _, c := range r.Thresholds.Checks {
		r.Thresholds.Lines = append(r.Thresholds.Lines, c.String())
	}
}

// Thresholds is the outcome of --threshold.
type Thresholds struct {
	*result.Gate
	Lines []string `json:"lines"` // one per check
}
