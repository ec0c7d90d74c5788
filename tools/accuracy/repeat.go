//go:build linux

package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// repeats is the number of runs of a case that checks latencies. A p99 rests on as few as 15 operations, so one pause
// of the host can move it.
const repeats = 3

// repeated runs a check several times, each with its own directory and processes, and combines the rows. On a busy
// host, where latencies have no tolerance, it runs the check once.
func repeated(check func(*run)) func(*run) {
	return func(r *run) {
		if r.busy {
			check(r)
			return
		}

		var runs []*run
		for i := 1; i <= repeats && r.err == nil; i++ {
			one := &run{testCase: r.testCase, program: r.program, dir: r.path(fmt.Sprint("run-", i))}
			one.check = check
			one.execute(r.ctx)
			one.writeFile("table.txt", tableHeader()+one.table())
			r.keepError(one.err)
			runs = append(runs, one)
		}
		if r.err != nil {
			return
		}

		for i := range runs[0].rows {
			var rows []row
			for _, one := range runs {
				rows = append(rows, one.rows[i])
			}
			r.addRow(combine(rows))
		}
	}
}

// combine takes the rows of one check. For a p99, it returns the run with the median error. For any other check, and
// for a missing number, it returns a miss if any run has one, and otherwise the run that came closest to a miss.
func combine(rows []row) row {
	if i := slices.IndexFunc(rows, func(w row) bool { return math.IsNaN(w.number.error()) }); i >= 0 {
		return rows[i]
	}

	if rows[0].number.ofMedian {
		slices.SortFunc(rows, func(a, b row) int { return cmp.Compare(a.number.error(), b.number.error()) })
		return rows[len(rows)/2]
	}

	if i := slices.IndexFunc(rows, missed); i >= 0 {
		return rows[i]
	}
	return slices.MinFunc(rows, func(a, b row) int { return cmp.Compare(a.number.slack(), b.number.slack()) })
}
