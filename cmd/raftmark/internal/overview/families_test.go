package overview

import (
	"reflect"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
)

// familiesWith returns the families of each built-in part under a plan.
func familiesWith(t *testing.T, plan Plan) map[string]*result.Families {
	t.Helper()
	var parts []bench.Options
	for _, name := range overview.Parts() {
		s, _, err := bench.LoadScenarioWith(name, nil)
		if err != nil {
			t.Fatal(err)
		}
		Shorten(&s)
		plan.adapt(&s)
		plan.ShareBudget(&s)
		parts = append(parts, bench.Options{Scenario: s})
	}

	ChooseFamilies(parts)
	families := map[string]*result.Families{}
	for _, part := range parts {
		if part.Families != nil {
			families[part.Scenario.Name] = part.Families
		}
	}
	return families
}

func TestHeadlineHasTheCommitAndThePeakOfTwoPairs(t *testing.T) {
	families := familiesWith(t, Plan{})
	for part, want := range map[string][]result.HeadlinePair{
		overview.Latency: {
			{Metric: "commit.p50", From: "transport=tcp", To: "transport=tls"},
			{Metric: "commit.p50", From: "transport=tls", To: "transport=quic"},
		},
		overview.Capacity: {
			{Metric: "throughput", At: "peak", From: "transport=tcp", To: "transport=tls"},
			{Metric: "throughput", At: "peak", From: "transport=tls", To: "transport=quic"},
		},
		overview.Standard: nil,
	} {
		if f := families[part]; f == nil || f.Headline != 4 || f.Other < 9 || !reflect.DeepEqual(f.Pairs, want) {
			t.Errorf("%s: got %+v, want families of 4 and at least 9, with the pairs %+v", part, f, want)
		}
	}
}

func TestBudgetAndComparisonKeepTheirOwnDecisiveMetrics(t *testing.T) {
	for _, plan := range []Plan{{Budget: time.Minute}, {Compared: "log"}, {Compared: "system"}} {
		if families := familiesWith(t, plan); len(families) > 0 {
			t.Errorf("%+v: got the families %v, want none", plan, families)
		}
	}
}
