package result_test

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// A failover phase may start and end on different hosts. A phase is omitted if it is shorter than the clock error
// between those hosts.
func TestPhasesShorterThanClockErrorAreOmitted(t *testing.T) {
	trial := result.Trial{
		Kind:       faultkind.LeaderKill,
		InjectUs:   1000,
		DetectUs:   201_000,
		ElectUs:    201_500,
		CommitUs:   201_600,
		FirstAckUs: 201_900,
		RecoverUs:  201_900,
		HealUs:     300_000,
		CaughtUpUs: 300_100,
	}

	for _, c := range []struct {
		clockErrorUs int64
		omitted      []string
	}{
		{0, nil},
		{250, nil}, // the phase "elect" lasts 500 us, exactly the sum of the two nodes' clock error bounds
		{251, []string{"elect"}},
		{300, []string{"elect"}},
		{301, []string{"elect", "client"}},
		{100_001, []string{"detect", "elect", "client"}},
	} {
		trial.ClockBoundUs = c.clockErrorUs
		if got := trial.TooShort(); !slices.Equal(got, c.omitted) {
			t.Errorf("clock error bound %d us: got omitted phases %v, want %v", c.clockErrorUs, got, c.omitted)
		}
		want := []string{"detect", "elect", "first_commit", "client", "recover", "catch_up"}
		want = slices.DeleteFunc(want, func(name string) bool { return slices.Contains(c.omitted, name) })
		slices.Sort(want)
		if got := slices.Sorted(maps.Keys(trial.PhasesMs())); !slices.Equal(got, want) {
			t.Errorf("clock error bound %d us: got phases %v, want %v", c.clockErrorUs, got, want)
		}
	}
}

// Results written before multi-host support have no clock error bound. They keep all their failover phases.
func TestTrialsWithoutClockErrorBoundKeepAllPhases(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "old")
	if err := resulttest.Write(dir, resulttest.Options{}); err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(dir, result.TrialsFile)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
	older := slices.Index(strings.Split(lines[0], ","), "clock_bound_us") // the later columns were added after it
	if older < 0 {
		t.Fatalf("got CSV header %q, want the column clock_bound_us", lines[0])
	}

	for i, line := range lines {
		fields := strings.Split(line, ",")
		lines[i] = strings.Join(fields[:older], ",")
	}

	text = []byte(strings.Join(lines, "\n") + "\n")
	err = errors.Join(os.WriteFile(path, text, 0o600), os.Remove(filepath.Join(dir, result.ChecksumsFile)))
	if err != nil {
		t.Fatal(err)
	}

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	i := slices.IndexFunc(r.Trials, func(t result.Trial) bool { return t.Kind == faultkind.LeaderKill })
	if got := r.Trials[i]; got.ClockBoundUs != 0 || len(got.PhasesMs()) != 6 {
		t.Errorf("got trial %+v with phases %v, want a clock error bound of 0 and all 6 phases", got, got.PhasesMs())
	}
}
