package versus_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/versus"
)

func compareOverviews(t *testing.T, base, fresh string) (c *versus.Comparison, text string) {
	t.Helper()
	c, err := versus.CompareOverviews(base, fresh, "", versus.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return c, strings.Join(strings.Fields(c.Text()), " ")
}

func loadedAt(rate string) func(*result.Summary, *[]result.Trial) {
	return func(s *result.Summary, _ *[]result.Trial) { s.Arms[0].Config["load"] = map[string]any{"rate": rate} }
}

func TestOverviewsAreComparedByQuestion(t *testing.T) {
	t.Parallel()
	base := reporttest.Write(t, reporttest.Overview{Loaded: loadedAt("7000/s")}.Write)
	slower := reporttest.Write(t, reporttest.Overview{QUIC: 5, Loaded: loadedAt("9000/s")}.Write)
	c, text := compareOverviews(t, base, slower)
	reporttest.Contains(t, text, "How long does a commit take", "QUIC commit p50 1.02 ms 4.10 ms +300%", "TLS read p50",
		"How much does it sustain?", "batching p50 16.0 ms 16.0 ms", "both ops/s", "TCP with hints", "!TCP, heavy load",
		"failover-loaded is left out: its rate follows the sustained rate, and was 7000/s")
	for line := range strings.Lines(c.Text()) {
		if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > 80 {
			t.Errorf("got %d columns, want at most 80: %s", n, line)
		}
	}
	if gate, _, err := c.Check([]versus.Limit{{Most: .1}}); gate != versus.GateFailed || err != nil {
		t.Errorf("limit without a metric name: got gate %d and error %v, want a failure", gate, err)
	}
	if _, err := c.WritePage(filepath.Join(t.TempDir(), "page")); err != nil {
		t.Error(err)
	}

	c, text = compareOverviews(t, base, base)
	reporttest.Contains(t, text, "TCP, heavy load", "!left out")
	if gate, lines, _ := c.Check([]versus.Limit{{Most: .1}}); gate != versus.GateHeld {
		t.Errorf("same overview: got gate %d, want a pass: %q", gate, lines)
	}
}

func TestPartOfOnlyOneOverviewPassesNoLimit(t *testing.T) {
	t.Parallel()
	base, fresh := reporttest.Write(t, reporttest.Overview{}.Write), reporttest.Write(t, reporttest.Overview{}.Write)
	if err := os.RemoveAll(filepath.Join(fresh, "..", "a-latency")); err != nil {
		t.Fatal(err)
	}
	c, text := compareOverviews(t, base, fresh)
	reporttest.Contains(t, text, "latency is left out: only one overview has it", "!commit p50")
	if gate, _, _ := c.Check([]versus.Limit{{Most: .1}}); gate != versus.GateUnknown {
		t.Errorf("got gate %d, want inconclusive", gate)
	}
}

func TestUnsafePartIsReportedEvenIfLeftOut(t *testing.T) {
	t.Parallel()
	unsafe := reporttest.Overview{Loaded: func(s *result.Summary, trials *[]result.Trial) {
		loadedAt("9000/s")(s, trials)
		s.Verdict, s.Arms[0].Safety.Lost = result.VerdictUnsafe, 2
	}}
	c, _ := compareOverviews(t, reporttest.Write(t, reporttest.Overview{}.Write), reporttest.Write(t, unsafe.Write))
	if len(c.Unsafe) != 1 {
		t.Errorf("got the unsafe results %q, want the loaded part", c.Unsafe)
	}
}

func TestPartWithOtherConnectionsIsLeftOut(t *testing.T) {
	t.Parallel()
	slowDisk := reporttest.Overview{Loaded: func(s *result.Summary, _ *[]result.Trial) {
		s.Arms[0].Config["load"] = map[string]any{"rate": "7000/s", "conns": "16"}
	}}
	base := reporttest.Write(t, reporttest.Overview{Loaded: loadedAt("7000/s")}.Write)

	_, text := compareOverviews(t, base, reporttest.Write(t, slowDisk.Write))
	reporttest.Contains(t, text, "commit p50", "failover-loaded is left out", "different connections")
}
