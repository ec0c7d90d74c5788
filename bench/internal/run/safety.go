package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
)

// stateHashLimit is the wait for all nodes to apply the same index.
const stateHashLimit = 5 * time.Second

// checkSafety reads back every written key. It checks that no acknowledged write was lost, that the client history is
// linearizable, and that the nodes have the same log and state (see R21 in docs/explanation/methodology.md).
// writeHistories stores the evidence.
func (r *Run) checkSafety(ctx context.Context) (err error) {
	r.Progress.Phase("check", 0, 0)
	defer func() {
		if err == nil && !slices.ContainsFunc(r.Findings, experiment.Unsafe) {
			r.Cluster.MarkDisposable()
		}
	}()

	if r.Scenario.Machine == "null" {
		r.safety.Linearizable = string(check.VerdictUnknown)
		r.Report(finding.NullMachine, nil)
		return r.checkLogs(ctx)
	}

	// Compare the logs even if the reads fail, because a divergence may be the cause.
	if r.Scenario.Saturation != nil || r.Scenario.Capacity != nil {
		// hashing the large state caches it, and the nodes need no time to catch up
		return errors.Join(r.checkLogs(ctx), r.checkLoads(ctx))
	}
	return errors.Join(r.checkLoads(ctx), r.checkLogs(ctx))
}

// judge records the results of the checks of one load.
func (r *Run) judge(name string, lost check.LostReport, linear check.Result) {
	r.safety = sumOf(r.safety, result.Safety{
		Acked:        lost.Acked,
		Checkable:    lost.Checkable,
		Lost:         lost.Lost,
		CheckedOps:   linear.Checked,
		Linearizable: string(linear.Verdict),
		Witness:      r.locate(cmp.Or(lost.Witness, linear.Witness)),
	})

	report := func(code result.FindingCode, values finding.Values) {
		if name != "" {
			values[finding.At] = name
		}
		r.Report(code, values)
	}

	if lost.Verdict() == check.VerdictViolation {
		report(finding.WritesLost, finding.Values{"lost": lost.Lost, "acked": lost.Acked, "phantom": lost.Phantom})
		if text := lossesText(lost.Sent, r.Actions); text != "" {
			report(finding.LostWriteTimes, finding.Values{finding.Detail: text})
		}
		for _, example := range r.named(lost.Examples) {
			report(finding.LostWriteExample, finding.Values{finding.Detail: example})
		}
	}

	if lost.Unread > 0 {
		report(finding.KeysUnread, finding.Values{"unread": lost.Unread, "keys": lost.Keys})
	}

	switch linear.Verdict {
	case check.VerdictViolation:
		report(finding.NotLinearizable, finding.Values{finding.Detail: linear.Violation})
	case check.VerdictUnknown:
		r.reportGap(name, finding.LinearizabilityUndecided,
			finding.Values{"undecided": linear.Ops - linear.Checked, "operations": linear.Ops})
	case check.VerdictOK:
	}
}

// sumOf combines the results of two checks, keeping the worse verdicts.
func sumOf(a, b result.Safety) result.Safety {
	witness := a.Witness
	if witness == nil || (witness.Kind == result.WitnessPipeline && b.Witness != nil && b.Witness.Kind != witness.Kind) {
		witness = b.Witness // lost writes and stale reads are more severe, and can cause the wrong order
	}

	return result.Safety{
		Acked:         a.Acked + b.Acked,
		Checkable:     a.Checkable + b.Checkable,
		Lost:          a.Lost + b.Lost,
		CheckedOps:    a.CheckedOps + b.CheckedOps,
		Linearizable:  worseOf(a.Linearizable, b.Linearizable),
		Logs:          worseOf(a.Logs, b.Logs),
		LogEntries:    a.LogEntries + b.LogEntries,
		Witness:       witness,
		PipelineOrder: worseOf(a.PipelineOrder, b.PipelineOrder),
		PipelinedOps:  a.PipelinedOps + b.PipelinedOps,
	}
}

// worseOf returns the worse of two verdicts. "" means no verdict.
func worseOf(a, b string) string {
	for _, verdict := range []check.Verdict{check.VerdictViolation, check.VerdictUnknown, check.VerdictOK} {
		if v := string(verdict); a == v || b == v {
			return v
		}
	}
	return ""
}

// chainTries is the number of attempts to hash a common log range. An attempt fails if a node compacts that range
// concurrently.
const chainTries = 3

// checkLogs waits until all nodes have applied the same index, and then compares their states and the log entries that
// they all retain. A lagging or unresponsive node leaves the verdict undecided. The available data is still compared,
// because a diverged log may be the reason why a node is stuck.
func (r *Run) checkLogs(ctx context.Context) error {
	if scenario.Foreign(r.Scenario) {
		return nil // other systems do not expose their logs
	}

	var statuses []sut.NodeStatus
	allAligned := func(hash bool) bool {
		statuses = r.Cluster.Status(ctx, hash)
		return len(statuses) == r.Scenario.Nodes && sameApplied(statuses)
	}

	// Hash only once the nodes are aligned, because one hash of a large state takes longer than the limit.
	aligned, err := await.Until(ctx, stateHashLimit, func() bool { return allAligned(false) && allAligned(true) })
	if err != nil {
		return err
	}
	if !aligned && !allAligned(true) {
		r.undecidedLogs(finding.ReplicasBehind, finding.Values{"limit_ms": stateHashLimit})
	}

	r.compareStates(statuses)
	return r.compareChains(ctx, statuses)
}

// compareStates compares the states of those nodes that have applied the same index.
func (r *Run) compareStates(statuses []sut.NodeStatus) {
	for i, s := range statuses {
		first := slices.IndexFunc(statuses, func(o sut.NodeStatus) bool { return o.Applied == s.Applied })
		if other := statuses[first]; first < i && s.Hash != other.Hash {
			r.differentLogs(finding.StatesDiffer, finding.Values{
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

func (r *Run) undecidedLogs(code result.FindingCode, values finding.Values) {
	r.safety.Logs = worseOf(r.safety.Logs, string(check.VerdictUnknown))
	r.Report(code, values)
}

func (r *Run) differentLogs(code result.FindingCode, values finding.Values) {
	r.safety.Logs = string(check.VerdictViolation)
	r.Report(code, values)
}

// compareChains compares the chain hashes of the entries that all responding nodes still have and have applied.
func (r *Run) compareChains(ctx context.Context, statuses []sut.NodeStatus) error {
	var rows []result.LogChain
	var err error
	for range chainTries {
		if len(statuses) < min(2, r.Scenario.Nodes) {
			err = fmt.Errorf("%d of %d nodes answer", len(statuses), r.Scenario.Nodes)
			break
		}
		if rows, err = r.chains(ctx, statuses); err == nil {
			break
		}
		statuses = r.Cluster.Status(ctx, true)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	if err != nil {
		r.undecidedLogs(finding.LogsUndecided, finding.Values{finding.Detail: err})
		return nil
	}

	r.chainRows = rows
	r.judgeChains(ctx, rows)
	return nil
}

// judgeChains derives a verdict from the chain hashes. The verdict is undecided if a node did not report a hash, or if
// the nodes have neither entries nor a state to compare.
func (r *Run) judgeChains(ctx context.Context, rows []result.LogChain) {
	first := rows[0]
	for _, row := range rows[1:] {
		if row.Chain != first.Chain {
			r.differentLogs(finding.LogsDiffer, r.firstDifference(ctx, &first, &row))
		}
	}

	switch {
	case len(rows) < r.Scenario.Nodes:
		r.undecidedLogs(finding.LogsUndecided,
			finding.Values{finding.Detail: fmt.Sprintf("%d of %d nodes answer", len(rows), r.Scenario.Nodes)})
	case first.After == first.Upto && !sameState(rows):
		r.undecidedLogs(finding.LogsUndecided,
			finding.Values{finding.Detail: "there is no entry that all nodes still have, and no state at a common index"})
	}

	r.safety.Logs = worseOf(r.safety.Logs, string(check.VerdictOK))
	r.safety.LogEntries += int64(first.Upto - first.After)
	if first.After > 0 {
		code := result.FindingCode(finding.LogsCompacted)
		if !sameState(rows) {
			code = finding.LogsPartlyCompared
		}
		r.Report(code, finding.Values{"entries": first.After})
	}
}

// sameState reports whether all nodes reported a state hash at the same index.
func sameState(rows []result.LogChain) bool {
	return !slices.ContainsFunc(rows, func(row result.LogChain) bool {
		return row.State == "" || row.StateIndex != rows[0].StateIndex
	})
}

// chains requests from each node the chain hash of the log range that all of them have.
func (r *Run) chains(ctx context.Context, statuses []sut.NodeStatus) ([]result.LogChain, error) {
	after := slices.MaxFunc(statuses, func(a, b sut.NodeStatus) int { return cmp.Compare(a.First, b.First) }).First
	upto := slices.MinFunc(statuses, func(a, b sut.NodeStatus) int { return cmp.Compare(a.Applied, b.Applied) }).Applied
	if after > upto {
		return nil, fmt.Errorf("a node has compacted its log up to %d, and another has applied no more than %d", after, upto)
	}

	rows := make([]result.LogChain, len(statuses))
	errs := make([]error, len(statuses))
	var nodes sync.WaitGroup
	for i, s := range statuses {
		rows[i] = result.LogChain{
			Run:        r.Number,
			Nodes:      r.Scenario.Nodes,
			Node:       s.Node,
			After:      after,
			Upto:       upto,
			StateIndex: s.Applied,
			State:      s.Hash,
		}
		nodes.Go(func() { rows[i].Chain, errs[i] = r.Cluster.LogChain(ctx, s.Node, after, upto) })
	}

	nodes.Wait()
	return rows, cmp.Or(errs...)
}

// firstDifference bisects to find the first index at which the logs of two nodes differ. It stops early if either node
// fails to respond.
func (r *Run) firstDifference(ctx context.Context, a, b *result.LogChain) finding.Values {
	same, other := a.After, a.Upto // invariant: the logs match up to "same", and differ by "other"
	for other-same > 1 {
		middle := same + (other-same)/2
		x, errX := r.Cluster.LogChain(ctx, a.Node, a.After, middle)
		y, errY := r.Cluster.LogChain(ctx, b.Node, a.After, middle)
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
