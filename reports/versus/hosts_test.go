package versus_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/versus"
)

// addHosts adds three node hosts and a load generator host to a result, and applies change to the host of node 3.
func addHosts(r *result.Result, change func(*result.Host)) *result.Result {
	for node := range uint64(3) {
		h := result.Host{Name: fmt.Sprintf("vm%d", node), Node: node + 1, Program: strings.Repeat("a", 64)}
		h.Environment = result.Environment{CPUs: 4, CPUModel: "x", OS: "linux", Kernel: "6.1.0", Filesystem: "ext4"}
		h.Network = result.HostNetwork{Congestion: "cubic", ReceiveBuffer: 1 << 20, SendBuffer: 1 << 20, MTU: 1500}
		r.Manifest.Hosts = append(r.Manifest.Hosts, h)
	}
	r.Manifest.Hosts = append(r.Manifest.Hosts, result.Host{Name: "local", Network: r.Manifest.Hosts[0].Network})
	change(&r.Manifest.Hosts[2])
	return r
}

// A difference in just one of three hosts may explain the whole difference between two results.
func TestCompareChecksEveryHost(t *testing.T) {
	gen := newResultGenerator(t)
	noChange := func(*result.Host) {}
	base := addHosts(gen.result(1, 6, 1), noChange)
	type h = *result.Host

	for text, change := range map[string]func(h){
		"node 3's processor 2 × x, not 4 × x":                    func(h h) { h.Environment.CPUs = 2 },
		"node 3's file system xfs, not ext4":                     func(h h) { h.Environment.Filesystem = "xfs" },
		"node 3's congestion control bbr, not cubic":             func(h h) { h.Network.Congestion = "bbr" },
		"up to 1 MiB in, 2 MiB out, not up to 1 MiB":             func(h h) { h.Network.SendBuffer = 2 << 20 },
		"node 3's MTU 9000, not 1500":                            func(h h) { h.Network.MTU = 9000 },
		"node 3's limits 2 GiB":                                  func(h h) { h.Environment.MemoryLimitBytes = 1 << 31 },
		"nodes on 2 hosts, not 3 hosts":                          func(h h) { h.Name = "vm1" },
		"load generator beside node 3, not on a host of its own": func(h h) { h.Name = "local" },
	} {
		_, err := versus.Compare(base, []*result.Result{addHosts(gen.result(2, 6, 1), change)}, versus.Options{})
		var conditionsErr *versus.ConditionsError
		if !errors.As(err, &conditionsErr) || !strings.Contains(err.Error(), text) {
			t.Errorf("got %v, want a ConditionsError containing %q", err, text)
		}
	}

	candidate := addHosts(gen.result(2, 6, 1), noChange)
	candidate.Manifest.Hosts[3].Network.Congestion = "bbr"
	_, err := versus.Compare(base, []*result.Result{candidate}, versus.Options{})
	if err == nil || !strings.Contains(err.Error(), "the load generator's congestion control bbr, not cubic") {
		t.Errorf("got %v, want an error that names the load generator's congestion control", err)
	}
	if _, err := versus.Compare(base, []*result.Result{gen.result(2, 6, 1)}, versus.Options{}); err == nil {
		t.Error("got no error when comparing a three-host result with a single-host result")
	}

	for text, change := range map[string]func(h){
		"node 3's kernel":  func(h h) { h.Environment.Kernel = "6.2.0" },
		"node 3's program": func(h h) { h.Program = strings.Repeat("b", 64) },
	} {
		c := compare(t, versus.Options{}, base, addHosts(gen.result(2, 6, 1), change))
		if !strings.Contains(c.Text(), text) {
			t.Errorf("a software difference is not reported: want %q in\n%s", text, c.Text())
		}
	}

	text := compare(t, versus.Options{}, base, addHosts(gen.result(2, 6, 1), noChange)).Text()
	if strings.Contains(strings.ReplaceAll(text, "drift of the host", ""), "host") {
		t.Errorf("identical hosts are reported as different:\n%s", text)
	}
}

func TestCompareNamesSMTAndGovernorIfBothResultsRecordThem(t *testing.T) {
	gen := newResultGenerator(t)
	candidate := gen.result(2, 6, 1)
	candidate.Manifest.Environment.SMT = "on"
	candidate.Manifest.Environment.Governor = "powersave"

	for _, recorded := range []bool{false, true} {
		base := gen.result(2, 6, 1)
		if recorded {
			base.Manifest.Environment.SMT = "off"
			base.Manifest.Environment.Governor = "performance"
		}
		text := compare(t, versus.Options{}, base, candidate).Text()
		if strings.Contains(text, "SMT") != recorded || strings.Contains(text, "powersave") != recorded {
			t.Errorf("want both settings to be named: %t\n%s", recorded, text)
		}
	}
}

func TestOutagesAreNotComparedIfTheRoundTripsChangedTheElectionTimeout(t *testing.T) {
	type side struct {
		tripUs  float64 // 0 for a result of 0.5.0
		timeout string
	}

	gen := newResultGenerator(t)
	measure := func(seed uint64, s side, outageFactor float64) *result.Result {
		r := addHosts(gen.result(seed, 6, 1), func(*result.Host) {})
		for i := 0; s.tripUs > 0 && i < len(r.Manifest.Hosts); i++ {
			r.Manifest.Hosts[i].RoundTripsUs = []float64{s.tripUs, s.tripUs, s.tripUs, s.tripUs}
			r.Manifest.Hosts[i].RoundTripsUs[i] = 0
		}
		for _, arm := range r.Summary.Arms {
			arm.Config["election"] = map[string]any{"min": s.timeout}
		}
		for i := range r.Trials {
			r.Trials[i].OutageMs *= outageFactor
		}
		return r
	}

	for name, c := range map[string]struct {
		was, now side
		want     result.GateOutcome
	}{
		"adjacent steps":   {side{31_900, "320ms"}, side{32_100, "480ms"}, result.GateInconclusive},
		"base of 0.5.0":    {side{0, "170ms"}, side{17_000, "240ms"}, result.GateInconclusive},
		"same timeout":     {side{31_900, "480ms"}, side{32_100, "480ms"}, result.GateFailed},
		"one own timeout":  {side{31_000, "320ms"}, side{31_900, "1s"}, result.GateFailed},
		"two own timeouts": {side{31_900, "500ms"}, side{32_100, "1s"}, result.GateFailed},
	} {
		comparison := compare(t, versus.Options{}, measure(1, c.was, 1), measure(2, c.now, 4))
		got, lines, err := checkLimits(comparison, []gate.Limit{{Metric: "outage", Most: 0.1}})
		explained := strings.Contains(comparison.Text(), "different election timeouts")
		if err != nil || got != c.want || explained != (c.want == result.GateInconclusive) {
			t.Errorf("%s: got the gate %d with %q and the error %v, want %d", name, got, lines, err, c.want)
		}
	}
}
