package lookup

import (
	"fmt"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// If the number of clients is an axis, the table compares the arms at one load level that lacks it.
func TestValueIsFoundIfItsLoadIsAnAxis(t *testing.T) {
	r := &result.Result{}
	for _, clients := range []int{1, 8} {
		r.Summary.Arms = append(r.Summary.Arms, result.Arm{
			Name:   fmt.Sprintf("closed.proposers=%d", clients),
			Closed: []result.ClosedPoint{{Proposers: clients, PayloadBytes: 128, PerS: 100 * float64(clients)}},
		})
	}

	s := model.New(r)
	for i, want := range []string{"100/s", "800/s"} {
		key := analysis.Key{Name: metric.Throughput, At: analysis.ClosedPoint(s.Arms[i].Closed[0])}
		if got := Text(Value(s, s.Arms[i], key)); got != want {
			t.Errorf("%s: got %q, want %q", s.Arms[i].Name, got, want)
		}
	}
}
