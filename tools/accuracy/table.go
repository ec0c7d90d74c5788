//go:build linux

package main

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

const rowFormat = "%-34s %-28s %9s %12s %8s %10s %9s  %s\n"

// Exit codes of raftmark.
const (
	exitPass         = 0
	exitFail         = 3
	exitInconclusive = 4
	exitInvalid      = 5
	exitUnsafe       = 6
)

var verdicts = map[int]string{
	exitPass:         "pass",
	exitFail:         "fail",
	exitInconclusive: "inconclusive",
	exitInvalid:      "invalid",
	exitUnsafe:       "unsafe",
}

// row is the outcome of one check.
type row struct {
	name   string
	ok     bool
	number number // zero for a verdict

	truth, reported, error, hostError, errorMax string
}

func missed(w row) bool { return !w.ok }

func tableHeader() string {
	return fmt.Sprintf(rowFormat, "case", "number", "truth", "raftmark", "error", "host error", "max error", "")
}

func (r *run) failed() bool { return r.err != nil || slices.ContainsFunc(r.rows, missed) }

func (r *run) table() string {
	var table strings.Builder
	for _, w := range r.rows {
		outcome := "ok"
		if !w.ok {
			outcome = "MISS"
		}
		fmt.Fprintf(&table, rowFormat, r.name(), w.name, w.truth, w.reported, w.error, w.hostError, w.errorMax, outcome)
	}

	if r.err != nil {
		fmt.Fprintf(&table, "%-34s ERROR: %v\n", r.name(), r.err)
	}
	return table.String()
}

func (r *run) addRow(w row) {
	if r.err == nil {
		r.rows = append(r.rows, w)
	}
}

// judge returns the row for a number. On a busy host, only a count has a tolerance, and any other must merely exist.
func (r *run) judge(name string, n number) row {
	format := func(v float64) string { return strconv.FormatFloat(math.Round(v*10)/10, 'f', -1, 64) }
	_, errorMax := n.errorRange()
	w := row{
		name:     name,
		ok:       n.accurate(),
		number:   n,
		truth:    format(n.truth),
		reported: format(n.reported),
		error:    format(n.error()),
		errorMax: format(errorMax),
	}

	if n.hostError != 0 {
		w.hostError = format(n.hostError)
	}
	if r.busy && n.tolerance != exact {
		w.errorMax = "any"
		w.ok = !math.IsNaN(n.error())
	}
	return w
}

func (r *run) checkNumber(name string, t tolerance, truth, reported float64) {
	r.checkAboveHostError(name, t, truth, reported, 0)
}

// checkAboveHostError adds a row for a number whose tolerance begins at the minimal client's error.
func (r *run) checkAboveHostError(name string, t tolerance, truth, reported, hostError float64) {
	if t != exact {
		name += ", " + t.unit
	}
	r.addRow(r.judge(name, number{tolerance: t, truth: truth, reported: reported, hostError: hostError}))
}

func (r *run) checkCount(name string, truth int, path string) {
	r.checkNumber(name, exact, float64(truth), r.reported(path))
}

// checkVerdict adds a row for the exit code. On a busy host, raftmark may withhold a fail. A true pass has a
// wide margin, so it is never inconclusive, and invalid only on a host whose load the suite does not control.
func (r *run) checkVerdict(name string, truth int) {
	withheld := slices.Contains([]int{exitInconclusive, exitInvalid}, r.exitCode)
	if truth == exitPass {
		withheld = r.exitCode == exitInvalid && !r.neighbor
	}

	ok := r.exitCode == truth || (r.busy && withheld && truth != exitUnsafe)
	r.addRow(row{name: name, ok: ok, truth: verdicts[truth], reported: verdicts[r.exitCode]})
}

// checkGate checks the verdict of a gate, given whether the truth meets its limit.
func (r *run) checkGate(limit string, met bool) {
	if met {
		r.checkVerdict(limit, exitPass)
	} else {
		r.checkVerdict(limit, exitFail)
	}
}
