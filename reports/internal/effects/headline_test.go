package effects_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
)

func TestHeadlineNamesVariedSettings(t *testing.T) {
	const transportAxis, titlePrefix = "transport=tcp,quic",
		"With a 10 ms round trip, pipelining or batching raises throughput "
	limitAxes := []string{"inflight_messages_max=1,64", "message_entries_max=1,256", transportAxis}
	switchAxes := []string{transportAxis, "pipelining=on,off", "batching=on,off"}

	for name, c := range map[string]struct {
		matrix      reporttest.Matrix
		title, lead string
	}{
		"numeric limits as axes": {reporttest.Matrix{Axes: limitAxes, Runs: 3}, titlePrefix + "21 to 30 times",
			"TCP or QUIC changes it by less than 10%."},
		"on/off settings as axes": {reporttest.Matrix{Axes: switchAxes, Runs: 3}, titlePrefix + "21 to 30 times",
			"less than 10%."},
		"round trip as an axis": {
			reporttest.Matrix{Axes: append([]string{"rtt=0,10ms"}, switchAxes...), Runs: 3}, titlePrefix + "21 to 30 times",
			"With no added round trip, batching or pipelining raises it 4 to 8",
		},
		"round trip as the only axis": {
			reporttest.Matrix{Axes: []string{"rtt=10ms,0"}, Runs: 3},
			"Increasing round trip from 0 to 10ms lowers throughput 12 times", "",
		},
		"one run": {
			reporttest.Matrix{Axes: switchAxes, Runs: 1}, "(unconfirmed: one run per arm)", "unconfirmed",
		},
		"no effect": {
			reporttest.Matrix{Axes: []string{transportAxis}, Runs: 5}, "the cluster commits 2,500 ops/s (32 clients, 128 B)",
			"TCP or QUIC changes throughput by less than 10%.",
		},
		"missing arm": {
			reporttest.Matrix{Axes: switchAxes[1:], Runs: 3, Without: "pipelining=off,batching=on"},
			"times without batching", "",
		},
		"overload": {
			reporttest.Matrix{Axes: switchAxes, Runs: 3, Offered: 1000}, "2 arms are overloaded at 1,000 ops/s",
			"raises throughput at least 12 times",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := reporttest.Render(t, reporttest.Write(t, c.matrix.Write))
			reporttest.Contains(t, r.Document.Title, c.title)
			reporttest.Contains(t, r.Document.Lead, c.lead)
			reporttest.Contains(t, r.Headline, r.Document.Title, r.Document.Lead, "!no difference")
			if n := len(r.Document.First); n < 1 || n > 4 {
				t.Errorf("got %d charts before the table of contents, want 1 to 4", n)
			}
		})
	}
}

func TestMatrixGolden(t *testing.T) {
	t.Parallel()
	m := reporttest.Matrix{Axes: []string{"transport=tcp,quic", "batching=on,off", "pipelining=on,off"}, Runs: 3}
	r := reporttest.Render(t, reporttest.Write(t, m.Write))
	reporttest.Golden(t, *update, "matrix.golden.md", reporttest.Read(t, r.Markdown))
	reporttest.Accessible(t, reporttest.Read(t, r.Page))
}

// An overloaded arm (benchmarked configuration) is a valid result. Its latency equals the clients' timeout, so the
// report must show that latency as a lower bound and never as a measured value.
func TestOverloadedArmShowsLatencyAsLowerBound(t *testing.T) {
	t.Parallel()
	m := reporttest.Matrix{Axes: []string{"batching=on,off", "pipelining=on,off"}, Runs: 3, Offered: 1000}
	r := reporttest.Render(t, reporttest.Write(t, m.Write))
	if r.Stamp != page.StampOverloaded || r.Document.Stamp != "" {
		t.Errorf("got result stamp %q and page stamp %q, want OVERLOADED and no page stamp", r.Stamp, r.Document.Stamp)
	}
	reporttest.Contains(t, r.Document.Lead, " or ") // either batching or pipelining avoids the overload
	for _, text := range []string{r.Headline, reporttest.Read(t, r.Markdown)} {
		reporttest.Contains(t, text, "OVERLOADED: “batching off, pipelining off” achieved 8", "of the 1,000 ops/s offered",
			"≥ 5 s", "!5.00 s", "!5.0 s", "!INVALID", "!quiet")
	}
}

func TestUnusualMatricesRenderCleanly(t *testing.T) {
	const eightLevels, batchingAxis = "=1,2,4,8,16,32,64,128", "batching=on,off"
	for name, m := range map[string]reporttest.Matrix{
		"axis with one value": {Axes: []string{"transport=tcp"}, Runs: 3},
		"64 noisy arms": {
			Axes:  []string{"keys" + eightLevels, "payload" + eightLevels},
			Runs:  2,
			Noise: .3,
		},
		"two noisy runs": {
			Axes:  []string{"keys=1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16"},
			Runs:  2,
			Noise: .9,
		},
		"missing arm": {
			Axes:    []string{batchingAxis, "pipelining=on,off"},
			Runs:    3,
			Without: "batching=on,pipelining=off",
		},
		"all overloaded": {Axes: []string{batchingAxis}, Runs: 3, Offered: 1e6},
		"markup in values": {
			Axes: []string{"log=<script>x,a*b,[x](y),\x1b[2J", "pipelining=on,off",
				batchingAxis},
			Runs: 3,
		},
		"markup in a key":                 {Axes: []string{"<i>%s=a*b,c*d"}, Runs: 1},
		"unusual numbers":                 {Axes: []string{"rtt=-1,1e308,0x10"}, Runs: 2},
		"values that parse as NaN or Inf": {Axes: []string{"a=nan,infinity,%", "b=1,2"}, Runs: 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := reporttest.Render(t, reporttest.Write(t, m.Write))
			text := reporttest.Read(t, r.Markdown)
			for _, text := range []string{r.Headline, r.Compact, text} {
				reporttest.Contains(t, text, "!NaN", "!+Inf", "!%!", "!e+", "!e-0", "!-9,223", "!\x1b")
			}
			reporttest.Contains(t, text, "!<script>", "!<i>", "![x](y)")
			reporttest.Contains(t, reporttest.Read(t, r.Page), "!<script>x", "!<i>", "!<b>b")
			if m.Runs > 1 {
				reporttest.Contains(t, text, "!one run per arm")
			}
		})
	}
}

func TestComparisonOfThreeLeadsWithItsOutcome(t *testing.T) {
	for _, c := range []struct{ axis, slow, title string }{
		{"transport=tcp,tls,quic", "quic", "switching from TLS to QUIC raises p50 latency by 27%"},
		{"transport=tcp,tls,quic", "tls quic", "the best arm for p50 latency is “TCP”"},
		{"log=one,two,three", "one three", "the best arm for p50 latency is “two”"},
	} {
		t.Run(c.slow, func(t *testing.T) {
			t.Parallel()
			m := reporttest.Matrix{Axes: []string{c.axis}, Runs: 5, Offered: 1000}
			m.Edit = func(a *result.Arm) {
				us := 1000.0
				if _, value, _ := strings.Cut(a.Name, "="); strings.Contains(c.slow, value) {
					us = 1270
				}
				for i := range a.SteadyRuns {
					a.SteadyRuns[i].ResponseUs.P50 = new(us + float64(i))
				}
			}

			r := reporttest.Render(t, reporttest.Write(t, m.Write))
			reporttest.Contains(t, r.Document.Title, c.title)
			reporttest.Contains(t, r.Document.Lead, "at 1,000 ops/s")
			reporttest.Contains(t, r.Compact, c.title, "1.27 [", "!times as fast")

			top, _, _ := strings.Cut(reporttest.Read(t, r.Page), `<dl class="conditions">`)
			if n := strings.Count(top, "<figure"); n != 1 {
				t.Errorf("got %d charts before the conditions, want 1", n)
			}
		})
	}
}
