package loadgen

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

func TestBetweenOrdersTiesAndDistantTimes(t *testing.T) {
	for _, far := range []time.Duration{0, 1 << 60} {
		random := rand.New(rand.NewPCG(1, 2))
		trace := NewTrace(1, 5000)
		var got, want []Entry
		for _, seq := range random.Perm(5000) {
			e := Entry{Seq: uint64(seq), Intended: time.Duration(random.IntN(500)) + time.Duration(seq%2)*far}
			trace.add(&e)
			want = append(want, e)
		}
		slices.SortFunc(want, func(a, b Entry) int { return bySchedule(&a, &b) })

		for e := range trace.Between(-Forever, Forever) {
			got = append(got, *e)
		}
		if !slices.Equal(got, want) {
			t.Errorf("times %v apart: the entries are not in the order of their schedule", far)
		}
	}
}
