package audit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
)

// stateHashLimit is the wait for all nodes to apply the same index.
const stateHashLimit = 5 * time.Second

// chainTries is the number of attempts to hash a common log range. An attempt fails if a node compacts that range
// concurrently.
const chainTries = 3

// checkLogs waits until all nodes have applied the same index, and then compares their states and the log entries that
// they all retain. A lagging or unresponsive node leaves the verdict undecided. The available data is still compared,
// because a diverged log may be the reason why a node is stuck.
func (c inspection) checkLogs(ctx context.Context) error {
	if scenario.Foreign(c.options.Scenario) {
		return nil // other systems do not expose their logs
	}

	var statuses []sut.NodeStatus
	var last laggard
	allAligned := func(hash bool) bool {
		if statuses = c.Cluster.Status(ctx, hash); len(statuses) != c.options.Scenario.Nodes {
			last = laggard{}
			return false
		}
		last.follow(statuses)
		return sameApplied(statuses)
	}

	// Hash only once the nodes are aligned, because one hash of a large state takes longer than the limit.
	aligned, err := await.Until(ctx, stateHashLimit, func() bool { return allAligned(false) && allAligned(true) })
	if err != nil {
		return err
	}
	if !aligned && !allAligned(true) {
		c.undecidedLogs(c.explainLag(last))
	}

	c.compareStates(statuses)
	return c.compareChains(ctx, statuses)
}

// laggard is the node that has applied the fewest entries.
type laggard struct {
	status   sut.NodeStatus
	advanced time.Time // when the lowest applied index last grew; zero if it never did
}

func (l *laggard) follow(statuses []sut.NodeStatus) {
	slowest := slices.MinFunc(statuses, byApplied)
	if l.status.Node != 0 && slowest.Applied > l.status.Applied {
		l.advanced = time.Now()
	}
	l.status = slowest
}

// explainLag tells overload from a stuck node. A quorum hides a follower that is slower than the load, so its backlog
// shows only here. That needs an offered rate, and no fault that could have left the follower behind.
func (c inspection) explainLag(l laggard) (result.FindingCode, finding.Values) {
	s := c.options.Scenario
	values := finding.Values{"limit_ms": stateHashLimit}
	if time.Since(l.advanced) > stateHashLimit/2 || scenario.KindOf(s).Section != "" || len(s.Faults) > 0 {
		return finding.ReplicasBehind, values
	}

	values["node"] = l.status.Node
	return finding.FollowerBehind, values
}

func byApplied(a, b sut.NodeStatus) int { return cmp.Compare(a.Applied, b.Applied) }

// compareStates compares the states of those nodes that have applied the same index.
func (c *Checker) compareStates(statuses []sut.NodeStatus) {
	for i, s := range statuses {
		first := slices.IndexFunc(statuses, func(o sut.NodeStatus) bool { return o.Applied == s.Applied })
		if other := statuses[first]; first < i && s.Hash != other.Hash {
			c.differentLogs(finding.StatesDiffer, finding.Values{
				"index":       s.Applied,
				"node":        s.Node,
				"state":       s.Hash,
				"other":       other.Node,
				"other_state": other.Hash,
			})
		}
	}
}

func sameApplied(statuses []sut.NodeStatus) bool {
	return !slices.ContainsFunc(statuses, func(s sut.NodeStatus) bool { return s.Applied != statuses[0].Applied })
}

func (c *Checker) undecidedLogs(code result.FindingCode, values finding.Values) {
	c.outcome.Safety.Logs = worseOf(c.outcome.Safety.Logs, string(check.VerdictUnknown))
	c.options.Report(code, values)
}

func (c *Checker) differentLogs(code result.FindingCode, values finding.Values) {
	c.outcome.Safety.Logs = string(check.VerdictViolation)
	c.options.Report(code, values)
}

// compareChains compares the chain hashes of the entries that all responding nodes still have and have applied.
func (c inspection) compareChains(ctx context.Context, statuses []sut.NodeStatus) error {
	var rows []result.LogChain
	var err error
	for range chainTries {
		if len(statuses) < min(2, c.options.Scenario.Nodes) {
			err = fmt.Errorf("%d of %d nodes answer", len(statuses), c.options.Scenario.Nodes)
			break
		}
		if rows, err = c.chains(ctx, statuses); err == nil {
			break
		}
		statuses = c.Cluster.Status(ctx, true)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	if err != nil {
		c.undecidedLogs(finding.LogsUndecided, finding.Values{finding.Detail: err})
		return nil
	}

	c.outcome.Chains = rows
	c.judgeChains(ctx, rows)
	return nil
}

// judgeChains derives a verdict from the chain hashes. The verdict is undecided if a node did not report a hash, or if
// the nodes have neither entries nor a state to compare.
func (c inspection) judgeChains(ctx context.Context, rows []result.LogChain) {
	first := rows[0]
	for _, row := range rows[1:] {
		if row.Chain != first.Chain {
			c.differentLogs(finding.LogsDiffer, c.firstDifference(ctx, &first, &row))
		}
	}

	switch {
	case len(rows) < c.options.Scenario.Nodes:
		c.undecidedLogs(finding.LogsUndecided,
			finding.Values{finding.Detail: fmt.Sprintf("%d of %d nodes answer", len(rows), c.options.Scenario.Nodes)})
	case first.After == first.Upto && !sameState(rows):
		c.undecidedLogs(finding.LogsUndecided,
			finding.Values{finding.Detail: "there is no entry that all nodes still have, and no state at a common index"})
	}

	c.outcome.Safety.Logs = worseOf(c.outcome.Safety.Logs, string(check.VerdictOK))
	c.outcome.Safety.LogEntries += int64(first.Upto - first.After)
	if first.After > 0 {
		code := result.FindingCode(finding.LogsCompacted)
		if !sameState(rows) {
			code = finding.LogsPartlyCompared
		}
		c.options.Report(code, finding.Values{"entries": first.After})
	}
}

// sameState reports whether all nodes reported a state hash at the same index.
func sameState(rows []result.LogChain) bool {
	return !slices.ContainsFunc(rows, func(row result.LogChain) bool {
		return row.State == "" || row.StateIndex != rows[0].StateIndex
	})
}

// chains requests from each node the chain hash of the log range that all of them have.
func (c inspection) chains(ctx context.Context, statuses []sut.NodeStatus) ([]result.LogChain, error) {
	after := slices.MaxFunc(statuses, func(a, b sut.NodeStatus) int { return cmp.Compare(a.First, b.First) }).First
	upto := slices.MinFunc(statuses, byApplied).Applied
	if after > upto {
		return nil, fmt.Errorf("a node has compacted its log up to %d, and another has applied no more than %d", after, upto)
	}

	rows := make([]result.LogChain, len(statuses))
	errs := make([]error, len(statuses))
	var nodes sync.WaitGroup
	for i, s := range statuses {
		rows[i] = result.LogChain{
			Run:        c.options.Run,
			Nodes:      c.options.Scenario.Nodes,
			Node:       s.Node,
			After:      after,
			Upto:       upto,
			StateIndex: s.Applied,
			State:      s.Hash,
		}
		nodes.Go(func() { rows[i].Chain, errs[i] = c.Cluster.LogChain(ctx, s.Node, after, upto) })
	}

	nodes.Wait()
	return rows, cmp.Or(errs...)
}

// firstDifference bisects to find the first index at which the logs of two nodes differ. It stops early if either node
// fails to respond.
func (c inspection) firstDifference(ctx context.Context, a, b *result.LogChain) finding.Values {
	same, other := a.After, a.Upto // invariant: the logs match up to "same", and differ by "other"
	for other-same > 1 {
		middle := same + (other-same)/2
		x, errX := c.Cluster.LogChain(ctx, a.Node, a.After, middle)
		y, errY := c.Cluster.LogChain(ctx, b.Node, a.After, middle)
		if errX != nil || errY != nil {
			break
		}
		if x == y {
			same = middle
		} else {
			other = middle
		}
	}

	return finding.Values{"node": a.Node, "other": b.Node, "from": same + 1, "to": other}
}
