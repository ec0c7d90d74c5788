package main

import (
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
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
	for _, t := range thresholds {
		if err := t.Possible(*s); err != nil {
			return err
		}
		if err := t.Decidable(*s); err != nil && !slices.Contains(f.notes, err.Error()) {
			f.notes = append(f.notes, err.Error())
		}
		t.AddTo(s)
	}
	return nil
}

// printPlannedThresholds prints the thresholds of a scenario in a dry run.
func printPlannedThresholds(cmd *cobra.Command, s scenario.Scenario) {
	for _, text := range s.Thresholds {
		cmd.Printf("  threshold: %s\n", text)
	}
}

// judgeThresholds prints the outcome of each threshold on a stored result, and returns the error for the worst one.
func judgeThresholds(out io.Writer, dir string, texts []string) error {
	gate, err := checkStored(dir, texts)
	if err != nil {
		return err
	}
	for _, line := range gate.Lines {
		say(out, "", "threshold: %s", line)
	}

	switch gate.Held {
	case bench.HeldNo:
		return errThresholdFailed
	case bench.HeldUnknown:
		return exit.Error{Code: exit.Inconclusive, Err: errors.New("a threshold is inconclusive")}
	default:
		return nil
	}
}

var errThresholdFailed = exit.Error{Code: exit.Threshold, Err: errors.New("a threshold failed")}

// judgeInvalid returns the error for an invalid or overloaded result, and prints the thresholds on the error rate that
// it missed. If its errors are all that is wrong with it, the failed threshold gives the exit code.
func judgeInvalid(out io.Writer, o bench.Outcome, texts []string) error {
	gate, err := checkStored(o.Dir, texts)
	if err == nil {
		for _, line := range gate.Lines {
			say(out, "", "threshold: %s", line)
		}
	}
	if err == nil && gate.Held == bench.HeldNo && result.FailOnlyByErrors(o.Summary.Findings) {
		return errThresholdFailed
	}
	if len(texts) > 0 {
		say(out, "", "threshold: none passes in an invalid or overloaded result: %s", strings.Join(texts, ", "))
	}
	return exit.Error{Code: exit.Invalid, Err: invalidError(o.Summary)}
}

func checkStored(dir string, texts []string) (bench.Gate, error) {
	thresholds, err := bench.ParseThresholds(texts)
	if err != nil || len(thresholds) == 0 {
		return bench.Gate{Held: bench.HeldYes}, err
	}
	stored, err := result.Open(dir)
	if err != nil {
		return bench.Gate{}, err
	}

	gate, err := bench.CheckThresholds(thresholds, stored)
	if err != nil {
		return gate, exit.Usage(err)
	}
	return gate, nil
}
