package server

import (
	"net/http"
	"strings"
	"testing"
)

// Prometheus corrects a rate for restarts only if the metric is a counter. A few counters lack the suffix _total,
// because an earlier release exported them under these names, and released names must not change.
func TestMetricTypesMatchTheirNames(t *testing.T) {
	n := startCluster(t, 1, nil)[1]
	status, text := adminCall(t, n, http.MethodGet, "/metrics", "")
	if status != http.StatusOK {
		t.Fatalf("got %d, %s", status, text)
	}

	types := map[string]string{}
	for line := range strings.Lines(text) {
		if rest, ok := strings.CutPrefix(line, "# TYPE raftmark_"); ok {
			name, kind, _ := strings.Cut(strings.TrimSpace(rest), " ")
			types[name] = kind
		}
	}
	if len(types) < 50 {
		t.Fatalf("got %d metrics, want at least 50: %v", len(types), types)
	}

	countersWithoutSuffix := map[string]bool{"clients_accepted": true, "clients_refused": true, "adoptions": true}
	for name := range countersWithoutSuffix {
		if types[name] == "" {
			t.Errorf("no metric raftmark_%s", name)
		}
	}

	for name, got := range types {
		want := "gauge"
		if strings.HasSuffix(name, "_total") || countersWithoutSuffix[name] {
			want = "counter"
		} else if strings.HasSuffix(name, "_duration_seconds") {
			want = "histogram"
		}
		if got != want {
			t.Errorf("raftmark_%s: got a %s, want a %s", name, got, want)
		}
	}

	if types["clients_connected"] != "gauge" || types["descriptors_in_use"] != "gauge" {
		t.Errorf("got %v, want clients_connected and descriptors_in_use as gauges", types)
	}
}
