package versus_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/page"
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
	reporttest.Contains(t, text, "How long does a commit take", "QUIC commit p50 1.02 ms 4.10 ms 4.00 [", "TLS read p50",
		"How much does it sustain?", "batching p50 16.0 ms 16.0 ms", "both ops/s", "TCP with hints", "!TCP, heavy load",
		"failover-loaded is left out: its rate follows the throughput, and was 7000/s")
	for line := range strings.Lines(c.Text()) {
		if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > 80 {
			t.Errorf("got %d columns, want at most 80: %s", n, line)
		}
	}
	if outcome, _, err := checkLimits(c, []gate.Limit{{Most: .1}}); outcome != result.GateFailed || err != nil {
		t.Errorf("limit without a metric name: got gate %s and error %v, want a failure", outcome, err)
	}
	if _, err := c.WritePage(filepath.Join(t.TempDir(), "page")); err != nil {
		t.Error(err)
	}

	c, text = compareOverviews(t, base, base)
	reporttest.Contains(t, text, "TCP, heavy load", "!left out")
	if outcome, lines, _ := checkLimits(c, []gate.Limit{{Most: .1}}); outcome != result.GatePassed {
		t.Errorf("same overview: got gate %s, want a pass: %q", outcome, lines)
	}
}

func TestLimitsPassAgainstAnOverviewWithoutPauses(t *testing.T) {
	t.Parallel()
	killed := []string{"tcp", "quic"}
	earlier := reporttest.Write(t, reporttest.Overview{Killed: killed}.Write)
	limits := []gate.Limit{{Most: 10}}
	for _, noHints := range []bool{false, true} {
		fresh := reporttest.Write(t, reporttest.Overview{Killed: killed, Paused: true, NoHints: noHints}.Write)
		c, text := compareOverviews(t, earlier, fresh)
		reporttest.Contains(t, text, "pauses of the leader are left out", "other value of disconnect_hints", "!paused leader")
		if outcome, lines, _ := checkLimits(c, limits); outcome != result.GatePassed || len(c.Doubtful) > 0 {
			t.Errorf("NoHints %v: got gate %s and the doubts %q, want a pass: %q", noHints, outcome, c.Doubtful, lines)
		}
	}
}

func TestPausesHaveTheirOwnRows(t *testing.T) {
	t.Parallel()
	dir := reporttest.Write(t, reporttest.Overview{Paused: true}.Write)
	_, text := compareOverviews(t, dir, dir)
	reporttest.Contains(t, text, "TCP, paused leader", "!left out")
}

func TestPartsOfAnOverviewShareTheirWarnings(t *testing.T) {
	t.Parallel()
	dir := reporttest.Write(t, reporttest.Overview{}.Write)
	if _, text := compareOverviews(t, dir, dir); strings.Count(text, "is the same measurement") != 1 {
		t.Errorf("want one warning in %s", text)
	}
}

func TestPartOfOnlyOneOverviewPassesNoLimit(t *testing.T) {
	t.Parallel()
	base := reporttest.Write(t, reporttest.Overview{}.Write)
	fresh := reporttest.Write(t, reporttest.Overview{}.Write)
	if err := os.RemoveAll(filepath.Join(fresh, "..", "a-latency")); err != nil {
		t.Fatal(err)
	}
	c, text := compareOverviews(t, base, fresh)
	reporttest.Contains(t, text, "latency is left out: only one overview has it", "!commit p50")
	if outcome, _, _ := checkLimits(c, []gate.Limit{{Most: .1}}); outcome != result.GateInconclusive {
		t.Errorf("got gate %s, want inconclusive", outcome)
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

// rewrite changes the stored summary of a part of the overview in dir.
func rewrite(t *testing.T, dir, part string, change func(*result.Summary)) {
	t.Helper()
	path := filepath.Join(dir, "..", "a-"+part)
	r, err := result.Open(path)
	if err != nil {
		t.Fatal(err)
	}

	change(&r.Summary)
	data, err := json.Marshal(r.Summary)
	if err == nil {
		err = errors.Join(os.WriteFile(filepath.Join(path, result.SummaryFile), data, 0o600),
			os.Remove(filepath.Join(path, "SHA256SUMS")))
	}
	if err != nil {
		t.Fatal(err)
	}
}

// withClients returns an edit that repeats an arm's closed loop with each number of clients. The last is the peak.
func withClients(clients ...int) func(*result.Arm) {
	return func(a *result.Arm) {
		for run := range a.ClosedRuns {
			point := a.ClosedRuns[run][0]
			a.ClosedRuns[run] = nil
			for i, n := range clients {
				level := point
				level.Proposers = n
				level.PerS /= float64(len(clients) - i)
				a.ClosedRuns[run] = append(a.ClosedRuns[run], level)
			}
		}

		a.Closed = result.ClosedMedians(a.ClosedRuns)
		a.Config["capacity"] = map[string]any{"clients": clients}
	}
}

func TestOverviewsWithDifferentMethodsAreComparedAndSayWhatChanged(t *testing.T) {
	t.Parallel()
	sliced := result.NewFinding(finding.InSlices, 0, nil)
	sliced.Arm = "transport=tcp"

	earlier := reporttest.Write(t, reporttest.Overview{Capacity: withClients(256, 1024)}.Write)
	later := reporttest.Write(t, reporttest.Overview{
		Capacity: withClients(4096),
		Latency:  func(a *result.Arm) { a.Config["steady"] = "1.5s" },
		Findings: map[string][]result.Finding{overview.Latency: {sliced}},
	}.Write)

	for dir, method := range map[string]string{earlier: "", later: result.MethodDescent} {
		rewrite(t, dir, overview.Throughput, func(s *result.Summary) {
			for i := range s.Arms {
				s.Arms[i].Saturation.ConfirmS = 30
				s.Arms[i].Saturation.Method = method
			}
		})
	}

	rewrite(t, later, overview.Capacity, func(s *result.Summary) {
		for _, a := range s.Arms {
			a.Config["capacity"].(map[string]any)["check_one_in"] = 16
		}
	})

	rewrite(t, later, overview.Standard, func(s *result.Summary) {
		added := s.Arms[0]
		added.Name = "disconnect_hints=false,transport=tls"
		added.Config = map[string]any{"transport": "tls"}
		added.Faults = nil
		s.Arms = append(s.Arms, added)
	})

	c, text := compareOverviews(t, earlier, later)
	reporttest.Contains(t, text,
		"The method of latency changed: interleaved slices", "not whole runs", "steady 1.5s",
		"The method of throughput changed: one falling load, not one constant rate after another.",
		"The method of capacity changed: one key in 16 read back, not all keys read back", "capacity.clients",
		"QUIC, peak", "!256 clients", "did not measure TLS")
	if len(c.Doubtful) > 0 {
		t.Errorf("got doubts that keep every limit from passing: %q", c.Doubtful)
	}

	d, _ := c.Document()
	reporttest.Contains(t, page.Markdown(d), "The method changed too", "one falling load")

	_, text = compareOverviews(t, later, later)
	reporttest.Contains(t, text, "QUIC, peak", "!The method")
}

func TestThroughputOfASearchIsNotComparedWithThatOfAClosedLoop(t *testing.T) {
	t.Parallel()
	earlier := reporttest.Write(t, reporttest.Overview{}.Write)
	later := reporttest.Write(t, reporttest.Overview{Sustained: true}.Write)

	c, text := compareOverviews(t, earlier, later)
	reporttest.Contains(t, text, "their method differs", "QUIC commit p50", "!, peak", "!sustained ", "!only one overview")
	limits := []gate.Limit{{Metric: "throughput", Most: 10}}
	if outcome, _, err := checkLimits(c, limits); outcome != result.GateInconclusive || err != nil {
		t.Errorf("got gate %s and error %v, want an inconclusive limit on the throughput", outcome, err)
	}
	outcome, lines, err := checkLimits(c, []gate.Limit{{Metric: "commit.p50", Most: 10}})
	if outcome != result.GatePassed || err != nil {
		t.Errorf("got gate %s, %q and error %v, want a limit on the latency to pass", outcome, lines, err)
	}

	_, text = compareOverviews(t, later, later)
	reporttest.Contains(t, text, "TCP, sustained", "QUIC, peak", "!method")
}

func TestHeadlineWithOtherClientsPassesNoLimit(t *testing.T) {
	t.Parallel()
	base := reporttest.Write(t, reporttest.Overview{Sustained: true}.Write)
	fresh := reporttest.Write(t, reporttest.Overview{Sustained: true, SustainedClients: 64}.Write)

	c, text := compareOverviews(t, base, fresh)
	reporttest.Contains(t, text, "different clients", "!TCP, sustained")
	limits := []gate.Limit{{Metric: "throughput", Most: 10}}
	if outcome, _, err := checkLimits(c, limits); outcome != result.GateInconclusive || err != nil {
		t.Errorf("got gate %s and error %v, want an inconclusive limit on the throughput", outcome, err)
	}
}

func TestPartWithAnotherLengthOrFaultIsLeftOut(t *testing.T) {
	t.Parallel()
	base := reporttest.Write(t, reporttest.Overview{}.Write)
	shorter := func(a *result.Arm) { a.Config["steady"] = "1s" }
	c, _ := compareOverviews(t, base, reporttest.Write(t, reporttest.Overview{Capacity: shorter}.Write))
	if outcome, lines, _ := checkLimits(c, []gate.Limit{{Most: .1}}); outcome != result.GateInconclusive {
		t.Errorf("got the gate %s without a throughput, want an inconclusive one: %q", outcome, lines)
	}

	_, text := compareOverviews(t, base, reporttest.Write(t, reporttest.Overview{Capacity: shorter, Paused: true}.Write))
	reporttest.Contains(t, text, "capacity is left out: the overviews measured it in rounds of different lengths",
		"failover-loaded is left out: one overview kills the leader, and the other pauses it", "!, peak", "!, heavy load")
}
