package hostwatch

import (
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/finding"
)

func TestDiskStallExcludesWaitsCausedByWrites(t *testing.T) {
	const waitStart = 500 * ms
	for _, c := range []struct {
		name string
		wait time.Duration
		// The disk writes bytesBefore bytes just before the wait. The waiting requests write bytesDuring bytes.
		inFlight, bytesBefore, bytesDuring, discards uint64
		unsampled                                    bool // the disk counters are not sampled during the wait
		want                                         []Span
	}{
		{name: "stall", wait: 150 * ms, inFlight: 3, bytesDuring: 12 << 10, want: []Span{{waitStart, waitStart + 140*ms}}},
		{name: "no samples during the wait", wait: 150 * ms, inFlight: 3, unsampled: true},
		{name: "idle disk", wait: 150 * ms},
		{name: "short wait", wait: 60 * ms, inFlight: 3},
		{name: "large write", wait: 150 * ms, inFlight: 3, bytesDuring: 32 << 20},
		{name: "flush after a large write", wait: 150 * ms, inFlight: 1, bytesBefore: 32 << 20},
		{name: "discard", wait: 150 * ms, inFlight: 3, discards: 1},
	} {
		var detector diskStalls
		var got []Span
		reading := diskReading{inFlight: c.inFlight}
		for reading.at = 10 * ms; reading.at < time.Second; reading.at += 10 * ms {
			if reading.at <= waitStart || reading.at >= waitStart+c.wait {
				reading.completed = reading.completed + 10
				reading.bytes = reading.bytes + 100<<10
			} else if c.unsampled {
				continue
			}

			switch reading.at {
			case 100 * ms: // this large write and discard are too early to have caused the wait
				reading.bytes = reading.bytes + 1<<30
				reading.discards = reading.discards + 1
			case waitStart - 20*ms:
				reading.bytes += c.bytesBefore
			case waitStart + c.wait:
				reading.bytes = reading.bytes + c.bytesDuring
				reading.discards = reading.discards + c.discards
			}

			if stall, ok := detector.add(reading); ok {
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
		"slow disk, then a stall": {append(slices.Repeat([]time.Duration{50 * ms}, 40), 200*ms),
			[]Span{{2010 * ms, 2200 * ms}}},
	} {
		var detector diskStalls
		var got []Span
		reading := diskReading{at: 10 * ms, inFlight: 1}
		for _, wait := range append(c.waits, 10*ms, 10*ms) {
			for end := reading.at + wait; reading.at < end; reading.at += 10 * ms {
				if stall, ok := detector.add(reading); ok {
					got = append(got, stall)
				}
			}
			reading.completed++
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got the stalls %v, want %v", name, got, c.want)
		}
	}
}

// A finding is a warning about the host. A disturbance is a finding that justifies repeating the measurement.
func TestDiskStallIsReportedAsDisturbance(t *testing.T) {
	stall := Span{850 * ms, 1050 * ms}
	window := meterWithSamples(func(i int, s *Sample) {
		if i == 10 {
			s.DiskStalls = []Span{stall}
		}
	}).Between(0, time.Minute)
	if got := window.Disturbances(); len(got) != 1 || got[0].Code != finding.DiskStalled ||
		got[0].Values["max_ms"] != 200.0 ||
		len(window.Findings()) != 1 || !slices.Equal(window.Stalls(), []Span{stall}) {
		t.Errorf("got disturbances %v, findings %v and stalls %v; want one disk stall of 200 ms in each", got,
			window.Findings(),
			window.Stalls())
	}
}
