package overview

import (
	"fmt"
	"testing"

	"github.com/raftmark/raftmark/bench"
)

func TestLatencyKeepsLongerRoundsForARateOrAThreshold(t *testing.T) {
	for given, want := range map[string]string{"": "7 of 1s", "rate": "5 of 2.4s", "threshold": "5 of 2.4s"} {
		s, _, err := bench.LoadScenarioWith("latency", nil)
		if err != nil {
			t.Fatal(err)
		}
		Shorten(&s)
		Size(&s, Host{}, func(flag string) bool { return flag == given })

		if got := fmt.Sprintf("%d of %s", s.Runs, s.Steady); got != want || s.Interleave != "slices" {
			t.Errorf("given %q: got rounds %s in %s, want %s in slices", given, got, s.Interleave, want)
		}
	}
}
