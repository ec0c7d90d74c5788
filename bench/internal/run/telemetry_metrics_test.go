package run

import (
	"context"
	"testing"

	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/internal/analysis/scraped"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/harness/scrape"
	"github.com/raftmark/raftmark/internal/harness/system"
)

// metricsSystem is a system with one node that exports a constant metric.
type metricsSystem struct{ System }

func (metricsSystem) Look(context.Context) []system.Seen { return nil }

func (metricsSystem) Metrics() *scrape.Source {
	return &scrape.Source{Addresses: []string{"a"}, Scrape: func(context.Context, int) (scrape.Values, error) {
		return scrape.Values{scraped.Writes: {Sum: 1}}, nil
	}}
}

func TestTelemetryScrapesMetricsAtStartAndEnd(t *testing.T) {
	r := New(scenario.Scenario{}, 1, clock.New(), nil)
	r.Sys = metricsSystem{}
	got := r.StartTelemetry(t.Context(), 0, 1).Digest(nil, 0, 1).Metrics
	if got == nil || len(got.Members[0].Scrapes) != 2 {
		t.Errorf("got %+v, want 2 scrapes", got)
	}
}
