package overview_test

import (
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// unwrapped returns the console output on one line, with single spaces.
func unwrapped(r reports.Rendered) string { return strings.Join(strings.Fields(r.Headline), " ") }

func TestOverviewAnswersFourQuestionsInOrder(t *testing.T) {
	t.Parallel()
	r := reporttest.Render(t, reporttest.Write(t, reporttest.Overview{}.Write))
	rest := unwrapped(r)
	for _, want := range []string{
		"TLS beats QUIC", "TLS is encrypted and TCP is not", "TLS ÷ TCP QUIC ÷ TLS", "Acknowledged writes lost",
		"How long does a commit take", "At the client, the p50 latency is", "typical commit over TCP is fsync (62%)",
		"How much does it sustain?", "whose maximum throughput is 0.",
		"What do batching and pipelining buy?", "With a 10 ms round trip, batching", "The Raft core runs alone",
		"What does a leader failure cost?", "With the setting `disconnect_hints`", "median recovery time",
	} {
		var found bool
		_, rest, found = strings.Cut(rest, want)
		if !found {
			t.Fatalf("got no %q after the previous phrase in:\n%s", want, r.Headline)
		}
	}

	for line := range strings.Lines(r.Headline) {
		if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > 80 {
			t.Errorf("got %d columns, want at most 80: %s", n, line)
		}
	}

	figures := filepath.Join(filepath.Dir(r.Page), "figures")
	reporttest.Contains(t, reporttest.Read(t, filepath.Join(figures, "commit-breakdown.csv")),
		"typical commit,queueing,114\n", "typical commit,fsync,514\n", "typical commit,network,175\n",
		"typical commit,apply,24\n", "slowest 1%,queueing,3284\n", "host minimum")
}

func TestBatchingHasTheLatencyAtAFixedRate(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{})
	reporttest.Contains(t, reporttest.Read(t, filepath.Dir(r.Page), "figures", "fixed-rate.svg"),
		"cannot carry this rate", "16.0 ms", "11.0 ms")
}

func TestOverviewOfEarlierReleaseStatesLatencyAndEncryption(t *testing.T) {
	t.Parallel()
	released := reporttest.Overview{Released: true, Search: resulttest.SaturationOptions{Runs: 1}}
	r := reporttest.Render(t, reporttest.Write(t, released.Write))
	reporttest.Contains(t, unwrapped(r), "p50 latency", "QUIC is encrypted and TCP is not", "!NO RESULT",
		"rough estimate from one search")
}
