package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/reports/witness"
)

// checkFlags are the flags of raftmark check.
type checkFlags struct {
	timeout time.Duration
	limits  check.ReadLimits
	asJSON  bool
	evicted bool
}

func newCheckCommand() *cobra.Command {
	f := &checkFlags{limits: check.ReadLimits{}.WithDefaults()}
	cmd := &cobra.Command{
		Use:   "check HISTORY|DIR",
		Short: "Check recorded histories for lost writes, linearizability and log agreement",
		Long: `Check a history from raftmark load --history, or all histories in a result directory of raftmark bench.

Lost writes: each key's final value must come from a write that no later acknowledged write should have replaced.

Linearizability: each key must behave like a register whose operations take effect between their start and their end.
A key to which the same value is written more than once takes longer to check.

Pipeline order (for the pipelines of bench safety): a connection's commands must take effect in the order sent.

Log agreement (directories only): all nodes of a run must have the same log entries and the same state.

In a directory, the files must match their checksums. The verdict is unknown if final reads or a node's log are
missing, if the check exceeds --timeout, or if a single key has more operations than --max-ops. A history with more
operations than that in total is checked in parts.

Exit codes: 0 ok; 1 a file is unreadable or corrupt; 2 usage error; 4 the verdict is unknown; 6 safety violation.`,
		Example: `  raftmark check history.csv.gz
  raftmark check results/20260102T150405Z-failover`,
		Args: wantArguments(1, 1, "check takes one history file or result directory, got %d arguments"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.timeout <= 0 {
				return exit.Usage(fmt.Errorf("--timeout %v: must be greater than 0", f.timeout))
			}
			if err := f.limits.Validate(); err != nil || f.limits.OpsMax < 1 {
				return exit.Usage(fmt.Errorf("--max-ops %d: must be greater than 0", f.limits.OpsMax))
			}
			return f.run(cmd.OutOrStdout(), args[0])
		},
	}

	cmd.Flags().DurationVar(&f.timeout, "timeout", 5*time.Minute,
		"time limit for the linearizability check of each history")
	cmd.Flags().IntVar(&f.limits.OpsMax, "max-ops", f.limits.OpsMax,
		"maximum operations in memory at a time; each takes about 300 B")
	cmd.Flags().BoolVar(&f.evicted, "evicted", false,
		"the servers evicted keys, so an absent key is unverified instead of lost (a result directory records this)")
	cmd.Flags().BoolVar(&f.asJSON, "json", false, "print the result as JSON")
	return cmd
}

func (f *checkFlags) run(w io.Writer, path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return exit.Usage(err)
	}
	if info.IsDir() {
		return f.runDir(w, path)
	}

	report, err := f.history(path)
	if err != nil {
		return err
	}

	if f.asJSON {
		err = writeJSON(w, report)
	} else {
		err = report.print(w)
	}
	return errors.Join(err, exitOf(report.verdict()))
}

// checkReport is the result of checking one history. It also defines the JSON output.
type checkReport struct {
	History      string            `json:"history"`
	Operations   int               `json:"operations"`
	Dropped      int64             `json:"dropped"`
	FinalReads   int               `json:"final_reads"`
	LostWrites   *check.LostReport `json:"lost_writes"` // nil if keys were not read back after the load
	Linearizable check.Result      `json:"linearizable"`
	EvictedKeys  int64             `json:"evicted_keys,omitempty"`
	// PipelineOrder replaces the other checks in a history of pipelined commands.
	PipelineOrder *check.Result `json:"pipeline_order,omitempty"`
}

func (f *checkFlags) history(path string) (checkReport, error) {
	report := checkReport{History: filepath.ToSlash(path)}
	report.Linearizable.Verdict = check.VerdictOK
	lost, deadline := check.LostReport{}, time.Now().Add(f.timeout)
	err := check.EachPart(path, f.limits, func(part *check.History) error {
		report.Operations += len(part.Ops)
		report.Dropped = max(report.Dropped, part.Dropped)
		if part.Pipelined() {
			report.PipelineOrder = cmp.Or(report.PipelineOrder, &check.Result{Verdict: check.VerdictOK})
			report.PipelineOrder.Add(check.PipelineOrder(part))
			return nil
		}

		for i := range part.Ops {
			if part.Ops[i].Final {
				report.FinalReads++
			}
		}

		if f.evicted {
			report.EvictedKeys += eviction.RemoveEvicted(part, math.MaxInt64)
		}

		lost.Add(check.LostWrites(part))
		report.Linearizable.Check(part, time.Until(deadline))
		return nil
	})
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, check.ErrNotHistory) {
		return checkReport{}, exit.Usage(err)
	}
	if err != nil {
		return checkReport{}, err
	}

	if report.EvictedKeys > 0 {
		lost.Unread += int(report.EvictedKeys)
		lost.Keys += int(report.EvictedKeys)
		report.Linearizable.Verdict = check.Worse(report.Linearizable.Verdict, check.VerdictUnknown)
	}
	if report.FinalReads > 0 {
		report.LostWrites = &lost
	}
	return report, nil
}

func (r checkReport) verdict() check.Verdict {
	if r.PipelineOrder != nil {
		return r.PipelineOrder.Verdict
	}
	if r.LostWrites == nil {
		return r.Linearizable.Verdict
	}
	return check.Worse(r.Linearizable.Verdict, r.LostWrites.Verdict())
}

func (r checkReport) print(w io.Writer) error {
	fmt.Fprintf(w, "%d operations, %d of them final reads, %d not recorded\n", r.Operations, r.FinalReads, r.Dropped)
	if r.EvictedKeys > 0 {
		fmt.Fprintf(w, "%d keys are not verified, because eviction can explain their absence\n", r.EvictedKeys)
	}
	if o := r.PipelineOrder; o != nil {
		fmt.Fprintf(w, "pipeline order: %s: %d of %d commands checked\n", o.Verdict, o.Checked, o.Ops)
		return printWitness(w, o.Witness)
	}

	if l := r.LostWrites; l != nil {
		fmt.Fprintf(w, "lost writes: %s: %d acknowledged, lost: %d, phantom: %d, keys: %d, unread: %d\n",
			l.Verdict(), l.Acked, l.Lost, l.Phantom, l.Keys, l.Unread)
		for _, example := range l.Examples {
			fmt.Fprintf(w, "  %s\n", example)
		}
	} else {
		fmt.Fprintln(w, "lost writes: not checked: the history has no final reads")
	}

	l := r.Linearizable
	_, err := fmt.Fprintf(w, "linearizable: %s: %d of %d operations checked, on %d keys\n",
		l.Verdict, l.Checked, l.Ops, l.Keys)
	if l.Violation != "" {
		_, err = fmt.Fprintf(w, "  %s\n", l.Violation)
	}

	proof := l.Witness
	if r.LostWrites != nil {
		proof = cmp.Or(r.LostWrites.Witness, proof)
	}
	return cmp.Or(err, printWitness(w, proof))
}

func printWitness(w io.Writer, proof *result.Witness) (err error) {
	if proof != nil {
		_, err = fmt.Fprintf(w, "witness: %s\n  %s\n", witness.Claim(proof), strings.Join(witness.Lines(proof), "\n  "))
	}
	return err
}

// exitOf returns an error with the exit code for a verdict, or nil if the verdict is ok.
func exitOf(v check.Verdict) error {
	switch v {
	case check.VerdictViolation:
		return exit.Error{Code: exit.Unsafe}
	case check.VerdictUnknown:
		return exit.Error{Code: exit.Inconclusive}
	case check.VerdictOK:
	}
	return nil
}
