package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/finding"
)

// dirReport is the result of checking a result directory. It also defines the JSON output.
type dirReport struct {
	Directory string           `json:"directory"`
	Verdict   check.Verdict    `json:"verdict"`
	Histories []checkReport    `json:"histories"`
	Logs      check.LogsReport `json:"logs"`
	Missing   []string         `json:"missing"` // missing data that makes the verdict unknown

	foreign bool // the result measures a third-party system, so it has no Raft logs
}

// runDir checks all histories in dir, which is a result directory or its history subdirectory.
func (f *checkFlags) runDir(w io.Writer, dir string) error {
	historyDir := filepath.Join(dir, result.HistoryDir)
	if _, err := os.Stat(historyDir); errors.Is(err, os.ErrNotExist) {
		historyDir = dir
	}

	names, err := result.Histories(historyDir)
	if err != nil {
		return err
	}

	if _, err := os.Stat(filepath.Join(dir, result.ManifestFile)); err == nil && historyDir == dir {
		return exit.Error{
			Code: exit.Inconclusive,
			Err: fmt.Errorf("%s: the histories of this result were not published, "+
				"or no run was completed, so its safety checks cannot be repeated", dir),
		}
	}

	if len(names) == 0 {
		return exit.Usage(fmt.Errorf("%s: no histories found; looked for *%s and %s/*%s", dir, result.HistorySuffix,
			result.HistoryDir, result.HistorySuffix))
	}
	if err := result.VerifyHistories(historyDir); err != nil {
		return fmt.Errorf("histories in %s: %w", historyDir, err)
	}

	f.evicted = f.evicted || onlyEvicted(historyDir)
	report := dirReport{Directory: filepath.ToSlash(dir), Verdict: check.VerdictOK, Missing: []string{}}
	for _, name := range names {
		one, err := f.history(name)
		if err != nil {
			return err
		}
		one.History = filepath.Base(name)
		report.add(one)
		if !f.asJSON {
			fmt.Fprintf(w, "%s: ", one.History)
			if err := one.print(w); err != nil {
				return err
			}
		}
	}

	if err := report.compareLogs(historyDir); err != nil {
		return err
	}
	if f.asJSON {
		err = writeJSON(w, report)
	} else {
		err = report.print(w)
	}
	return errors.Join(err, exitOf(report.Verdict))
}

func (r *dirReport) add(one checkReport) {
	r.Histories = append(r.Histories, one)
	r.Verdict = check.Worse(r.Verdict, one.verdict())
	if one.LostWrites == nil && one.PipelineOrder == nil && one.Operations > 0 {
		r.miss("%s has no final reads: its run was aborted, or its state machine stores nothing", one.History)
	}
}

func (r *dirReport) miss(format string, args ...any) {
	r.Missing = append(r.Missing, fmt.Sprintf(format, args...))
	r.Verdict = check.Worse(r.Verdict, check.VerdictUnknown)
}

// ofForeignSystem reports whether the histories in a directory come from a benchmark with --targets or --system.
func ofForeignSystem(dir string) bool {
	var m result.Manifest
	text, err := os.ReadFile(filepath.Join(dir, "..", result.ManifestFile))
	return err == nil && json.Unmarshal(text, &m) == nil && len(m.Service)+len(m.Systems) > 0
}

// onlyEvicted reports whether the benchmark that wrote the histories in dir found evicted keys, and no violation.
func onlyEvicted(dir string) bool {
	var s result.Summary
	text, err := os.ReadFile(filepath.Join(dir, "..", result.SummaryFile))
	return err == nil && json.Unmarshal(text, &s) == nil && s.Verdict != result.VerdictUnsafe &&
		slices.ContainsFunc(s.Findings, func(f result.Finding) bool { return f.Code == finding.KeysEvicted })
}

func (r *dirReport) compareLogs(dir string) error {
	rows, err := result.ReadLogChains(dir)
	if err != nil {
		return err
	}
	r.foreign = len(rows) == 0 && ofForeignSystem(dir)
	if r.foreign {
		r.Logs.Verdict = check.VerdictUnknown // as in the benchmark, only the histories decide the verdict
		return nil
	}

	nodes := make([]check.NodeLog, len(rows))
	runs := map[string]bool{}
	for i, row := range rows {
		nodes[i] = check.NodeLog{
			Run:        fmt.Sprintf("run %d of %s", row.Run, row.Arm),
			Nodes:      row.Nodes,
			Node:       row.Node,
			After:      row.After,
			Upto:       row.Upto,
			Chain:      row.Chain,
			StateIndex: row.StateIndex,
			State:      row.State,
		}
		runs[nodes[i].Run] = true
	}

	r.Logs = check.SameLogs(nodes)
	r.Verdict = check.Worse(r.Verdict, r.Logs.Verdict)
	seen := map[string]bool{}
	for _, h := range r.Histories {
		seen[result.HistoryRun(h.History)] = true
	}

	if len(seen) > len(runs) {
		r.miss("%s has the logs of %d of %d runs", result.LogChainsFile, len(runs), len(seen))
	}
	return nil
}

func (r *dirReport) print(w io.Writer) error {
	logs := fmt.Sprintf("%s: %d entries of %d runs compared on all nodes", r.Logs.Verdict, r.Logs.Entries, r.Logs.Runs)
	if r.foreign {
		logs = "not compared, because the benchmark cannot read the logs of this system"
	}
	fmt.Fprintf(w, "logs: %s\n", logs)
	for _, example := range append(r.Logs.Examples, r.Missing...) {
		fmt.Fprintf(w, "  %s\n", example)
	}
	_, err := fmt.Fprintf(w, "verdict: %s\n", r.Verdict)
	return err
}
