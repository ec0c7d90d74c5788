package bench

import (
	"fmt"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/check/spill"
	"github.com/raftmark/raftmark/bench/scenario"
)

// Disk space per client operation. The result keeps the history, which includes the final reads. During a run, a
// temporary file holds the operations, their copy that is split by key, and the final reads.
const resultOpBytes, temporaryOpBytes = 30, 80

// checkDiskSpace returns an error if the operations of the arms do not fit into the free space of the result directory.
// The nodes' data has only a rough estimate, which causes a warning instead. With a budget, only one round is certain.
func checkDiskSpace(arms []scenario.Arm, dir string, freeBytes uint64) error {
	var operations, rows, temporary float64
	var names []string
	for _, arm := range arms {
		names = append(names, arm.Name)
	}

	conditions := analysis.Conditions(names)
	sliced := map[string]float64{}
	for _, arm := range arms {
		perRun := scenario.PlannedOperations(arm.Scenario)
		runs := arm.Scenario.Runs
		if arm.Scenario.Budget > 0 {
			runs = 1
		}
		operations += perRun * float64(runs)
		rows += scenario.AllOpsBytes(arm.Scenario, perRun*float64(runs))
		file := max(0, perRun*temporaryOpBytes-spill.MemoryBytes)
		if scenario.WantsSlices(arm.Scenario) && scenario.NeedsWholeRuns(arm.Scenario) == "" {
			sliced[conditions[arm.Name]] += file // arms with the same conditions run concurrently
			file = sliced[conditions[arm.Name]]
		}
		temporary = max(temporary, file)
	}

	if needed := operations*resultOpBytes + rows + temporary; needed > float64(freeBytes) {
		return fmt.Errorf("recording %.1f million operations takes about %.0f MB, but %s has %.0f MB free: "+
			"lower load.rate, steady or runs, or use another directory", operations/1e6, needed/1e6, dir,
			float64(freeBytes)/1e6)
	}
	return nil
}
