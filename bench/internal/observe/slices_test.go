package observe

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/loadgen"
)

func TestOperationBelongsToSliceInWhichItWasDue(t *testing.T) {
	s := NewStitch([]hostwatch.Span{{From: 100, To: 200}, {From: 500, To: 600}})
	op := func(due, done time.Duration) loadgen.Entry {
		return loadgen.Entry{Intended: due, Dispatched: due, Sent: -1, Done: done, Deadline: due + 1000}
	}
	var got []loadgen.Entry
	for e := range s.Ops(OpsOf([]loadgen.Entry{
		op(199, 550), op(200, 210), op(499, 510), op(500, 900), op(600, 610),
	})).All() {
		got = append(got, *e)
	}
	if want := []loadgen.Entry{op(199, 550), op(200, 600)}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	for at, want := range map[time.Duration]time.Duration{150: 150, 300: 200, 550: 250, 700: 300} {
		if got := s.At(at); got != want {
			t.Errorf("time %d: got %d, want %d", at, got, want)
		}
	}
}

func TestTrendIsMeasuredWithinEachSlice(t *testing.T) {
	for name, c := range map[string]struct {
		latency func(slice, position time.Duration) time.Duration
		want    float64
	}{
		"constant":             {func(_, _ time.Duration) time.Duration { return 100 }, 1},
		"drift between slices": {func(slice, _ time.Duration) time.Duration { return 100 + 50*slice }, 1},
		"growing queue":        {func(_, position time.Duration) time.Duration { return 100 + position }, 174.5 / 114.5},
		"slow start":           {func(_, position time.Duration) time.Duration { return 200 - position }, 125.5 / 185.5},
	} {
		var entries []loadgen.Entry
		var spans []hostwatch.Span
		for slice := range time.Duration(8) {
			spans = append(spans, hostwatch.Span{From: 1000 * slice, To: 1000*slice + 90})
			for position := range time.Duration(90) {
				due := 1000*slice + position
				entries = append(entries, loadgen.Entry{Intended: due, Done: due + 1000*c.latency(slice, position)})
			}
		}
		if got := Trends(OpsOf(entries), spans); !slices.Equal(got, slices.Repeat([]float64{c.want}, 8)) {
			t.Errorf("%s: got ratios %v, want %v in each slice", name, got, c.want)
		}
	}
}
