package cluster

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
)

// The offset of a remote clock is sampled every half second, and event times are converted to local time with it. A
// change in the offset must not reorder events that are a millisecond apart.
func TestClockConversionPreservesEventSpacing(t *testing.T) {
	const ms = time.Millisecond
	toLocal := func(at time.Duration) (time.Duration, time.Duration) {
		if at < 1250*ms {
			return at + 10*ms, 2 * ms
		}
		return at + 7*ms, 2 * ms
	}

	var events []TimedEvent
	for _, at := range []time.Duration{1249 * ms, 1250 * ms, 1252 * ms, 1900 * ms} {
		events = append(events, TimedEvent{Event: server.EventRecord{TimeNs: int64(at)}})
	}

	convert(events, toLocal)
	want := []struct{ at, clockErrorBound time.Duration }{
		{1259 * ms, 2 * ms}, {1260 * ms, 5 * ms}, {1262 * ms, 5 * ms}, // converted with the first offset
		{1907 * ms, 2 * ms},
	}
	for i, w := range want {
		if at := time.Duration(events[i].Event.TimeNs); at != w.at || events[i].ClockBound != w.clockErrorBound {
			t.Errorf("event %d: got %v ± %v, want %v ± %v", i, at, events[i].ClockBound, w.at, w.clockErrorBound)
		}
	}
}

// The remote host's clock runs 50 ppm fast, so it gains 3 ms per minute. Without correction, the traces of an entry's
// commit stages would count this drift as message latency.
func TestSampledStagesAreCorrectedForClockDrift(t *testing.T) {
	toLocal := func(at time.Duration) (time.Duration, time.Duration) {
		return at - time.Second - at/20_000, 100*time.Microsecond + at/1_000_000
	}
	trace := func(at time.Duration) replica.Trace {
		return replica.Trace{
			Proposed:  replica.NotSeen,
			Batched:   replica.NotSeen,
			Appended:  replica.NotSeen,
			Answered:  replica.NotSeen,
			Received:  at,
			Writing:   at + 20,
			Durable:   at + 400,
			Committed: replica.NotSeen,
			Applied:   replica.NotSeen,
			Peers:     []replica.TracePeer{{Sent: at + 5, Acked: replica.NotSeen}},
		}
	}

	stages := server.StagesAnswer{
		StartedNs:    int64(10 * time.Second),
		ClockErrorNs: 300,
		Traces:       []replica.Trace{trace(0), trace(time.Minute)},
	}

	convertStages(&stages, toLocal)
	for i, at := range []time.Duration{10 * time.Second, 70 * time.Second} {
		got := stages.Traces[i]
		if want, _ := toLocal(at); time.Duration(stages.StartedNs)+got.Received != want {
			t.Errorf("entry %d: received at %v, want %v", i, time.Duration(stages.StartedNs)+got.Received, want)
		}
		if got.Durable-got.Received != 400 || got.Peers[0].Sent-got.Received != 5 || got.Proposed != replica.NotSeen ||
			got.Peers[0].Acked != replica.NotSeen {
			t.Errorf("entry %d: the intervals between its stages changed: %+v", i, got)
		}
	}

	if want := int64(300 + 100*time.Microsecond + 70*time.Microsecond); stages.ClockErrorNs != want {
		t.Errorf("got a clock error bound of %d ns, want %d ns, the maximum over all entries", stages.ClockErrorNs, want)
	}
}
