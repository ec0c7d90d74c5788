package wholetest

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// table counts the outcomes of corruptions per kind of file.
type table struct {
	mu     sync.Mutex
	counts map[string]map[string]int // by kind, then by outcome
}

func (t *table) add(kind, outcome string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.counts[kind] == nil {
		t.counts[kind] = map[string]int{}
	}
	t.counts[kind][outcome]++
}

// String formats the table as Markdown.
func (t *table) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	outcomes := slices.DeleteFunc([]string{outcomeRefused, outcomeStopsLater, outcomeLostLogTail, outcomeSnapshotDropped,
		outcomeRepaired, outcomeUnchanged},
		func(outcome string) bool { return !t.hasOutcome(outcome) })
	var out strings.Builder
	fmt.Fprintf(&out, "| file | corruptions | %s | silent |\n|---|--:|%s\n", strings.Join(outcomes, " | "),
		strings.Repeat("--:|", len(outcomes)+1))
	for _, kind := range slices.Sorted(maps.Keys(t.counts)) {
		sum := 0
		var cells strings.Builder
		for _, outcome := range outcomes {
			sum += t.counts[kind][outcome]
			fmt.Fprintf(&cells, " %d |", t.counts[kind][outcome])
		}
		fmt.Fprintf(&out, "| `%s` | %d |%s 0 |\n", kind, sum, cells.String())
	}
	return out.String()
}

// hasOutcome reports whether any corruption had the outcome.
func (t *table) hasOutcome(outcome string) bool {
	for _, counts := range t.counts {
		if counts[outcome] > 0 {
			return true
		}
	}
	return false
}

// publish logs the table. If fullSweep is set (all corruptions were tried) and the test has passed, it also writes the
// table to the named file in the results directory.
func (t *table) publish(tb testing.TB, fullSweep bool, name string) {
	tb.Helper()
	tb.Log("\n" + t.String())
	if !fullSweep || tb.Failed() {
		return
	}
	dir := filepath.Join("..", "..", "results")
	err := os.MkdirAll(dir, 0o755)
	err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(t.String()), 0o644))
	if err != nil {
		tb.Error(err)
	}
}
