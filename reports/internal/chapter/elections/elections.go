package elections

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/stat"
)

// simulated is the result of an election study in virtual time.
type simulated struct {
	*model.Study
	settings *result.Elections
	times    map[string]stat.Sample // election times in ms, by arm; +Inf if no leader was elected
	trials   map[string][]result.ElectionTrial
	hours    map[string][]result.ElectionHour
}

// Is reports whether the result is an election study.
func Is(s *model.Study) bool {
	_, err := os.Stat(filepath.Join(s.Dir, result.ElectionsFile))
	return !errors.Is(err, fs.ErrNotExist)
}

// Chapter builds the report content for the election study: how long a simulated cluster has no leader.
func Chapter(s *model.Study) (layout.Chapter, error) {
	settings, trials, hours, err := s.Elections()
	if err != nil {
		return layout.Chapter{}, err
	}

	e := &simulated{
		Study:    s,
		settings: settings,
		times:    map[string]stat.Sample{},
		trials:   map[string][]result.ElectionTrial{},
		hours:    map[string][]result.ElectionHour{},
	}

	for _, t := range trials {
		e.trials[t.Arm] = append(e.trials[t.Arm], t)
	}
	for arm, all := range e.trials {
		var values []float64
		for i := range all {
			values = append(values, electMs(&all[i]))
		}
		e.times[arm] = stat.Sorted(values)
	}

	for _, h := range hours {
		e.hours[h.Arm] = append(e.hours[h.Arm], h)
	}
	return e.chapter(), nil
}

func electMs(t *result.ElectionTrial) float64 {
	if t.ElectUs < 0 {
		return math.Inf(1)
	}
	return float64(t.ElectUs) / 1e3
}

// group returns the arms of a group, ordered by timeout.
func (e *simulated) group(name string) []*result.ElectionArm {
	var arms []*result.ElectionArm
	for i := range e.settings.Arms {
		if a := &e.settings.Arms[i]; slices.Contains(a.Groups, name) {
			arms = append(arms, a)
		}
	}
	slices.SortStableFunc(arms, func(a, b *result.ElectionArm) int {
		return cmp.Or(cmp.Compare(a.MinMs, b.MinMs), cmp.Compare(a.MaxMs, b.MaxMs))
	})
	return arms
}

// timeouts formats the election timeout range as the Raft paper does.
func timeouts(a *result.ElectionArm) string { return fmt.Sprintf("%g–%g ms", a.MinMs, a.MaxMs) }

// protocolName names the protocol extensions that are enabled.
func protocolName(a *result.ElectionArm) string {
	switch {
	case a.PreVote && a.CheckQuorum:
		return "pre-vote and check-quorum"
	case a.PreVote:
		return "pre-vote alone"
	case a.CheckQuorum:
		return "check-quorum alone"
	default:
		return "as in the paper"
	}
}

// situation describes how the leader fails or shuts down in an arm.
func situation(a *result.ElectionArm) string {
	switch {
	case a.Ending == "shutdown":
		return "shutdown with transfer"
	case a.Priority == "leader first":
		return "crash of the preferred leader"
	case a.Priority == "follower first":
		return "crash, a follower is preferred"
	default:
		return "crash"
	}
}
