package reports_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// If a result was measured without durable writes, a warning appears before the findings, in each chart caption and on
// the console. A durable result has no such warning. The storage verdict "honest" means that fsync reaches stable
// storage.
func TestNonDurableResultIsMarkedProminently(t *testing.T) {
	for _, c := range []struct {
		name       string
		durability result.Durability
		storage    string
		want       string
	}{
		{"none", result.DurabilityNone, "honest", "Durability class none in tcp"},
		{"mem", result.DurabilityMem, "honest", "Durability class mem in tcp"},
		{"tmpfs", result.DurabilityFsync, "no stable storage: tmpfs", "Storage: no stable storage: tmpfs."},
		{"honest", result.DurabilityFsync, "honest", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			o := resulttest.Options{
				Arms:       []string{"transport=tcp"},
				Trials:     1,
				Noops:      1,
				RatePS:     100,
				SteadyS:    1,
				Durability: c.durability,
				Storage:    c.storage,
			}

			rendered := reporttest.Render(t, reporttest.WriteTrials(t, o))
			page := reporttest.Read(t, rendered.Page)
			text := reporttest.Read(t, rendered.Markdown)
			if c.want == "" {
				if strings.Contains(page+text+rendered.Headline, "NOT DURABLE") {
					t.Error("a result on stable storage is marked NOT DURABLE")
				}
				if !strings.Contains(rendered.Headline, "fsync on a majority") {
					t.Errorf("got console output %q, want it to state the durability class", rendered.Headline)
				}
				return
			}
			if !strings.Contains(rendered.Headline, "NOT DURABLE\n  "+c.want) {
				t.Errorf("got %q on the console, want %q", rendered.Headline, c.want)
			}
			if offset := strings.Index(text, format.Words(c.want)); offset < 0 || offset > strings.Index(text, "## Verdict") {
				t.Errorf("the report lacks %q before its findings", c.want)
			}
			if offset := strings.Index(page, `role="alert"`); offset < 0 || offset > strings.Index(page, "<h1") {
				t.Error("the page has no alert before its findings")
			}

			chartCount := strings.Count(page, "<figure")
			if got := strings.Count(page, "NOT DURABLE: "); chartCount == 0 || got < chartCount {
				t.Errorf("got %d captions with the warning, want %d (one per chart)", got, chartCount)
			}
		})
	}
}
