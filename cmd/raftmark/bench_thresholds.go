package main

import (
	"cmp"
	"errors"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/exit"
)

// thresholdsOfFile returns the thresholds of a scenario file, or of a built-in scenario.
func thresholdsOfFile(name string) ([]bench.Threshold, error) {
	src, err := bench.ReadScenario(name)
	if err != nil {
		return nil, err
	}
	return bench.ReadThresholds(src)
}

// addThresholds gives a scenario the thresholds. It returns an error if the scenario does not measure one of them.
func (f *benchFlags) addThresholds(s *scenario.Scenario, thresholds ...bench.Threshold) error {
	noted := map[gate.Selector]bool{} // the limits of one metric share their note
	for _, t := range thresholds {
		if err := t.Possible(*s); err != nil {
			return err
		}
		if err := t.Decidable(*s); err != nil && !noted[t.Selector] && !slices.Contains(f.notes, err.Error()) {
			noted[t.Selector] = true
			f.notes = append(f.notes, err.Error())
		}
	}
	bench.AddThresholds(s, thresholds...)
	return nil
}

// printPlannedThresholds prints the thresholds of a scenario in a dry run.
func printPlannedThresholds(cmd *cobra.Command, s scenario.Scenario) {
	for _, text := range s.Thresholds {
		cmd.Printf("  threshold: %s\n", text)
	}
}

// judgeThresholds prints the outcome of each threshold of a finished result, and returns the error for the exit code.
// If errors are all that is wrong with an invalid result, a failed threshold on them gives that code.
func judgeThresholds(out io.Writer, o bench.Outcome, thresholds []string) error {
	g := cmp.Or(o.Summary.Gate, gate.Of(nil))
	if o.Summary.Gate == nil && len(thresholds) > 0 { // it had too many checks to be stored
		stored, err := result.Open(o.Dir)
		if err != nil {
			return err
		}
		g = cmp.Or(analysis.Tabulate(stored).Gate, &result.Gate{Outcome: result.GateInconclusive})
	}
	for _, c := range g.Checks {
		say(out, "", "threshold: %s", c)
	}

	tooManyErrors := func(c result.Check) bool { return c.Outcome == result.GateFailed && c.Metric == metric.Errors }
	failedByErrors := slices.ContainsFunc(g.Checks, tooManyErrors) && result.FailOnlyByErrors(o.Summary.Findings)
	switch invalid := o.Summary.Verdict == result.VerdictInvalid; {
	case invalid && !failedByErrors:
		return exit.Error{Code: exit.Invalid, Err: invalidError(o.Summary)}
	case !invalid && o.Summary.Unverified():
		return exit.Error{Code: exit.Invalid, Err: errUnverified}
	default:
		return gateError("a threshold", g.Outcome)
	}
}

// gateError returns the error for the outcome of a gate. subject names a limit of its kind.
func gateError(subject string, outcome result.GateOutcome) error {
	switch outcome {
	case result.GateFailed:
		return exit.Error{Code: exit.Threshold, Err: errors.New(subject + " failed")}
	case result.GateInconclusive:
		return exit.Error{Code: exit.Inconclusive, Err: errors.New(subject + " is inconclusive")}
	default:
		return nil
	}
}
