package reports_test

import (
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// A witness is the counterexample for a linearizability violation. Its keys and values must be escaped.
func TestLinearizabilityWitnessIsShownAndEscaped(t *testing.T) {
	t.Parallel()
	const maliciousText = "</script><img src=x>\x1b[2J"
	o := reporttest.Small()
	o.Amend = func(s *result.Summary, _ *[]result.Trial) {
		s.Verdict, s.Arms[0].Safety.Linearizable = result.VerdictUnsafe, result.SafetyViolation
		s.Arms[0].Safety.Witness = &result.Witness{
			Kind: result.WitnessOrder,
			Run:  1,
			Key:  maliciousText,
			Ops: []result.WitnessOp{
				{Kind: "set", Node: 1, Value: "a1b2c30000000011", Outcome: "ok", SentUs: 1000, DoneUs: 2000},
				{Kind: "set", Node: 2, Value: maliciousText, Outcome: "ok", SentUs: 5000, DoneUs: 6000},
				{Kind: "get", Node: 1, Value: "a1b2c30000000011", Outcome: "ok", SentUs: 7000, DoneUs: 8000},
			},
			Faults: []result.WitnessFault{
				{Kind: "power-loss", Nodes: []uint64{1, 2}, FromUs: 3000, ToUs: 4000},
				{Kind: "leader-isolate", Nodes: []uint64{1}, FromUs: 6500, ToUs: 9000},
			},
		}
	}

	rendered := reporttest.Render(t, reporttest.WriteTrials(t, o))
	reporttest.Contains(t, rendered.Headline, "no order of these 3 operations", "!\x1b",
		"\n  0.001000–0.002000 s  node 1 acknowledged write of #17\n", ", after power-loss of nodes 1, 2\n",
		"\n  0.007000–0.008000 s  node 1 read #17, during leader-isolate of node 1\n")
	reporttest.Contains(t, reporttest.Read(t, rendered.Page), "node 1 read #17", "!<img src=x", `href="figures/witness-`)
	pages, _ := filepath.Glob(filepath.Join(filepath.Dir(rendered.Page), "figures", "witness-*.html"))
	if len(pages) != 1 {
		t.Fatalf("got witness pages %q, want one visualization from the Porcupine checker", pages)
	}

	reporttest.Contains(t, reporttest.Read(t, pages[0]), "node 1 read #17", "!<img src=x",
		`"StateDescription":"\u0026#34;\u0026lt;/script`)
}
