package overview

import (
	"fmt"
	"testing"

	"github.com/raftmark/raftmark/bench"
)

func TestLatencyKeepsLongerRoundsForARateOrAThreshold(t *testing.T) {
	for given, want := range map[string]string{
		"":          "10 of 600ms after 150ms",
		"warmup":    "10 of 600ms after 300ms",
		"rate":      "5 of 2.4s after 300ms",
		"threshold": "5 of 2.4s after 300ms",
	} {
		s, _, err := bench.LoadScenarioWith("latency", nil)
		if err != nil {
			t.Fatal(err)
		}
		Shorten(&s)
		Size(&s, Host{}, func(flag string) bool { return flag == given })

		if err := s.Validate(); err != nil {
			t.Errorf("given %q: %v", given, err)
		}
		if got := fmt.Sprintf("%d of %s after %s", s.Runs, s.Steady, s.Warmup); got != want || s.Interleave != "slices" {
			t.Errorf("given %q: got rounds %s in %s, want %s in slices", given, got, s.Interleave, want)
		}
	}
}
