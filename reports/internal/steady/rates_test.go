package steady_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

func TestArmsAreComparedAtEachRateOfTheSteps(t *testing.T) {
	m := reporttest.Matrix{Axes: []string{"transport=tcp,quic"}, Runs: 6, Offered: 600}
	m.Edit = func(a *result.Arm) {
		a.Config["load"] = map[string]any{"schedule": "step", "steps": "300/s:3s,1500/s:1s", "rate": "2000/s"}
		for run := 1; run <= m.Runs; run++ {
			for _, rate := range []float64{300, 1500} {
				us := 1000 + float64(run)
				if rate == 1500 && a.Name == "transport=quic" {
					us *= 3
				}
				step := result.SteadyStep{Run: run, RatePerS: rate, ResponseUs: result.Quantiles{N: 900, P50: &us}}
				a.SteadySteps = append(a.SteadySteps, step)
				a.SteadyRates = append(a.SteadyRates, step)
			}
		}
	}

	r := reporttest.Render(t, reporttest.Write(t, m.Write))
	reporttest.Contains(t, r.Document.Title, "TCP beats QUIC, whose p50 latency (1,500 ops/s) is 3.00 times as high")
	reporttest.Contains(t, strings.Join(strings.Fields(reporttest.Read(t, r.Markdown)), " "),
		"| QUIC | 300 and 1,500/s |", "| QUIC | 1,500/s | 3.01 ms |", "!600 ops/s", "!2000 ops/s")
}
