package bench

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/raftmark/raftmark/bench/internal/machine"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
)

// finish writes everything that is known, whatever happened before. failed is what ended the experiment early.
func (b *bench) finish(interrupted bool, failed error) (Outcome, error) {
	outcome := Outcome{Dir: b.opts.Dir, Interrupted: interrupted, Down: b.down}
	b.manifest.Finished = time.Now().UTC()
	b.manifest.Interrupted = interrupted
	b.changes = machine.Read("/").Since(b.before)
	b.manifest.Environment.StealPercent = b.changes.StealPercent
	b.manifest.Environment.ThrottledPercent = b.changes.ThrottledPercent
	if b.Hosts != nil {
		_ = b.Hosts.Busy(b.manifest.Hosts) // one that was lost says nothing, and the run has failed for it
		outcome.HostData = b.Hosts.Kept()
	}
	outcome.Summary = b.summary(interrupted, failed)
	outcome.Noisy = b.noisy(outcome.Summary)
	err := errors.Join(
		b.Writer.WriteManifest(b.manifest),
		b.Writer.WriteSummary(outcome.Summary), // before its details, which the disk may have no room for
		b.Ops.Close(),
		b.Intervals.Close(),
		b.WriteArms(),
		b.kind.Write(b.Writer),
		b.Writer.WriteSummary(outcome.Summary), // again, as some of its files quote them
		b.Writer.Close(),
	)
	if err != nil {
		err = fmt.Errorf("write the result: %w", err)
	}
	data := b.DataDir()
	if entries, readErr := os.ReadDir(data); readErr == nil && len(entries) > 0 {
		outcome.DataDir = data
	} else if readErr == nil {
		err = errors.Join(err, os.Remove(data))
	}
	return outcome, err
}

// summary sums all arms up.
func (b *bench) summary(interrupted bool, failed error) result.Summary {
	s := result.Summary{Schema: result.SummarySchema, Verdict: result.VerdictOK, Calibration: b.calibration}
	for _, arm := range b.Arms {
		one := result.Arm{
			Name: arm.Name, Durability: scenario.DurabilityOf(arm.Scenario), Config: config(arm.Scenario),
			FloorUs: scenario.FloorUs(arm.Scenario, &b.calibration), StagesUs: map[string]result.Quantiles{},
			Safety: result.Safety{Linearizable: result.SafetyUnknown},
		}
		b.kind.Summarise(arm, &one)
		invalid := slices.Clone(arm.Invalid)
		if interrupted {
			invalid = append(invalid, "interrupted: what follows is partial")
		}
		if failed != nil {
			invalid = append(invalid, fmt.Sprintf("ended early: %v", failed))
		}
		for _, server := range b.down {
			invalid = append(invalid, server+" is down at the end")
		}
		stable, warning := b.storageNotes(arm.Scenario)
		invalid = append(invalid, stable...)
		one.Validity = slices.Concat(arm.Unsafe, invalid, warning, arm.Warnings, b.disturbances())
		if one.Validity == nil {
			one.Validity = []string{}
		}
		switch {
		case len(arm.Unsafe) > 0:
			s.Verdict = result.VerdictUnsafe
		case len(invalid) > 0 && s.Verdict == result.VerdictOK:
			s.Verdict = result.VerdictInvalid
		}
		s.Arms = append(s.Arms, one)
	}
	return s
}

// noisy reports whether noise is the only reason why the result is invalid.
func (b *bench) noisy(s result.Summary) bool {
	for i, arm := range b.Arms {
		if len(s.Arms[i].Reasons()) > arm.Noise {
			return false
		}
	}
	return s.Verdict == result.VerdictInvalid
}

// disturbances are what is noted and does not invalidate.
func (b *bench) disturbances() []string {
	notes, shared := b.changes.Warnings(), scenario.Processes(b.Scenario) && b.Hosts == nil
	for _, h := range b.manifest.Hosts {
		clients := b.manifest.Hosts[len(b.manifest.Hosts)-1]
		same := h.Name == clients.Name || h.Machine != "" && h.Machine == clients.Machine
		notes, shared = append(notes, h.Notes...), shared || h.Node != 0 && same
	}
	notes = append(notes, b.hostWarnings...)
	if shared {
		notes = append(notes, "note: clients and servers share this host")
	}
	return notes
}

// storageNotes says what the arm's numbers are worth when what they are about would not survive the machine: reasons to
// be invalid when the scenario requires that it does, else warnings.
func (b *bench) storageNotes(s scenario.Scenario) (invalid, warnings []string) {
	var notes []string
	switch scenario.DurabilityOf(s) {
	case result.DurabilityNone:
		notes = append(notes, "DURABILITY none: no acknowledged write waited for a disk")
	case result.DurabilityMem:
		notes = append(notes, "DURABILITY mem: acknowledged writes were in the memory of the nodes only")
	case result.DurabilityFsync:
		if storage := b.calibration.Storage; !storage.Stable() {
			notes = append(notes, "STORAGE "+storage.Verdict+": what was synced may not outlive the machine's power")
		}
	}
	if !s.RequireStable {
		for _, note := range notes {
			warnings = append(warnings, "warning: "+note)
		}
		return nil, warnings
	}
	for _, note := range notes {
		invalid = append(invalid, note+" (the scenario has require_stable)")
	}
	return invalid, nil
}

// config returns the effective scenario of an arm as plain values, under the names of the file.
func config(s scenario.Scenario) map[string]any {
	s.Axes = nil
	text, err := scenario.Marshal(s)
	if err != nil {
		return map[string]any{"error": err.Error()}
	}
	var plain map[string]any
	if err := yaml.Unmarshal(text, &plain); err != nil {
		return map[string]any{"error": err.Error()}
	}
	return plain
}
