package bench

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/scenario"
)

// Threshold is a threshold that a scenario is about to be given.
type Threshold struct {
	gate.Threshold

	file string // of the scenario that lists it, or ""
	line int
}

// ParseThreshold parses a threshold that comes from no file.
func ParseThreshold(text string) (Threshold, error) {
	t, err := gate.ParseThreshold(text)
	return Threshold{Threshold: t}, err
}

// ReadThresholds parses the thresholds of a scenario file. An error about one of them, including a later one from
// [Threshold.Possible], has the file and the line.
func ReadThresholds(src scenario.Source) ([]Threshold, error) {
	texts, lines, err := src.Thresholds()
	if err != nil {
		return nil, err
	}

	all := make([]Threshold, len(texts))
	for i, text := range texts {
		all[i], err = ParseThreshold(text)
		all[i].file = src.Name
		all[i].line = lines[i]
		if err != nil {
			return nil, all[i].located(err)
		}
	}
	return all, nil
}

// located adds the position of the threshold to an error, if it comes from a file.
func (t Threshold) located(err error) error {
	if t.file == "" {
		return err
	}
	return &scenario.Error{File: t.file, Line: t.line, Err: err}
}

// AddThresholds appends thresholds to those of a scenario, and omits any that repeats an earlier one.
func AddThresholds(s *Scenario, thresholds ...Threshold) {
	seen := map[gate.Threshold]bool{}
	isNew := func(t gate.Threshold) bool {
		t.Text = "" // the same limit has several spellings
		repeats := seen[t]
		seen[t] = true
		return !repeats
	}
	for _, text := range s.Thresholds {
		t, _ := gate.ParseThreshold(text) // an invalid one equals no other
		isNew(t)
	}

	s.Thresholds = slices.Clip(s.Thresholds)
	for _, t := range thresholds {
		if isNew(t.Threshold) {
			s.Thresholds = append(s.Thresholds, t.Text)
		}
	}
}
