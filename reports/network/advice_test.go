package network_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/network"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// model returns the p99 of a stack in milliseconds, and its capacity in writes per second.
type model func(stack string, rtt, loss float64) (p99, capacity float64)

// windowLimited is a model in which only FEC avoids retransmissions, and only BBR and FEC keep their window.
func windowLimited(stack string, rtt, loss float64) (p99, capacity float64) {
	switch {
	case loss == 0 || rtt == 10 || stack == stacks.FEC:
		return rtt + 5, 8000
	case stack == stacks.BBR:
		return 2*rtt + 5, 6789
	}
	return 2*rtt + 5, 321
}

// writeAdvice writes a study with all loads for round trips of 10 and 50 ms, and the given loss rates in percent.
func writeAdvice(t *testing.T, m model, amend func(stacks.Load, *result.Summary), losses ...float64) string {
	t.Helper()
	dir := t.TempDir()
	for _, load := range []stacks.Load{stacks.Capacity(), stacks.Heavy(), stacks.Light()} {
		part := t.TempDir()
		err := resulttest.WriteNetworks(part, resulttest.NetworkOptions{
			RoundTripsMs: []float64{10, 50},
			LossPercent:  losses,
			Stacks:       stacks.All(),
			P99Ms: func(stack string, rtt, loss float64) float64 {
				p99, capacity := m(stack, rtt, loss)
				if load == stacks.Heavy() && capacity < load.PerS {
					return 0 // not measured
				}
				return p99
			},
			Amend: func(rtt, loss float64, s *result.Summary) {
				for i := range s.Arms {
					arm := &s.Arms[i]
					arm.Config["load"] = map[string]any{"payload": fmt.Sprintf("%dB", load.PayloadBytes)}
					_, capacity := m(strings.TrimPrefix(arm.Name, stacks.ArmPrefix), rtt, loss)
					arm.Steady.OfferedPerS = load.PerS
					arm.Steady.AchievedPerS = min(load.PerS, capacity)
					if capacity < load.PerS {
						s.Verdict = result.VerdictInvalid
						arm.Validity = []string{"run 2: achieved 120.0/s of 200.0/s offered: below 99 %"}
					}
				}
				if amend != nil {
					amend(load, s)
				}
			},
		})
		if err != nil {
			t.Fatal(err)
		}

		cells, _ := filepath.Glob(filepath.Join(part, "cells", "*"))
		for _, cell := range cells {
			if err := os.CopyFS(filepath.Join(dir, "cells", filepath.Base(cell)+"-"+load.Name), os.DirFS(cell)); err != nil {
				t.Fatal(err)
			}
		}
	}
	return dir
}

func readStudy(t *testing.T, dir string) (s *network.Study, html string) {
	t.Helper()
	s, err := network.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	page, err := s.Write()
	if err != nil {
		t.Fatal(err)
	}
	return s, reporttest.Read(t, page)
}

func TestAdviceNamesStackP99AndCapacity(t *testing.T) {
	t.Parallel()
	dir := writeAdvice(t, windowLimited, nil, 0, 1)
	// The cells of an earlier release's study in the same directory are ignored.
	if err := resulttest.WriteNetworks(dir, resulttest.NetworkOptions{}); err != nil {
		t.Fatal(err)
	}
	_, html := readStudy(t, dir)
	contains(t, html, ">OK</b>", "in 7 of 8 cells, TLS with BBR in 8", "decided in 8 of 8 cells",
		"320/s", "6,800/s", "≥ 8,000/s", "transport: quic, quic_fec: true", "Left out: 9 networks")
	contains(t, reporttest.Read(t, dir, "figures", "stack-to-use.csv"),
		"heavy,50,1,quic/fec,true,", "light,10,1,tls/cubic,true,")
	contains(t, html, "overloaded", "105 ms", "55.0 ms", "1.91 [")
}

func TestAdviceNamesCustomNodesAndPayload(t *testing.T) {
	t.Parallel()
	dir := writeAdvice(t, windowLimited, func(_ stacks.Load, s *result.Summary) {
		for i := range s.Arms {
			s.Arms[i].Config["nodes"] = 5
			s.Arms[i].Config["load"] = map[string]any{"payload": "4KiB"}
		}
	}, 0)

	s, html := readStudy(t, dir)
	contains(t, s.Title(), "(5 nodes, 4 KiB values)")
	contains(t, html, "200 writes of 4 KiB", "2,000 writes of 4 KiB", "Capacity counts writes of 4 KiB")
}

const fecFrom = "Use TLS with BBR by default. QUIC with FEC is faster from a "

func TestTitleSaysHowMuchBandwidthTheFasterStackNeeds(t *testing.T) {
	t.Parallel()
	dir := writeAdvice(t, windowLimited, nil, 0, 1)
	for bandwidth, carries := range map[string]bool{"2500kB": true, "3MB": false, "4MB": true, "8MB": true} {
		limited := writeAdvice(t, windowLimited, func(_ stacks.Load, s *result.Summary) {
			for _, arm := range s.Arms {
				arm.Config["link"] = map[string]any{"delay": "25ms", "loss": .01, "bandwidth": bandwidth + "/s"}
			}
			if !carries {
				s.Verdict = result.VerdictInvalid
				s.Arms[len(s.Arms)-1].Validity = []string{"run 2: achieved 120.0/s of 200.0/s offered: below 99 %"}
			}
		}, 1)
		cell := os.DirFS(filepath.Join(limited, "cells", "128B-rtt50ms-loss1-heavy"))
		if err := os.CopyFS(filepath.Join(dir, "cells", bandwidth+"-heavy"), cell); err != nil {
			t.Fatal(err)
		}
	}

	_, html := readStudy(t, dir)
	contains(t, html, fecFrom+"50 ms round trip and 1% loss, if each link has spare bandwidth (2 times the heavy load",
		"TLS with BBR in 12", "QUIC with FEC in 11", "50 ms, 1% loss, 3 MB/s, heavy")
	if n := strings.Count(reporttest.Read(t, dir, "figures", "stack-to-use.csv"), "heavy,50,1,"); n != 1 {
		t.Errorf("got %d entries for one place in the chart, want 1", n)
	}
}

func TestAdviceTitle(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	const ample = " loss, if bandwidth is not a limit"
	where := func(applies func(rtt, loss float64) bool) model {
		return func(stack string, rtt, loss float64) (float64, float64) {
			if applies(rtt, loss) {
				return windowLimited(stack, 50, 1)
			}
			return 55, 8000
		}
	}

	for want, m := range map[string]model{
		fecFrom + "50 ms round trip and 0.1%" + ample: windowLimited,
		fecFrom + "10 ms round trip and 1%" + ample:   where(func(_, loss float64) bool { return loss == 1 }),
		fecFrom + "10 ms round trip and 0%" + ample:   where(func(float64, float64) bool { return true }),
		"Use TLS with CUBIC by default":               where(func(float64, float64) bool { return false }),
		// The light load alone would allow CUBIC.
		"Use TLS with BBR by default": func(stack string, _, loss float64) (float64, float64) {
			if loss > 0 && stack == stacks.Cubic {
				return 55, 1000
			}
			return 55, 8000
		},
		strings.Replace(fecFrom, "BBR", "CUBIC", 1) + "50 ms round trip and 0%" + ample: func(
			stack string, rtt, _ float64,
		) (float64, float64) {
			if (rtt == 10 && stack == stacks.BBR) || (rtt == 50 && stack == stacks.FEC) {
				return 55, 8000
			}
			return 200, 8000
		},
	} {
		s, err := network.Read(writeAdvice(t, m, nil, 0, .1, 1))
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Title(); got != want {
			t.Errorf("\n got %s\nwant %s", got, want)
		}
	}
}

func TestInvalidStackLeavesAdviceUndecided(t *testing.T) {
	t.Parallel()
	_, html := readStudy(t, writeAdvice(t, windowLimited, func(load stacks.Load, s *result.Summary) {
		if load == stacks.Light() {
			s.Verdict, s.Arms[3].Validity = result.VerdictInvalid, []string{"run 1: the machine was too busy"}
		}
	}, 0))
	contains(t, html, "decided in 2 of 4 cells", "TLS with CUBIC?", "(provisional)",
		"10 ms, 0% loss, light, QUIC with FEC: run 1: the machine was too busy")
}

// Slow runs widen the interval, so the stack is not significantly slower. That does not show that it is adequate.
func TestTitleDoesNotRecommendAStackWithSlowRuns(t *testing.T) {
	t.Parallel()
	for name, amend := range map[string]func(stacks.Load, *result.Summary){
		"FEC takes 5 s in three of five runs": func(load stacks.Load, s *result.Summary) {
			for i := range s.Arms {
				s.Arms[i].SteadyRuns = s.Arms[i].SteadyRuns[:5]
			}
			if fec := s.Arms[len(s.Arms)-1]; load == stacks.Heavy() && fec.Network[0].LostByChance > 0 {
				for _, run := range fec.SteadyRuns[:3] {
					*run.ResponseUs.P99 = 5e6
				}
			}
		},
		"CUBIC has one slow run": func(load stacks.Load, s *result.Summary) {
			if load == stacks.Light() && s.Arms[3].Network[0].ConfiguredRTTUs == 10_000 {
				*s.Arms[0].SteadyRuns[0].ResponseUs.P99 *= 20
			}
		},
	} {
		s, _ := readStudy(t, writeAdvice(t, windowLimited, amend, 0, 1))
		if got := s.Title(); strings.Contains(got, strings.Fields(name)[0]) {
			t.Errorf("%s: got the title %q, want one without that stack", name, got)
		}
	}
}

func TestWideBoundsDecideNothing(t *testing.T) {
	t.Parallel()
	for _, spoil := range []func(*result.SteadyRun){
		func(run *result.SteadyRun) { run.Inflated = "p90" },
		func(run *result.SteadyRun) { run.Disturbed = true },
	} {
		alike := func(string, float64, float64) (float64, float64) { return 500, 8000 }
		_, html := readStudy(t, writeAdvice(t, alike, func(_ stacks.Load, s *result.Summary) {
			for _, arm := range s.Arms {
				for i := range arm.SteadyRuns {
					spoil(&arm.SteadyRuns[i])
				}
			}
		}, 0))
		contains(t, html, "by default (provisional)", "decided in 0 of 4 cells", "≤ 500 ms")
	}
}

func TestTitleOfOneNetworkAgreesWithItsChart(t *testing.T) {
	t.Parallel()
	dir := writeAdvice(t, func(stack string, _, _ float64) (float64, float64) {
		if stack == stacks.Cubic {
			return 55, 321
		}
		return 55, 8000
	}, func(load stacks.Load, s *result.Summary) {
		if load == stacks.Heavy() { // BBR and QUIC are neither within the margin nor significantly slower
			*s.Arms[0].SteadyRuns[0].ResponseUs.P99 *= 20
			*s.Arms[1].SteadyRuns[0].ResponseUs.P99 *= 20
		}
	}, 1)

	others, _ := filepath.Glob(filepath.Join(dir, "cells", "*rtt10ms*"))
	for _, cell := range others {
		if err := os.RemoveAll(cell); err != nil {
			t.Fatal(err)
		}
	}

	s, html := readStudy(t, dir)
	contains(t, s.Title(), "At 50 ms, 1% loss, the comparison of the stacks is inconclusive")
	contains(t, html, "QUIC with FEC?", "CUBIC carried the load in 1 of 2 cells")
}

func TestInvalidCapacityIsALowerBound(t *testing.T) {
	t.Parallel()
	_, html := readStudy(t, writeAdvice(t, windowLimited, func(load stacks.Load, s *result.Summary) {
		if load == stacks.Capacity() {
			s.Verdict, s.Arms[1].Validity = result.VerdictInvalid, []string{"run 1: the machine was too busy"}
		}
	}, 1))
	contains(t, html, "≥ 6,800/s", ">OK</b>")
}

func TestCapacityWithClockStepIsNotALowerBound(t *testing.T) {
	t.Parallel()
	_, html := readStudy(t, writeAdvice(t, windowLimited, func(load stacks.Load, s *result.Summary) {
		if load == stacks.Capacity() {
			s.Verdict, s.Arms[1].Validity = result.VerdictInvalid, []string{"run 1: the wall clock moved"}
		}
	}, 1))
	for _, text := range []string{"6,800/s", ">OK</b>"} {
		if strings.Contains(html, text) {
			t.Errorf("the page has %q, although that capacity is invalid", text)
		}
	}
}

func TestAdviceWithoutHeavyLoadIsProvisional(t *testing.T) {
	t.Parallel()
	dir := writeAdvice(t, windowLimited, nil, 0)
	if err := os.RemoveAll(filepath.Join(dir, "cells", "128B-rtt50ms-loss0-heavy")); err != nil {
		t.Fatal(err)
	}
	_, html := readStudy(t, dir)
	contains(t, html, "decided in 3 of 3 cells", "At 0% loss, use TLS with CUBIC by default (provisional)")
}

func TestAdviceStamps(t *testing.T) {
	t.Parallel()
	for want, dir := range map[string]string{
		"UNSAFE": writeAdvice(t, windowLimited, func(load stacks.Load, s *result.Summary) {
			if load == stacks.Capacity() {
				s.Verdict, s.Arms[1].Safety.Lost = result.VerdictUnsafe, 2
			}
		}, 0),
		"INVALID": writeAdvice(t, windowLimited, func(_ stacks.Load, s *result.Summary) {
			for i := range s.Arms {
				s.Verdict, s.Arms[i].Validity = result.VerdictInvalid, []string{"run 1: the machine was too busy"}
			}
		}, 0),
		"OVERLOADED": writeAdvice(t, func(string, float64, float64) (float64, float64) { return 55, 8000 },
			func(_ stacks.Load, s *result.Summary) {
				for i := range s.Arms {
					s.Verdict = result.VerdictInvalid
					s.Arms[i].Validity = []string{"run 2: achieved 120.0/s of 200.0/s offered: below 99 %"}
				}
			}, 0),
	} {
		if s, _ := readStudy(t, dir); s.Title() != want || s.Stamp != want {
			t.Errorf("got title %q and stamp %q, want %s", s.Title(), s.Stamp, want)
		}
	}
}
