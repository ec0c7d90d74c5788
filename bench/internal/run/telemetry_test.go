package run

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/bench/analysis/scraped"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/scrape"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/telemetry"
)

// metricsSystem is a system with one node that exports a constant metric.
type metricsSystem struct{ system.System }

func (metricsSystem) Look(context.Context) []system.Seen { return nil }

func (metricsSystem) Metrics() *scrape.Source {
	return &scrape.Source{
		Addresses: []string{"a"},
		Scrape: func(context.Context, int) (scrape.Values, error) {
			return scrape.Values{scraped.Writes: {Sum: 1}}, nil
		},
	}
}

func TestTelemetryScrapesMetricsAtStartAndEnd(t *testing.T) {
	r := New(scenario.Scenario{}, 1, clock.New(), nil)
	r.Cluster = clusterOf(metricsSystem{})
	got := r.StartTelemetry(t.Context(), 0, 1).Digest(nil, 0, 1).Metrics
	if got == nil || len(got.Members[0].Scrapes) != 2 {
		t.Errorf("got %+v, want 2 scrapes", got)
	}
}

func TestDiagnosisKeepsOnlyThePausesThatTheBenchmarkDidNotCause(t *testing.T) {
	const ms = time.Millisecond
	between := telemetry.Mark{At: 105 * ms, Until: 201 * ms}
	own := telemetry.Mark{At: 210 * ms, Until: 230 * ms}

	var journals []diagnosis.Journal
	for node := range uint64(2) {
		j := diagnosis.Journal{
			Offset: time.Second,
			Node:   node,
			Series: []telemetry.Series{{Kind: telemetry.Pause, Marks: []telemetry.Mark{between, own}}},
		}
		journals = append(journals, j)
	}

	journals = withoutPauses(journals, hostwatch.Spans{{From: 1100 * ms, To: 1200 * ms}})

	if got := journals[0].Series[0].Marks; len(got) != 2 {
		t.Errorf("the load generator: got %v, want both of its pauses", got)
	}
	if got := journals[1].Series[0].Marks; !slices.Equal(got, []telemetry.Mark{own}) {
		t.Errorf("the node: got %v, want only %v", got, own)
	}
}
