package server

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// scrape is a parsed /metrics page: the label names of each series, and the type of each family.
type scrape struct {
	labels map[string][]string
	types  map[string]string
}

var (
	labelPair  = regexp.MustCompile(`(\w+)\s*(?:=~|!~|!=|=)\s*"[^"]*"`)
	labelList  = regexp.MustCompile(`\b(?:by|without|on|ignoring|group_left|group_right)\s*\(([^)]*)\)|, (\w+)\)$`)
	legendName = regexp.MustCompile(`{{\s*(\w+)\s*}}`)
	// queryTerm matches a function call, or a selector with its matchers and range.
	queryTerm = regexp.MustCompile(`\b([a-zA-Z_]\w*)(\(|{[^}]*})?(\[[^\]]*\])?`)
)

func labelNames(pairs string) (names []string) {
	for _, m := range labelPair.FindAllStringSubmatch(pairs, -1) {
		names = append(names, m[1])
	}
	return names
}

func parseScrape(text string) scrape {
	s := scrape{map[string][]string{}, map[string]string{}}
	for line := range strings.Lines(text) {
		if words := strings.Fields(line); strings.HasPrefix(line, "# TYPE ") {
			s.types[words[2]] = words[3]
		} else if !strings.HasPrefix(line, "#") {
			name, _, _ := strings.Cut(words[0], "{")
			s.labels[name] = append(labelNames(line), "job", "instance") // Prometheus adds these two
		}
	}
	return s
}

// check returns an error if a PromQL query or its legend names a series or label that the scrape lacks, or takes the
// rate of a gauge.
func (s scrape) check(query, legend string) error {
	var usedLabels, knownLabels []string
	for _, m := range labelList.FindAllStringSubmatch(query, -1) {
		usedLabels = append(usedLabels, strings.Fields(strings.ReplaceAll(m[1]+m[2], ",", " "))...)
	}

	for _, m := range legendName.FindAllStringSubmatch(legend, -1) {
		usedLabels = append(usedLabels, m[1])
	}
	for _, m := range queryTerm.FindAllStringSubmatch(labelList.ReplaceAllString(query, " "), -1) {
		name := m[1]
		if m[2] == "(" || slices.Contains([]string{"sum", "and"}, name) {
			continue
		}
		if s.labels[name] == nil || (m[3] != "" && s.types[name] == "gauge") {
			return fmt.Errorf("%s is not exported, or is a gauge in a rate", name)
		}
		knownLabels, usedLabels = append(knownLabels, s.labels[name]...), append(usedLabels, labelNames(m[2])...)
	}

	if i := slices.IndexFunc(usedLabels, func(l string) bool { return !slices.Contains(knownLabels, l) }); i >= 0 ||
		knownLabels == nil {
		return fmt.Errorf("the query uses the labels %q, but its series have only %q", usedLabels, knownLabels)
	}
	return nil
}

func TestDashboardQueriesMatchTheMetrics(t *testing.T) {
	leader, _ := leaderOf(startCluster(t, 3, nil))
	c := dial(t, leader.ClientAddr())
	c.sendLines("SET a 1", "SET b 2", "GET a")
	c.expect("+OK", "+OK", "$1", "1")
	_, text := adminGet(t, leader, "/metrics")
	for _, kind := range []string{"proposal", "read", "sync", "apply"} {
		if !regexp.MustCompile(`(?m)^raftmark_replica_` + kind + `_duration_seconds_count [1-9]`).MatchString(text) {
			t.Errorf("the %s latency histogram is empty after two writes and a read", kind)
		}
	}

	s := parseScrape(text)
	for query, legend := range map[string]string{
		"raftmark_nothing":                   "",
		`raftmark_ready{node="1"}`:           "",
		"sum by (peer) (raftmark_ready)":     "",
		"1":                                  "",
		"raftmark_ready":                     "{{peer}}",
		"rate(raftmark_raft_term[1m])":       "",
		"label_values(raftmark_ready, node)": "",
	} {
		if s.check(query, legend) == nil {
			t.Errorf("the invalid query %s with the legend %q was accepted", query, legend)
		}
	}

	var dashboard struct {
		Panels []struct {
			Targets []struct{ Expr, LegendFormat string }
		}
		Templating struct {
			List []struct{ Type, Query string }
		}
	}

	file, err := os.ReadFile("../deploy/grafana/raftmark.json")
	if err == nil {
		err = json.Unmarshal(file, &dashboard)
	}
	if err != nil {
		t.Fatal(err)
	}

	var queries [][2]string
	for _, p := range dashboard.Panels {
		for _, target := range p.Targets {
			queries = append(queries, [2]string{target.Expr, target.LegendFormat})
		}
	}
	if want := strings.Count(string(file), `"expr"`); len(queries) != want || want == 0 {
		t.Errorf("parsed %d queries from the dashboard, want %d", len(queries), want)
	}

	for _, v := range dashboard.Templating.List {
		if v.Type == "query" {
			queries = append(queries, [2]string{v.Query})
		}
	}

	for _, q := range queries {
		if err := s.check(q[0], q[1]); err != nil {
			t.Errorf("%s: %v", q[0], err)
		}
	}
}
