package audit

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
)

// storedLog describes an idle node. The node's log starts after compactedIndex, and each byte of entries represents one
// log entry.
type storedLog struct {
	node, compactedIndex, appliedIndex uint64
	entries, stateHash                 string
}

// storedLogCluster is a cluster of storedLog nodes. It implements only Status and LogChain.
type storedLogCluster struct {
	system.System
	nodes []storedLog
}

func (c *storedLogCluster) Status(context.Context, bool) []sut.NodeStatus {
	statuses := make([]sut.NodeStatus, 0, len(c.nodes))
	for _, n := range c.nodes {
		statuses = append(statuses, sut.NodeStatus{
			Node:    n.node,
			First:   n.compactedIndex,
			Applied: n.appliedIndex,
			Hash:    n.stateHash,
		})
	}
	return statuses
}

func (c *storedLogCluster) LogChain(_ context.Context, node, after, upto uint64) (string, error) {
	n := c.nodes[slices.IndexFunc(c.nodes, func(n storedLog) bool { return n.node == node })]
	if after < n.compactedIndex || upto > n.compactedIndex+uint64(len(n.entries)) || after > upto {
		return "", fmt.Errorf("node %d does not hold (%d, %d]", node, after, upto)
	}
	return n.entries[after-n.compactedIndex : upto-n.compactedIndex], nil // the raw entries serve as the hash
}

func TestSingleNodePassesLogComparison(t *testing.T) {
	f := newFixture(scenario.Scenario{Nodes: 1}, 1, &storedLogCluster{nodes: []storedLog{{1, 0, 4, "abcd", "s"}}})
	if err := f.checkLogs(t.Context()); err != nil || f.outcome.Safety.Logs != "ok" || len(f.findings) > 0 {
		t.Errorf("got log verdict %q, findings %q and error %v, want ok and no findings",
			f.outcome.Safety.Logs, f.findings, err)
	}
}

// catchingUpCluster has a third node that applies one more entry whenever it is asked, up to stop.
type catchingUpCluster struct {
	storedLogCluster
	stop uint64
}

func (c *catchingUpCluster) Status(ctx context.Context, hash bool) []sut.NodeStatus {
	c.nodes[2].appliedIndex = min(c.nodes[2].appliedIndex+1, c.stop)
	return c.storedLogCluster.Status(ctx, hash)
}

func TestFollowerThatIsSlowerThanTheLoadIsOverload(t *testing.T) {
	const entries = 1 << 20
	log := strings.Repeat("a", entries)
	for _, c := range []struct {
		name     string
		scenario scenario.Scenario
		stop     uint64
		want     result.Severity
	}{
		{"still catching up", scenario.Scenario{Nodes: 3}, entries, result.SeverityOverload},
		{"stuck", scenario.Scenario{Nodes: 3}, 3, result.SeverityInvalid},
		{"after a fault", scenario.Scenario{Nodes: 3, Faults: []scenario.FaultPlan{{}}}, entries, result.SeverityInvalid},
		{"closed loop", scenario.Scenario{Nodes: 3, Closed: &scenario.Closed{}}, entries, result.SeverityInvalid},
	} {
		synctest.Test(t, func(t *testing.T) {
			nodes := []storedLog{{1, 0, entries, log, "s"}, {2, 0, entries, log, "s"}, {3, 0, 0, log, "q"}}
			f := newFixture(c.scenario, 1, &catchingUpCluster{storedLogCluster{nodes: nodes}, c.stop})
			if err := f.checkLogs(t.Context()); err != nil {
				t.Fatal(err)
			}

			result.AttributeOverload(f.findings)
			if len(f.findings) != 1 || f.findings[0].Severity != c.want || f.outcome.Safety.Logs != "unknown" {
				t.Errorf("%s: got %q and the verdict %q, want one finding of severity %s and unknown",
					c.name, f.findings, f.outcome.Safety.Logs, c.want)
			}
		})
	}
}

// Any difference between logs is a safety violation, even if the nodes never reach the same index. If the logs could
// not be compared, the verdict is "unknown" rather than "ok".
func TestLogComparisonVerdicts(t *testing.T) {
	for _, c := range []struct {
		name        string
		nodes       []storedLog
		wantVerdict string
		wantMessage string // expected substring of the findings
	}{
		{"equal logs", []storedLog{{1, 0, 4, "abcd", "s"}, {2, 0, 4, "abcd", "s"}, {3, 2, 4, "cd", "s"}}, "ok",
			"the first 2 log entries had been compacted, so the state hashes were compared"},
		{"lagging node with a different log", []storedLog{{1, 0, 6, "abcdef", "s"}, {2, 0, 6, "abcdef", "s"},
			{3, 0, 4, "abXd", "x"}},
			"violation", "nodes 1 and 3 first differ at an index from 3 to 3"},
		{"lagging node with an equal prefix", []storedLog{{1, 0, 6, "abcdef", "s"}, {2, 0, 6, "abcdef", "s"},
			{3, 0, 4, "abcd", "q"}},
			"unknown", "did not reach the same index"},
		{"one node lags, and the state hashes of the other two differ",
			[]storedLog{{1, 0, 6, "abcdef", "s"}, {2, 0, 6, "abcdef", "y"}, {3, 0, 4, "abcd", "q"}},
			"violation", "at index 6 node 2 has state y and node 1 has s"},
		{"one node does not reply, and the other logs differ", []storedLog{{1, 0, 4, "abcd", ""}, {2, 0, 4, "aXcd", ""}},
			"violation", "first differ at an index from 2 to 2"},
		{"one node does not reply, and the other logs are equal", []storedLog{{1, 0, 4, "abcd", "s"}, {2, 0, 4, "abcd", "s"}},
			"unknown", "2 of 3 nodes answer"},
		{"one node has only a snapshot",
			[]storedLog{{1, 0, 4, "abcd", "s"}, {2, 0, 4, "abcd", "s"}, {3, 4, 4, "", "s"}},
			"ok", "the first 4 log entries had been compacted, so the state hashes were compared"},
		{"one node has only a snapshot, and no state hashes are available",
			[]storedLog{{1, 0, 4, "abcd", ""}, {2, 0, 4, "abcd", ""}, {3, 4, 4, "", ""}}, "unknown", "no entry that all nodes"},
		{"lagging node's log ends before another node's log starts",
			[]storedLog{{1, 5, 6, "f", "s"}, {2, 0, 6, "abcdef", "s"}, {3, 0, 4, "abcd", "q"}},
			"unknown", "compacted its log up to 5"},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(scenario.Scenario{Nodes: 3}, 1, &storedLogCluster{nodes: c.nodes})
				if err := f.checkLogs(t.Context()); err != nil {
					t.Fatal(err)
				}
				findings := benchtest.Text(f.findings)
				if f.outcome.Safety.Logs != c.wantVerdict || !strings.Contains(findings, c.wantMessage) {
					t.Errorf("got verdict %q with findings %s, want %q with %s",
						f.outcome.Safety.Logs, findings, c.wantVerdict, c.wantMessage)
				}
				if hasUnsafeFinding := benchtest.Count(f.findings,
					result.SeverityUnsafe) > 0; hasUnsafeFinding != (c.wantVerdict == "violation") {
					t.Errorf("got verdict %q and findings %q, want an unsafe finding only for a violation", c.wantVerdict, f.findings)
				}
			})
		})
	}
}
