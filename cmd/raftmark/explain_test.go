package main

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/telemetry"
)

// Results written by earlier releases contain only sampled latencies of the request stages. They lack the other
// telemetry that raftmark explain uses.
func TestExplainReadsResultWrittenByEarlierRelease(t *testing.T) {
	var out, stderr bytes.Buffer
	dir := filepath.Join("testdata", "result-4c592123")
	code := run(t.Context(), []string{"explain", dir, "--json", "--trace", filepath.Join(t.TempDir(), "t")}, &out, &stderr)
	var arms []struct {
		Arm    string
		Causes []diagnosis.Cause
	}
	if err := json.Unmarshal(out.Bytes(), &arms); code != 0 || err != nil || len(arms) != 2 || len(arms[0].Causes) < 3 {
		t.Fatalf("got exit code %d and JSON error %v, want diagnoses for two configurations, "+
			"the first with at least three latency causes:\n%s%s", code, err, &out, &stderr)
	}
	if !strings.Contains(stderr.String(), "Only stage samples") {
		t.Errorf("got standard error %q, want a note about the missing telemetry", &stderr)
	}
}

func TestExplainReadsSavedTelemetry(t *testing.T) {
	var out, stderr bytes.Buffer
	file := "../../bench/analysis/diagnosis/testdata/stopped-and-slow-disk.json.gz"
	if code := run(t.Context(), []string{"explain", file, "--json"}, &out, &stderr); code != 0 ||
		strings.Count(out.String(), `"named": true`) != 2 {
		t.Errorf("got exit code %d, want exit code 0 and two causes that the headline mentions (\"named\": true):\n%s%s",
			code, &out, &stderr)
	}
}

func TestExplainWithoutALeaderPrintsTheDiagnosisAndFails(t *testing.T) {
	need.FullSuite(t)
	replies := map[string][]byte{"/status": []byte(`{"node": 1}`), "/telemetry": (&telemetry.Journal{Node: 1}).Encode()}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = w.Write(replies[r.URL.Path])
	}))
	defer node.Close()
	for _, format := range []string{"--json", "--json=false"} {
		var out, stderr bytes.Buffer
		code := run(t.Context(), []string{"explain", "--admin", node.Listener.Addr().String(), "-d", "100ms", format},
			&out, &stderr)
		if code != int(exit.RunError) || !strings.Contains(out.String(), string(diagnosis.NoLeader)) {
			t.Errorf("%s: got exit code %d, want exit code 1 and the diagnosis no-leader:\n%s%s", format, code, &out, &stderr)
		}
	}
}

func TestExplainRefusesBadUsage(t *testing.T) {
	for _, args := range [][]string{
		{}, {t.TempDir()}, {"x", "--admin", "127.0.0.1:1"}, {"--admin", "nowhere"}, {"x", "-d", "1s"},
		{"--admin", "127.0.0.1:1", "-d", "0s"}, {"x", "--save", "y"}, {"explain_test.go"},
	} {
		var out bytes.Buffer
		if code := run(t.Context(), append([]string{"explain"}, args...), &out, &out); code != int(exit.UsageError) {
			t.Errorf("%v: got exit code %d, want a usage error: %s", args, code, &out)
		}
	}
}
