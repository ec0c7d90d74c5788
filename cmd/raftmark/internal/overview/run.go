package overview

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/reports/format"
)

// shortCalibration is the duration of each calibration step.
const shortCalibration = 300 * time.Millisecond

// Measure runs part number i, counted from 0. Its error has the exit code of that part.
type Measure func(i int, part bench.Options) (result.Summary, error)

// Run measures the parts in order until ctx is canceled, and returns their errors. measure may change the elements of
// parts that have not run yet. A part that cannot start on its hosts is the last one, because each later part would
// wait for the same host.
func Run(ctx context.Context, parts []bench.Options, measure Measure) (errs []error) {
	var sustained []float64
	for i, part := range parts {
		if ctx.Err() != nil {
			return append(errs, exit.Error{
				Code: exit.Interrupted,
				Err: fmt.Errorf("interrupted: %s did not run",
					format.Plural(len(parts)-i, "part")),
			})
		}

		name := part.Scenario.Name
		if part.Scenario.Budget == 0 {
			part.CalibrateEach = shortCalibration
		}

		if o := part.Scenario.Open; name == overview.Capacity && o != nil && slices.Equal(o.Rates, plannedRates()) {
			setCurveRates(&part.Scenario, sustained)
		}

		var err error
		if name == overview.Loaded {
			err = setLoadedRate(&part.Scenario, sustained)
		}
		if err == nil {
			var summary result.Summary
			summary, err = measure(i, part)
			onHosts := len(part.Hosts) > 0 || part.LoadHost != ""
			if left := len(parts) - i - 1; exit.Of(err) == exit.RunError && len(summary.Arms) == 0 && onHosts && left > 0 {
				return append(errs, fmt.Errorf("%s: %w; %s did not run", name, err, format.Plural(left, "later part")))
			}

			if name == overview.Sustained {
				sustained = throughputs(summary)
			}
			gated := len(part.Scenario.Thresholds) > 0
			if name == overview.Loaded && !gated && exit.Of(err) == exit.Invalid && onlyOverloaded(summary) {
				err = nil // not a user error: the overview chose the rate, and its page reports the overload
			}
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", name, err))
		}
	}

	return errs
}

// onlyOverloaded reports whether overload is the only reason for an invalid verdict.
func onlyOverloaded(s result.Summary) bool {
	has := func(severity result.Severity) bool {
		return slices.ContainsFunc(s.Findings, func(f result.Finding) bool { return f.Severity == severity })
	}
	return has(result.SeverityOverload) && !has(result.SeverityInvalid)
}
