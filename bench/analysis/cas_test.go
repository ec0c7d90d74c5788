package analysis

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestCASTextCountsThoseThatChangedNothing(t *testing.T) {
	some := result.Arm{CAS: result.CASCounts{Swapped: 84, Unswapped: 16}}
	none := result.Arm{CAS: result.CASCounts{Swapped: 50}}

	for want, arms := range map[string][]result.Arm{
		"16 of 100 (16%) found":               {some, {}},
		"16 of 150 (0% to 16% per arm) found": {some, none},
		"all 50 wrote":                        {none},
	} {
		if got := CASText(&result.Summary{Arms: arms}); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want it to begin with %q", got, want)
		}
	}
	if got := CASText(&result.Summary{Arms: []result.Arm{{}}}); got != "" {
		t.Errorf("got %q without compare-and-sets, want no text", got)
	}
}
