package overview_test

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

func TestTableHasEachFailureAndTailOfEveryTransport(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{
		Sustained: true,
		Paused:    true,
		Killed:    []string{"tcp", "tls", "quic"},
		Latency: func(a *result.Arm) {
			a.Steady.StallUs = 50_000
			if a.Name == "transport=quic" {
				a.Steady.Stalls = 2
			}
		},
	})

	for _, cells := range firstTable(r).Rows {
		for _, c := range cells {
			if c.Blank || c.Text == "not measured" {
				t.Errorf("got the cell %q in the row %q, want a number", c.Text, cells[0].Text)
			}
		}
	}
	for _, c := range []struct{ row, column, want string }{
		{"p90 commit latency", "TLS", "1.64 ms"},
		{"p90 commit latency", "QUIC ÷ TLS", "1.25 ["},
		{"p99 commit latency (stalls)", "TLS", "2.46 ms (0)"},
		{"p99 commit latency (stalls)", "QUIC", "3.07 ms (2)"},
		{"leader-kill outage", "QUIC", " ms"},
		{"leader-pause outage", "QUIC", " ms"},
		{"outage, heavy load", "QUIC", " ms"},
	} {
		reporttest.Contains(t, cell(t, r, c.row, c.column), c.want)
	}

	reporttest.Contains(t, compactOf(r), "ops/s, with a paused leader.", "In a stall")
	reporttest.Contains(t, reporttest.Read(t, r.Page), "Throughput around a leader pause")
}

// The default has 2,520/s and 11 ms. Without batching, it has 2,500/s and 11 ms; without pipelining, 1,760/s and 16 ms.
func TestBatchingAndPipeliningAreEachComparedWithTheDefault(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{})
	reporttest.Contains(t, unwrapped(r), "With a 10 ms round trip, batching shows no clear effect; pipelining raises "+
		"the throughput by 4", "and cuts the p50 latency by 31%", "without pipelining 1,7")
	reporttest.Contains(t, reporttest.Read(t, r.Markdown), "What batching buys: throughput × **1.0",
		"What pipelining buys: throughput × **1.4", "p50 latency × **0.69")
}
