package bench

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
)

// TestTransportBenchmarkEndToEnd runs a scaled-down transport benchmark end to end, with two processes per transport
// and every kind of measurement.
func TestTransportBenchmarkEndToEnd(t *testing.T) {
	need.FullSuite(t)
	t.Setenv("GOGC", "137")
	t.Setenv("QUIC_GO_DISABLE_GSO", "true")
	s, err := LoadScenario("transport-quick")
	if err != nil {
		t.Fatal(err)
	}

	x := s.Exchange
	s.Runs = 1
	x.Sizes = []scenario.Size{256, 1 << 20}
	x.InFlight = []int{1, 32}
	x.Connections = 2
	x.Snapshot = 4 << 20
	x.Warmup, x.Duration, x.Lanes = 0, scenario.Duration(40*ms), scenario.Duration(60*ms)
	const measurementsPerRun = 3 + 2 + 4 + 2 // 3 echo, 2 stream, 4 heartbeat and 2 connection measurements
	want := 3 * s.Runs * measurementsPerRun
	r := runToyExchange(t, s)
	if len(r.Exchange) != want {
		t.Fatalf("got %d rows, want %d", len(r.Exchange), want)
	}

	for _, row := range r.Exchange {
		if row.N == 0 || row.Lost != 0 || row.MaxUs <= 0 {
			t.Errorf("got %+v, want latency samples and no loss", row)
		}
		if row.Mode == result.ModeEcho && (row.CPUUs <= 0 || row.Allocs <= 0 || row.SocketBytes < 2*float64(row.SizeBytes)) {
			t.Errorf("got %+v, want CPU time, allocations and socket bytes", row)
		}
	}

	for _, arm := range r.Summary.Arms {
		checkToyExchange(t, arm)
		if len(arm.NodeSettings) != 1 || arm.NodeSettings[0].Runtime["GOGC"] != "137" {
			t.Errorf("%s: got the settings %v, want GOGC 137", arm.Name, arm.NodeSettings)
		}
		warned := slices.ContainsFunc(r.Summary.FindingsOf(arm.Name), func(f result.Finding) bool {
			return f.Code == finding.UDPOffloadMissing && f.Values["gso"] == "off"
		})
		offload := arm.Exchange.Ledger.Offload
		quic := arm.Name == "transport=quic"
		if warned != quic || strings.HasPrefix(offload, "GSO off") != quic {
			t.Errorf("%s: got offload %q and warning %v, want GSO off and a warning for QUIC only", arm.Name, offload, warned)
		}
	}
}

func runToyExchange(t *testing.T, s scenario.Scenario) *result.Result {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "result")
	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           dir,
		Executable:    executable(t),
		CalibrateEach: 20 * ms,
	})
	if err != nil {
		t.Fatal(err)
	}

	t.Logf("verdict %s: %q", outcome.Summary.Verdict, outcome.Summary.Arms[0].Validity) // the host may be busy
	if outcome.DataDir != "" || len(processesIn(t, dir)) > 0 {
		t.Errorf("got leftover data directory %q and leftover processes %q, want neither", outcome.DataDir,
			processesIn(t, dir))
	}

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func checkToyExchange(t *testing.T, arm result.Arm) {
	t.Helper()
	x := arm.Exchange
	skippedIndex := slices.IndexFunc(x.Cells, func(c result.ExchangeCell) bool { return c.Skipped != "" })
	if len(x.Cells) != 6 || skippedIndex < 0 || x.Cells[skippedIndex].SizeBytes != 1<<20 ||
		x.Cells[skippedIndex].InFlight != 32 {
		t.Errorf("%s: got measurements %+v, want 6, with the echo of 32 in-flight 1 MiB messages marked as skipped",
			arm.Name, x.Cells)
	}

	for _, h := range x.Heartbeats {
		// Heartbeats have a latency limit only during bulk traffic. The limit is not evaluated (Held is nil) if a busy host
		// disturbed the only run.
		hasLimit := h.Beside == result.BesideAppend || h.Beside == result.BesideSnapshot
		if want := hasLimit && h.Disturbed == 0; want != (h.Held != nil) || hasLimit != (h.BoundUs > 0) {
			t.Errorf("%s: got heartbeat result %+v, want a latency limit only for heartbeats concurrent with bulk traffic",
				arm.Name, h)
		}
	}

	encrypted := arm.Name != "transport=tcp"
	if got := x.Ledger.TLS; encrypted != strings.HasPrefix(got, "TLS 1.3") || (x.Ledger.Handshakes > 0) != encrypted {
		t.Errorf("%s: got transport settings %+v, want TLS 1.3 and handshakes only for encrypted transports", arm.Name,
			x.Ledger)
	}
}
