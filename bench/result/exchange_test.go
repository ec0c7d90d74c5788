package result_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/resulttest"
)

func TestTransportBenchmarkResultIsReadBack(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "fixture")
	if err := resulttest.WriteExchange(dir, resulttest.ExchangeOptions{}); err != nil {
		t.Fatal(err)
	}

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	const measurementsPerRun = 3 + 3 + 2 // per run: 3 stream, 3 serial echo and 2 pipelined echo measurements
	if want := 3 * 6 * measurementsPerRun; len(r.Exchange) != want {
		t.Errorf("got %d rows, want %d", len(r.Exchange), want)
	}
	if row := r.Exchange[0]; row.Mode != result.ModeStream || row.P50Us <= 0 || row.LagP99Us != -1 {
		t.Errorf("got first row %+v, want a stream measurement with a median and without send lag", row)
	}

	text, err := os.ReadFile(filepath.Join(dir, result.BenchfmtFile))
	if err != nil {
		t.Fatal(err)
	}

	// There is one benchmark line per run, so that benchstat treats each run as one sample.
	if got := strings.Count(string(text), "BenchmarkEcho/transport=quic/size=64/inflight=1-2 "); got != 6 {
		t.Errorf("got %d benchmark lines for one echo measurement, want 6 (one per run):\n%s", got, text)
	}

	table, err := os.ReadFile(filepath.Join(dir, result.SummaryCSVFile))
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(table), "transport=tls,exchange,echo/size=1024B/in_flight=64,round_trip_p50") {
		t.Errorf("got summary CSV %s, want it to include the median round trip of the TLS echo measurement", table)
	}
}

func TestTransportBenchmarkRowOfUnknownArmIsRejected(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "fixture")
	if err := resulttest.WriteExchange(dir, resulttest.ExchangeOptions{}); err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(dir, result.ExchangeFile)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	editedText := strings.Replace(string(text), "transport=tls", "transport=udp", 1)
	if err := os.WriteFile(path, []byte(editedText), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(dir, result.ChecksumsFile)); err != nil { // otherwise Open reports the checksum
		t.Fatal(err)
	}
	if _, err := result.Open(dir); err == nil || !strings.Contains(err.Error(), "transport=udp") {
		t.Errorf("got %v, want an unknown-arm error", err)
	}
}
