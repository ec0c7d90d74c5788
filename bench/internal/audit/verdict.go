package audit

import (
	"cmp"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// judge records the results of the checks of one load.
func (c inspection) judge(name string, lost check.LostReport, linear check.Result) {
	c.outcome.Safety = Sum(c.outcome.Safety, result.Safety{
		Acked:        lost.Acked,
		Checkable:    lost.Checkable,
		Lost:         lost.Lost,
		CheckedOps:   linear.Checked,
		Linearizable: string(linear.Verdict),
		Witness:      c.locate(cmp.Or(lost.Witness, linear.Witness)),
	})

	report := func(code result.FindingCode, values finding.Values) {
		if name != "" {
			values[finding.At] = name
		}
		c.options.Report(code, values)
	}

	if lost.Verdict() == check.VerdictViolation {
		report(finding.WritesLost, finding.Values{"lost": lost.Lost, "acked": lost.Acked, "phantom": lost.Phantom})
		if text := lossesText(lost.Sent, c.Actions); text != "" {
			report(finding.LostWriteTimes, finding.Values{finding.Detail: text})
		}
		for _, example := range c.named(lost.Examples) {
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
		c.reportGap(name, finding.LinearizabilityUndecided,
			finding.Values{"undecided": linear.Ops - linear.Checked, "operations": linear.Ops})
	case check.VerdictOK:
	}
}

// Sum combines the results of two checks, keeping the worse verdicts.
func Sum(a, b result.Safety) result.Safety {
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

// reportGap reports what a check did not cover. The safety verdict is then unknown.
func (c *Checker) reportGap(name string, code result.FindingCode, values finding.Values) {
	if name != "" {
		values[finding.At] = name
	}
	c.outcome.Safety.Linearizable = worseOf(c.outcome.Safety.Linearizable, string(check.VerdictUnknown))
	c.options.Report(code, values)
}
