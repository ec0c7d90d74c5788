package proberecord

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
)

// injectedDelaysUs are added to each fsync or round trip. A probe measures how much the latency of a write grows with
// the delay, and infers the number of fsyncs or round trips on the write's critical path.
var injectedDelaysUs = []int64{20_000, 70_000}

// noisyMeasurements returns 20 rounds of latency measurements from a simulated busy host, with drift, exponential noise
// and occasional stalls. Each round has one measurement without a delay and one per injected delay.
func noisyMeasurements(random *rand.Rand, delayedStep Delayed, latency func(delayUs int64) int64) Count {
	c := Count{Of: delayedStep}
	for range 20 {
		drift := random.Int64N(30_000)
		var round []int64
		for _, delay := range append([]int64{0}, injectedDelaysUs...) {
			us := drift + latency(delay) + int64(2000*random.ExpFloat64())
			if random.IntN(20) == 0 {
				us += 500_000
			}
			round = append(round, us)
		}
		c.RoundsUs = append(c.RoundsUs, round)
	}
	return c
}

// newWriteProbe returns a probe of writes at the leader, with estimates computed from the given measurements.
func newWriteProbe(counts ...Count) *Probe {
	p := &Probe{
		Schema:   Schema,
		DelaysUs: injectedDelaysUs,
		Paths:    []Path{{Op: Write, At: Leader, Status: Served, Counts: counts}},
	}
	p.Estimate()
	return p
}

func TestEstimateRecoversTrueFsyncCount(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	coveringIntervals := 0
	integerEstimates := 0
	const probes = 200

	for i := range probes {
		want := int64(i % 5)
		p := newWriteProbe(noisyMeasurements(random, LeaderFsyncs, func(d int64) int64 { return want * d }))
		c := p.Write().Count(LeaderFsyncs)
		if math.Abs(c.Value-float64(want)) > 0.2 {
			t.Errorf("got estimate %+v, want %d fsyncs", c.Estimate, want)
		}
		if c.Low <= float64(want) && float64(want) <= c.High {
			coveringIntervals++
		}
		if n, ok := c.Whole(); ok {
			integerEstimates++
			if n != int(want) || p.LeaderDisk == Inconclusive || (p.LeaderDisk == Yes) != (want > 0) {
				t.Errorf("got %d fsyncs and LeaderDisk = %s, want %d fsyncs, and LeaderDisk = Yes only for a nonzero count", n,
					p.LeaderDisk, want)
			}
		}
	}

	if coveringIntervals < 0.92*probes || integerEstimates < 0.9*probes {
		t.Errorf("of %d confidence intervals, %d contain the true count and %d narrow it to one integer; "+
			"want at least 184 that contain the true count and 180 that narrow it to one integer", probes, coveringIntervals,
			integerEstimates)
	}
}

func TestConcurrentWorkDoesNotLowerRoundTripCount(t *testing.T) {
	c := noisyMeasurements(rand.New(rand.NewPCG(1, 2)), RoundTrips, func(d int64) int64 { return max(d, 15_000) })
	if got := newWriteProbe(c).Write().Count(RoundTrips); math.Abs(got.Value-1) > 0.1 {
		t.Errorf("got estimate %+v, want 1 round trip", got.Estimate)
	}
}

func TestNonlinearOrFractionalCountIsNotRounded(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	constantWait := newWriteProbe(noisyMeasurements(random, Fsyncs,
		func(d int64) int64 { return min(d, 1) * 35_000 })).Write().Count(Fsyncs)
	if _, ok := constantWait.Whole(); ok || constantWait.Linear() {
		t.Errorf("a constant wait was reported as proportional to the delay: estimates per delay %+v", constantWait.ByDelay)
	}
	p := newWriteProbe(noisyMeasurements(random, LeaderFsyncs, func(d int64) int64 { return d / 2 }))
	if _, ok := p.Write().Count(LeaderFsyncs).Whole(); ok || p.LeaderDisk != Inconclusive {
		t.Errorf("half an fsync per write: got LeaderDisk = %s, want an inconclusive result and no integer count",
			p.LeaderDisk)
	}
}

func TestWritesPerFsync(t *testing.T) {
	l := Load{Windows: []Window{{80, 10}, {70, 10}, {90, 10}, {80, 10}, {0, 10}, {160, 20}}}
	l.estimate()
	if *l.WritesPerFsync != (Estimate{8, 0, 9}) {
		t.Errorf("got %+v writes per fsync, want 8 with an interval of 0 to 9", l.WritesPerFsync)
	}
	l.Windows[2].Fsyncs = 0
	l.estimate()
	if l.WritesPerFsync != nil {
		t.Errorf("got %+v writes per fsync, want no estimate if a time window has no fsync", l.WritesPerFsync)
	}
}

func sampleProbeJSON() string {
	data, _ := json.Marshal(newWriteProbe(noisyMeasurements(rand.New(rand.NewPCG(1, 2)), Fsyncs,
		func(d int64) int64 { return d })))
	return string(data)
}

func TestParseNamesTheInvalidField(t *testing.T) {
	for want, replacement := range map[string][2]string{
		"schema":    {"probe/1", "probe/2"},
		"delays_us": {"[20000,", "[0,"},
		"paths":     {`"write"`, `"read"`},
		"rounds_us": {`"rounds_us":[`, `"rounds_us":[[1],`},
	} {
		_, err := Parse([]byte(strings.Replace(sampleProbeJSON(), replacement[0], replacement[1], 1)))
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want an error about %s", err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(sampleProbeJSON()))
	f.Fuzz(func(t *testing.T, data []byte) {
		if p, err := Parse(data); err == nil {
			if _, err := json.Marshal(p); err != nil {
				t.Errorf("the parsed probe cannot be encoded, so an estimate is not finite: %v", err)
			}
		}
	})
}
