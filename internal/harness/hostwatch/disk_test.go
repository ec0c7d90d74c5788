package hostwatch

import (
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/finding"
)

func TestDiskStallExcludesWaitsCausedByWrites(t *testing.T) {
	const from = 500 * ms
	for _, c := range []struct {
		name string
		wait time.Duration
		// bytesBefore is written just before the wait, and bytesDuring is written by the waiting requests.
		inFlight, bytesBefore, bytesDuring, discards uint64
		unsampled                                    bool // the disk counters are not sampled during the wait
		want                                         []Span
	}{
		{name: "stall", wait: 150 * ms, inFlight: 3, bytesDuring: 12 << 10, want: []Span{{from, from + 140*ms}}},
		{name: "no readings", wait: 150 * ms, inFlight: 3, unsampled: true},
		{name: "idle disk", wait: 150 * ms},
		{name: "short wait", wait: 60 * ms, inFlight: 3},
		{name: "large write", wait: 150 * ms, inFlight: 3, bytesDuring: 32 << 20},
		{name: "flush after a large write", wait: 150 * ms, inFlight: 1, bytesBefore: 32 << 20},
		{name: "discard", wait: 150 * ms, inFlight: 3, discards: 1},
	} {
		var d diskStalls
		var got []Span
		r := diskReading{inFlight: c.inFlight}
		for r.at = 10 * ms; r.at < time.Second; r.at += 10 * ms {
			if r.at <= from || r.at >= from+c.wait {
				r.completed, r.bytes = r.completed+10, r.bytes+100<<10
			} else if c.unsampled {
				continue
			}
			switch r.at {
			case 100 * ms: // this large write and discard are too early to have caused the wait
				r.bytes, r.discards = r.bytes+1<<30, r.discards+1
			case from - 20*ms:
				r.bytes += c.bytesBefore
			case from + c.wait:
				r.bytes, r.discards = r.bytes+c.bytesDuring, r.discards+c.discards
			}
			if stall, ok := d.add(r); ok {
				got = append(got, stall)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got the stalls %v, want %v", c.name, got, c.want)
		}
	}
}

func TestConsecutiveWaitsFormOneStall(t *testing.T) {
	for name, c := range map[string]struct {
		waits []time.Duration // times between completions; requests are always in flight
		want  []Span
	}{
		"consecutive long waits": {[]time.Duration{50 * ms, 90 * ms, 80 * ms}, []Span{{10 * ms, 220 * ms}}},
		"separate waits":         {[]time.Duration{80 * ms, 10 * ms, 80 * ms}, nil},
		"short waits":            {slices.Repeat([]time.Duration{20 * ms}, 20), nil},
		"slow disk":              {slices.Repeat([]time.Duration{50 * ms}, 40), nil},
		"slow, then stall": {append(slices.Repeat([]time.Duration{50 * ms}, 40), 200*ms),
			[]Span{{2010 * ms, 2200 * ms}}},
	} {
		var d diskStalls
		var got []Span
		r := diskReading{at: 10 * ms, inFlight: 1}
		for _, wait := range append(c.waits, 10*ms, 10*ms) {
			for end := r.at + wait; r.at < end; r.at += 10 * ms {
				if stall, ok := d.add(r); ok {
					got = append(got, stall)
				}
			}
			r.completed++
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got the stalls %v, want %v", name, got, c.want)
		}
	}
}

func TestDiskStallIsADisturbance(t *testing.T) {
	stall := Span{850 * ms, 1050 * ms}
	w := meterWithSamples(func(i int, s *Sample) {
		if i == 10 {
			s.DiskStalls = []Span{stall}
		}
	}).Between(0, time.Minute)
	if got := w.Disturbances(); len(got) != 1 || got[0].Code != finding.DiskStalled || got[0].Values["max_ms"] != 200.0 ||
		len(w.Findings()) != 1 || !slices.Equal(w.Stalls(), []Span{stall}) {
		t.Errorf("got disturbances %v, findings %v and stalls %v; want one disk stall of 200 ms in each", got, w.Findings(),
			w.Stalls())
	}
}
