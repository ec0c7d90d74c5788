package experiment

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario"
)

// TestOrderIsABBA checks that the order of the arms changes from round to round, so that drift affects all arms
// equally.
func TestOrderIsABBA(t *testing.T) {
	armSequence := func(arms, runs int) string {
		var b strings.Builder
		var allArms []*Arm
		for _, name := range "ABC"[:arms] {
			allArms = append(allArms, NewArm(scenario.Arm{Name: string(name)}))
		}
		for run := range runs {
			for _, arm := range order(allArms, run+1) {
				b.WriteString(arm.Name)
			}
		}
		return b.String()
	}

	for _, c := range []struct {
		arms, runs int
		want       string
	}{{1, 3, "AAA"}, {2, 2, "ABBA"}, {2, 4, "ABBABAAB"}, {3, 2, "ABCCBA"}, {3, 4, "ABCCBABCAACB"}} {
		if got := armSequence(c.arms, c.runs); got != c.want {
			t.Errorf("%d arms, %d runs: got %s, want %s", c.arms, c.runs, got, c.want)
		}
	}
}
