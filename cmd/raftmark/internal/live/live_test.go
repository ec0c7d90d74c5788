package live

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/clusterview"
	"github.com/raftmark/raftmark/internal/localweb"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/server"
)

const ms = time.Millisecond

// recordAcknowledgements records one acknowledged operation with a latency of 2 ms every 10 ms in [from, to].
func recordAcknowledgements(m *meter, from, to time.Duration) {
	for at := from; at <= to; at += 10 * ms {
		m.record(&loadgen.Op{Intended: at - 2*ms, Done: at}, at)
	}
}

// checkOutages compares the outage after each fault with want. Each outage is written as the fault's name and the
// duration in seconds, followed by "+" if the duration is only a lower bound.
func checkOutages(t *testing.T, m *meter, now time.Duration, want ...string) {
	t.Helper()
	var got []string
	for _, f := range m.outages(now) {
		got = append(got, fmt.Sprintf("%s %.2f%s", f.Name, f.To-f.From, map[bool]string{true: "+"}[f.AtLeast]))
	}
	if !slices.Equal(got, want) {
		t.Errorf("at %v: got %q, want %q", now, got, want)
	}
}

func TestOutageIsLongestTimeWithoutAcknowledgement(t *testing.T) {
	m := newMeter()
	m.fault("idle", 0)
	m.setRunning(true, 0)
	recordAcknowledgements(m, 0, 1000*ms)
	m.fault("kill", 1005*ms)
	recordAcknowledgements(m, 1010*ms, 1010*ms) // a reply that was already in flight
	m.record(&loadgen.Op{Outcome: loadgen.Unknown}, 1200*ms)
	checkOutages(t, m, 1310*ms, "idle 0.00", "kill 0.30+")
	recordAcknowledgements(m, 1410*ms, 7000*ms)
	recordAcknowledgements(m, 9000*ms, 9000*ms) // too long after the fault to count toward its outage
	checkOutages(t, m, 9000*ms, "idle 0.00", "kill 0.40")

	m.fault("pause", 9000*ms)
	m.fault("isolate", 29000*ms)
	recordAcknowledgements(m, 29500*ms, 29600*ms)
	m.setRunning(false, 29600*ms)
	checkOutages(t, m, time.Minute, "idle 0.00", "kill 0.40", "pause 20.00+", "isolate 20.50")
}

func TestSampleWithoutAcknowledgementsHasNoLatency(t *testing.T) {
	m := newMeter()
	recordAcknowledgements(m, 10*ms, 500*ms)
	if s := m.sample(500 * ms); s.PerS != 100 || s.P99Us/100 != 20 {
		t.Errorf("got sample %+v, want 100 operations per second and a p99 of 2 ms", s)
	}
	m.record(&loadgen.Op{Outcome: loadgen.Failed}, 600*ms)
	if s := m.sample(750 * ms); s != (sample{At: 0.75, Width: 0.25, Unacked: 1}) {
		t.Errorf("got %+v, want only one unacknowledged operation", s)
	}
}

// A Board holds the data that the live web page displays during a benchmark.
func TestRecordAllocatesNothing(t *testing.T) {
	b := NewBoard("")
	op := &loadgen.Op{Done: ms}
	if n := testing.AllocsPerRun(100, func() { b.Record(op) }); n > 0 {
		t.Errorf("got %v allocations per operation, want 0", n)
	}
}

// The live page infers the terms of a node's log entries from the committed index ranges. It shows term 0 for entries
// whose term it cannot infer. Each expected log is a list of term:lastIndex pairs.
func TestLogViewShowsOnlyKnownTerms(t *testing.T) {
	knownTerms := terms{{After: 0, Upto: 1, Term: 1}, {After: 12, Upto: 13, Term: 3}}
	knownTerms.extend(1, 10)
	knownTerms.extend(1, 14) // ignored, because it would overlap the range of term 3
	knownTerms.extend(3, 15)
	for want, s := range map[string]server.Raft{
		"1:10 0:12 3:20": {Term: 3, CommitIndex: 15, LastIndex: 20}, // an up-to-date node
		"1:14":           {Term: 1, CommitIndex: 9, LastIndex: 14},  // the deposed leader
		"1:9 0:14":       {Term: 3, CommitIndex: 9, LastIndex: 14},  // the deposed leader after it learned of term 3
		"":               {Term: 1, CommitIndex: 4, LastIndex: 4},   // a log that ends before the displayed range
	} {
		var got []string
		for _, termRange := range knownTerms.logOf(s, 5) {
			got = append(got, fmt.Sprint(termRange.Term, ":", termRange.Upto))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%v: got %q, want %q", s, got, want)
		}
	}
}

func TestOnlyLeaderChangeWithinRunCountsAsElection(t *testing.T) {
	b := NewBoard("")
	// Each observation is a run number, a leader and a term. Only a leader change within one run is an election.
	for _, observation := range [][3]uint64{{1, 1, 1}, {1, 1, 1}, {1, 0, 0}, {1, 2, 2}, {2, 3, 1}} {
		b.SetLeader(int(observation[0]), observation[1], observation[2])
	}
	if got := b.snapshot().Elections; len(got) != 1 || got[0].Node != 2 {
		t.Errorf("got elections %+v, want only the election of node 2", got)
	}
}

func TestClearClusterRemovesViewAndDiagnosis(t *testing.T) {
	b := NewBoard("")
	b.change(func(s *state) {
		s.View = &clusterview.View{}
		s.Diagnosis = []string{"of raftmark"}
	})
	b.ClearCluster()
	b.SetLeader(2, 1, 1)
	b.SetLeader(2, 3, 2)
	if s := b.snapshot(); s.View != nil || s.Diagnosis != nil || len(s.Elections) != 1 {
		t.Errorf("got state %+v, want no cluster view, no diagnosis and one election", s)
	}
}

func servePage(t *testing.T, b *Board, controls *Controls) *localweb.Server {
	t.Helper()
	s, err := Serve(b, controls, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s
}

func sendRequest(t *testing.T, s *localweb.Server, method, path, body string) (int, string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, s.URL()+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	_, token, _ := strings.Cut(s.PrivateURL(), "#")
	r.Header.Set("Authorization", "Bearer "+token)
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(text)
}

func TestBenchmarkPageIsReadOnly(t *testing.T) {
	b := NewBoard("")
	page := filepath.Join(t.TempDir(), "index.html")
	s := servePage(t, b, nil)
	if code, _ := sendRequest(t, s, "POST", "action", `{"do":"kill"}`); code != http.StatusMethodNotAllowed {
		t.Errorf("POST of an action: got status %d, want 405", code)
	}
	if err := os.WriteFile(page, []byte("report"), 0o644); err != nil {
		t.Fatal(err)
	}
	b.AddReport("", page)
	for path, want := range map[string]int{"report/0": 200, "report/1": 404, "report/-1": 404, "view.js": 200} {
		if code, _ := sendRequest(t, s, "GET", path, ""); code != want {
			t.Errorf("%s: got status %d, want %d", path, code, want)
		}
	}
}

func TestInvalidActions(t *testing.T) {
	b := NewBoard("")
	s := servePage(t, b, &Controls{board: b, cluster: &cluster.Cluster{}})
	for body, want := range map[string]string{
		`{`:                       "read the action",
		`{"do":"explode"}`:        `action "explode": must be`,
		`{"do":"rate","rate":-1}`: "rate -1: must be 0 to 50000",
		`{"do":"kill","node":9}`:  "node 9 is not in the cluster",
	} {
		if code, text := sendRequest(t, s, "POST", "action", body); code < 400 || !strings.Contains(text, want) {
			t.Errorf("%s: got status %d and body %q, want an error status and %q", body, code, text, want)
		}
	}
	if faults := b.snapshot().Faults; len(faults) > 0 {
		t.Errorf("rejected actions were recorded as faults: %v", faults)
	}
}

// The test hangs if a handler holds a lock while it writes, or if Close waits for the browser.
func TestStalledBrowserDoesNotBlockBoardOrClose(t *testing.T) {
	b := NewBoard(strings.Repeat("more than socket buffers hold", 1<<19))
	s := servePage(t, b, nil)
	address, token, _ := strings.Cut(strings.TrimPrefix(s.PrivateURL(), "http://"), "/#")
	browser, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = browser.Close() }()
	fmt.Fprintf(browser, "GET /state HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\n\r\n", address, token)
	if _, err := browser.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	stop := b.Measure()
	b.Fault("kill")
	b.Record(&loadgen.Op{})
	b.Note("note")
	stop()
	s.Close()
}

func TestNilBoardIsNoOp(t *testing.T) {
	b := From(context.Background())
	b.AddReport("", "")
	if b != nil {
		t.Error("From returned a Board for a context that has none")
	}
}
