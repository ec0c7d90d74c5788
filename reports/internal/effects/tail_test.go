package effects

import (
	"testing"

	"github.com/raftmark/raftmark/internal/stats"
)

func TestInconclusiveTailDoesNotSetTheAxis(t *testing.T) {
	median := stats.Comparison{Ratio: 1.27, Low: 1.2, High: 1.35, Outcome: stats.Worse}
	tail := stats.Comparison{Ratio: 1.7, Low: 0.5, High: 5, Outcome: stats.Inconclusive}
	if axis := ratioAxis([][]stats.Comparison{{median, tail}}); axis.Min < 0.8 || axis.Max > 1.5 {
		t.Errorf("got an axis from %v to %v, want it within 0.8 and 1.5", axis.Min, axis.Max)
	}

	tail.Low = 1.1
	tail.Outcome = stats.Worse
	if axis := ratioAxis([][]stats.Comparison{{median, tail}}); axis.Max < tail.High {
		t.Errorf("got an axis up to %v, want it to cover a decided tail up to %v", axis.Max, tail.High)
	}
}
