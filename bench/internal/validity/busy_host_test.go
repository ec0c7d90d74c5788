package validity

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/loadgen"
)

const second, ms = time.Second, time.Millisecond

// measure simulates a steady phase of 4 s at 1,000 ops/s. host changes each sample of the host.
func measure(change func(*loadgen.Entry), host func(*hostwatch.Sample)) *observe.Steady {
	var samples hostwatch.Window
	for at := time.Duration(0); at < 4*second; at += 200 * ms {
		sample := hostwatch.Sample{From: at, To: at + 200*ms}
		host(&sample)
		samples = append(samples, sample)
	}
	phase := observe.SteadyPhase{
		Ops:          observe.OpsOf(benchtest.Ops(0, 4*second, change)),
		To:           4 * second,
		Interference: samples.Interference(),
	}
	return observe.Pool(phase.Record(1, nil))
}

func busyFrom(from time.Duration) func(*hostwatch.Sample) {
	return func(s *hostwatch.Sample) {
		if s.From >= from {
			s.Others = 0.5
		}
	}
}

// queueFrom lets a queue grow, so that the system serves 1/(1+growth) of the load.
func queueFrom(from time.Duration, growth float64) func(*loadgen.Entry) {
	return func(e *loadgen.Entry) { e.Done += time.Duration(growth * float64(max(0, e.Intended-from))) }
}

func diskStall(s *hostwatch.Sample) {
	if s.From == 3800*ms {
		s.DiskStalls = []hostwatch.Span{{From: 2500 * ms, To: 4 * second}}
	}
}

func TestOnlyTheSystemsOwnSymptomsFail(t *testing.T) {
	idle := func(*hostwatch.Sample) {}
	lateFrom := func(from time.Duration) func(*loadgen.Entry) {
		return func(e *loadgen.Entry) {
			if e.Intended >= from {
				const lag = 1500 * time.Microsecond
				e.Dispatched = e.Dispatched + lag
				e.Sent = e.Sent + lag
				e.Done = e.Done + lag
			}
		}
	}

	for _, c := range []struct {
		name   string
		change func(*loadgen.Entry)
		host   func(*hostwatch.Sample)
		want   string
	}{
		{"queue on an idle host", queueFrom(2*second, 1), idle, "rate-not-achieved/overload latency-drift/overload"},
		{"queue only while the host is busy", queueFrom(2*second, 1), busyFrom(2 * second),
			"rate-not-achieved/warning latency-drift/warning"},
		{"small backlog while the disk stalls", queueFrom(2500*ms, 0.1), diskStall,
			"rate-not-achieved/warning latency-drift/warning"},
		{"large backlog while the disk stalls", queueFrom(2500*ms, 1), diskStall,
			"rate-not-achieved/overload latency-drift/warning"},
		{"slowly growing queue, busy at first", queueFrom(0, 0.005), func(s *hostwatch.Sample) {
			if s.From < 2*second {
				s.Others = 0.5
			}
		}, "latency-drift/invalid"},
		{"growing queue, always busy", queueFrom(0, 0.05), busyFrom(0), "rate-not-achieved/invalid latency-drift/invalid"},
		{"half of the rate, with a neighbor", queueFrom(0, 1), busyFrom(2 * second),
			"rate-not-achieved/overload latency-drift/overload"},
		{"half of the rate, with a disk stall", queueFrom(0, 1), diskStall,
			"rate-not-achieved/overload latency-drift/overload"},
		{"slowly growing queue, with a neighbor", queueFrom(0, 0.005), busyFrom(2 * second), "latency-drift/invalid"},
		{"two thirds of the rate on half of the CPUs", queueFrom(0, 0.5), busyFrom(0),
			"rate-not-achieved/invalid latency-drift/invalid"},
		{"a third of the rate on half of the CPUs", queueFrom(0, 2), busyFrom(0),
			"rate-not-achieved/overload latency-drift/overload"},
		{"small backlog, always busy", queueFrom(2500*ms, 0.1), busyFrom(0),
			"rate-not-achieved/warning latency-drift/warning"},
		{"backlog in the last second, on an idle host", queueFrom(3*second, 0.1), idle, "rate-not-achieved/overload"},
		{"backlog in the last second, always busy", queueFrom(3*second, 0.1), busyFrom(0), "rate-not-achieved/warning"},
		{"late generator on an idle host", lateFrom(0), idle, "generator-late/invalid"},
		{"late generator only while the host is busy", lateFrom(1600 * ms), busyFrom(1600 * ms), ""},
		{"late generator also in undisturbed time", lateFrom(0), busyFrom(2 * second), "generator-late/invalid"},
		{"late generator, always busy", lateFrom(0), busyFrom(0), ""},
		{"failure in undisturbed time", func(e *loadgen.Entry) { benchtest.End(e, e.Seq == 7, loadgen.Shed) },
			busyFrom(2 * second), "not-acknowledged/overload"},
		{"failure in disturbed time", func(e *loadgen.Entry) { benchtest.End(e, e.Seq == 3000, loadgen.Shed) },
			busyFrom(2 * second), "not-acknowledged/invalid"},
	} {
		_, found := measure(c.change, c.host).Summary()
		var got []string
		for _, f := range Judge(found, Conditions{}) {
			got = append(got, fmt.Sprintf("%s/%s", f.Code, f.Severity))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %s, want %q", c.name, got, c.want)
		}
	}
}

func TestEvidenceAboutTheHostSelectsTheTimeOfAbsoluteNumbers(t *testing.T) {
	slowFrom2500 := func(e *loadgen.Entry) {
		if e.Intended >= 2500*ms {
			e.Done += 60 * ms
		}
	}

	for _, c := range []struct {
		name                string
		host                func(*hostwatch.Sample)
		operations          int
		slow, bound, paired bool
	}{
		{"idle", func(*hostwatch.Sample) {}, 4000, true, false, false},
		{"busy at the end", busyFrom(2600 * ms), 2400, false, false, true},
		{"mostly busy", busyFrom(600 * ms), 4000, true, true, false},
		{"disk stall, which can be the system's own", diskStall, 4000, true, false, false},
	} {
		s := measure(slowFrom2500, c.host)
		sum, _ := s.Summary()
		run := s.Runs[0]
		got := []bool{*sum.ResponseUs.P99 > 50_000, sum.Disturbed, run.Whole != nil}
		if !slices.Equal(got, []bool{c.slow, c.bound, c.paired}) || sum.ResponseUs.N != c.operations ||
			run.ResponseUs.N != c.operations || run.Disturbed != c.bound {
			t.Errorf("%s: got %d operations, and slow, bound and whole = %v", c.name, sum.ResponseUs.N, got)
		}
		if sum.OK != 4000 || sum.Stalls != 1 || (c.paired && *run.Whole.ResponseUs.P99 < 50_000) {
			t.Errorf("%s: got %+v and %+v, want counts, stalls and ratios from all operations", c.name, sum, run.Whole)
		}
	}
}
