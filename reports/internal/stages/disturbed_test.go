package stages

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
)

func TestOnlyStagesThatLackDisturbedWritesGetANote(t *testing.T) {
	for writes, want := range map[int]bool{830: true, 1000: false} {
		a := &model.Arm{}
		a.StagesUs = map[string]result.Quantiles{"answered": {N: writes}}
		a.Steady = &result.Steady{
			CommitUs: result.Quantiles{N: 830},
			Whole:    &result.RunLatencies{CommitUs: result.Quantiles{N: 1000}},
		}
		if got := DisturbedNote(a); (got != "") != want {
			t.Errorf("stages of %d of 1000 writes: got the note %q", writes, got)
		}
	}
}
