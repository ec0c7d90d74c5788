package server

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
)

var update = flag.Bool("update", false, "rewrite the generated tables in docs/reference")

// checkGenerated compares the generated part of a reference page, which follows a marker line, with want.
func checkGenerated(t *testing.T, name, want string) {
	t.Helper()
	const marker = "<!-- The rest of this page is generated: go test ./server -run Page -update -->\n"
	path := "../docs/reference/" + name
	page, err := os.ReadFile(path)
	intro, got, found := strings.Cut(string(page), marker)
	switch {
	case err != nil || !found:
		t.Fatalf("%s: %v, want a page with the line %s", path, err, marker)
	case *update:
		if err := os.WriteFile(path, []byte(intro+marker+want), 0o644); err != nil {
			t.Fatal(err)
		}
	case got != want:
		t.Errorf("%s is out of date: run go test ./server -run %s -update", path, t.Name())
	}
}

// optionalMetricsCollector is a collector for the metrics that a node exports only if it has a follower, TLS, FEC or a
// refused connection.
type optionalMetricsCollector struct{ nodeCollector }

func (optionalMetricsCollector) Collect(out chan<- prometheus.Metric) {
	oneCount := map[string]uint64{"any": 1}
	collectStatus(out, Status{
		Raft:             Raft{Peers: []raft.PeerStatus{{ID: 2}}},
		Identity:         &identity.Status{},
		PortCertificates: []PortCertificate{{Port: "client"}},
		Transport: &transport.Metrics{
			Handshakes: &identity.Handshakes{},
			Drops:      oneCount,
			Refusals:   oneCount,
			RefusedBy:  oneCount,
			FEC:        &transport.FECMetrics{},
		},
	})
}

func TestMetricsPage(t *testing.T) {
	optionalRegistry := prometheus.NewRegistry()
	optionalRegistry.MustRegister(optionalMetricsCollector{})
	rows := map[string]string{}
	for _, registry := range []*prometheus.Registry{newRegistry(startCluster(t, 1, nil)[1]), optionalRegistry} {
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range families {
			if !strings.HasPrefix(f.GetName(), "raftmark_") {
				continue
			}
			if f.GetHelp() == "" {
				t.Errorf("%s has no line in metricHelp", f.GetName())
			}
			labels := ""
			for _, l := range f.GetMetric()[0].GetLabel() {
				labels = strings.Replace(labels+"{"+l.GetName()+"}", "}{", ",", 1)
			}
			rows[f.GetName()] = fmt.Sprintf("| `%s%s` | %s | %s |\n",
				f.GetName(), labels, strings.ToLower(f.GetType().String()), f.GetHelp())
		}
	}

	for line := range strings.Lines(strings.TrimSpace(metricHelp)) {
		if name, _, _ := strings.Cut(line, " "); rows["raftmark_"+name] == "" {
			t.Errorf("metricHelp describes %s, which is not exported", name)
		}
	}

	page := "\n| Metric | Type | Meaning |\n| --- | --- | --- |\n"
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		page += rows[name]
	}
	checkGenerated(t, "metrics.md", page)
}
