package audit

import (
	"context"
	"errors"
	"math"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/check/spill"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
)

// Options describe the run that a Checker checks.
type Options struct {
	Scenario scenario.Scenario
	Run      int // the number of the run
	Clock    clock.Clock
	Progress *experiment.Progress
	// Report receives each finding at once, so that it keeps its place among the other findings of the run.
	Report func(result.FindingCode, finding.Values)
}

// Checker holds the client histories of one run, and checks them and the nodes' logs.
type Checker struct {
	options Options

	store     *spill.Store // holds the traces of all loads
	loads     []*load
	loadsDone atomic.Bool    // only the checks remain
	unchecked atomic.Int64   // acknowledged writes that are in no load; see SampleKeys
	pipelines *check.History // nil unless a safety search sent pipelined commands

	outcome Outcome
}

// Outcome is the result of the checks.
type Outcome struct {
	Safety result.Safety     // a verdict is empty if its check did not run
	Chains []result.LogChain // without their field Arm
	Errors observe.Errors    // of the final reads
}

// Subject is the cluster that a check examines, and what the run did to it.
type Subject struct {
	Cluster   *sut.Cluster
	Target    system.Client    // for the final reads
	Began     time.Duration    // the start of the run
	Actions   []observe.Action // the faults among them explain a violation
	Evictions *eviction.Watch  // nil unless the servers can evict keys
}

// inspection is one check of a subject.
type inspection struct {
	*Checker
	Subject
}

// New returns a Checker without loads. It keeps the operations in memory, unless OpenStore is called.
func New(o Options) *Checker { return &Checker{options: o, store: spill.New("", math.MaxInt, nil)} }

func (c *Checker) inspect(s Subject) inspection { return inspection{Checker: c, Subject: s} }

// Outcome returns the result of the checks so far.
func (c *Checker) Outcome() Outcome { return c.outcome }

// Check reads back every written key, checks the histories, and compares the nodes' logs and states. A violation is a
// finding. An error means that a check could not finish.
func (c *Checker) Check(ctx context.Context, s Subject) error {
	in := c.inspect(s)
	if c.options.Scenario.Machine == "null" {
		c.outcome.Safety.Linearizable = string(check.VerdictUnknown)
		c.options.Report(finding.NullMachine, nil)
		return in.checkLogs(ctx)
	}

	// Compare the logs even if the reads fail, because a divergence may be the cause.
	if c.options.Scenario.Saturation != nil || c.options.Scenario.Capacity != nil {
		// hashing the large state caches it, and the nodes need no time to catch up
		return errors.Join(in.checkLogs(ctx), in.checkLoads(ctx))
	}
	return errors.Join(in.checkLoads(ctx), in.checkLogs(ctx))
}

// AddPipelines records the history of a search's pipelined commands, and the result of checking their order.
func (c *Checker) AddPipelines(s Subject, history *check.History, order check.Result) {
	if len(history.Ops) == 0 {
		c.outcome.Safety.PipelineOrder = result.SafetyUnknown
		return
	}
	c.pipelines = history
	c.outcome.Safety.Witness = c.inspect(s).locate(order.Witness)
	c.outcome.Safety.PipelineOrder = string(order.Verdict)
	c.outcome.Safety.PipelinedOps = order.Checked
}

// CheckUnfinished checks the history of a safety search that failed before its final reads. A node that crashes or
// cannot restart must not hide an earlier violation. It also checks an interrupted run of a budget, which is discarded
// unless it has a violation.
func (c *Checker) CheckUnfinished(ctx context.Context, s Subject) {
	discarded := c.options.Scenario.Budget > 0 && ctx.Err() != nil && c.options.Scenario.Machine != "null"
	if (c.options.Scenario.Safety == nil && !discarded) || len(c.loads) == 0 || c.loads[0].readBack {
		return
	}
	l := c.loads[0]
	if linear := c.linearizableParts(ctx, l, linearizableLimit); linear.Verdict == check.VerdictViolation {
		c.inspect(s).judge(l.name, check.LostReport{}, linear)
	}
}
