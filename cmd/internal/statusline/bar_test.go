package statusline

import (
	"strings"
	"testing"
	"time"
)

func TestBarFollowsTheEstimateAndNeverMovesBack(t *testing.T) {
	var bar Bar
	for _, step := range []struct {
		elapsedS, leftS int
		want            string
	}{
		{0, 100, "░░░░░░░░░░░░░░░░  0%  1m40s left"},
		{50, 50, "████████░░░░░░░░ 50%  50s left"},
		{50, 400, "████████░░░░░░░░ 50%  6m40s left"},
		{250, 200, "████████████░░░░ 75%  3m20s left"},
		{500, 0, "████████████░░░░ 75%  8m20s so far"},
	} {
		got := bar.Advance(time.Duration(step.elapsedS)*time.Second, time.Duration(step.leftS)*time.Second)
		if strings.TrimSpace(got) != step.want {
			t.Errorf("got %q, want %q", got, step.want)
		}
	}
}
