package overview

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

func TestBurstAfterAKillDoesNotSetTheAxis(t *testing.T) {
	for peak, cut := range map[float64]bool{350_000: true, 40_000: false} {
		var rate drawing.Series
		rate.Add(0, 0)
		rate.Add(1, peak)

		axis := rateAxis(drawing.Panel{Series: []drawing.Series{rate}}, 26_700)
		if axis.Min != 0 || axis.Max < 40_000 || axis.Max > 60_000 || strings.Contains(axis.Label, "peak") != cut {
			t.Errorf("peak %v: got %+v, want 0 to about twice the offered rate, and a label for a peak beyond", peak, axis)
		}
	}
}
