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
		"so TLS is faster", "TLS is encrypted and TCP is not", "TLS ÷ TCP 1.00 [", "QUIC ÷ TLS 1.25 [",
		"How long does a commit take", "the median commit takes 800 µs over TCP, and its largest part is fsync (62%)",
		"commit, QUIC 1.00 ms 3.00 ms 5.00 ms", "write, TLS 1.20 ms", "read, TCP 400 µs",
		"commit p99 1.00 [", "1.25 [",
		"How much does it sustain?",
		"What do batching and pipelining buy?", "16 ms with batching alone, and 11 ms with both",
		"What does a leader failure cost?", "over TCP With the setting", "over TCP with hints",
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
	reporttest.Contains(t, reporttest.Read(t, filepath.Join(figures, "fixed-rate.svg")), "cannot carry this rate")
}

func TestOverviewOfEarlierReleaseStatesLatencyAndEncryption(t *testing.T) {
	t.Parallel()
	released := reporttest.Overview{Released: true, Search: resulttest.SaturationOptions{Runs: 1}}
	r := reporttest.Render(t, reporttest.Write(t, released.Write))
	reporttest.Contains(t, unwrapped(r), "the p50 response time is", "QUIC is encrypted and TCP is not", "!NO RESULT",
		"do not rank the transports")
	reporttest.Contains(t, reporttest.Read(t, r.Page), "4 of 4")
}
