package bench

import (
	"slices"

	"github.com/raftmark/raftmark/bench/scenario"
)

// ParseThresholds parses a list of thresholds, such as Scenario.Thresholds. It returns the first error.
func ParseThresholds(texts []string) ([]Threshold, error) {
	all := make([]Threshold, len(texts))
	for i, text := range texts {
		var err error
		if all[i], err = ParseThreshold(text); err != nil {
			return nil, err
		}
	}
	return all, nil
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

// AddTo appends the threshold to those of a scenario, unless it is already among them.
func (t Threshold) AddTo(s *Scenario) {
	if !slices.ContainsFunc(s.Thresholds, func(text string) bool {
		other, _ := ParseThreshold(text) // an invalid one equals no other
		return other.name == t.name && other.above == t.above && other.limit == t.limit
	}) {
		s.Thresholds = append(slices.Clip(s.Thresholds), t.Text)
	}
}
