package abcampaign

import (
	"fmt"
	"testing"

	"github.com/raftmark/raftmark/raft/sim/mutants"
)

const root = "../../.."

// plants returns the new builds. The first has no change.
func plants() []mutants.Mutant {
	return []mutants.Mutant{
		{Name: "identical"}, slowdown(5), slowdown(10), slowdown(20),
		{Name: "extra-fsync", Edits: []mutants.Edit{{
			File: "storage/pebble/log.go", Old: "\tl.noteMemtable(p)\n",
			New: `	l.noteMemtable(p)
	first := wait
	wait = func() error {
		if err := first(); err != nil {
			return err
		}
		return l.db.LogData(nil, pebble.Sync)
	}
`,
		}}},
		beforeApply("apply-sleep", "plantedtime.Sleep(10 * plantedtime.Millisecond)"),
	}
}

// slowdown makes the leader spin before each apply for a share of the time since the previous one. That lengthens the
// cycle of a single client by this share, on any host. A long pause is the end of a turn, and is not stretched.
func slowdown(percent int) mutants.Mutant {
	return beforeApply(fmt.Sprintf("slower-%d", percent), fmt.Sprintf(`
		if cycle := plantedtime.Since(plantedLast); wanted != nil && cycle < 20*plantedtime.Millisecond {
			for began := plantedtime.Now(); plantedtime.Since(began) < cycle*%d/100; {
			}
		}
		plantedLast = plantedtime.Now()`, percent))
}

func beforeApply(name, code string) mutants.Mutant {
	const (
		file        = "raft/replica/applier.go"
		call        = "\t\terr := a.machine.Apply(span, wanted)\n"
		declaration = "type applier struct {"
	)
	return mutants.Mutant{Name: name, Edits: []mutants.Edit{
		{File: file, Old: "import (\n", New: "import (\n\tplantedtime \"time\"\n"},
		{File: file, Old: declaration, New: "var plantedLast plantedtime.Time\n\n" + declaration},
		{File: file, Old: call, New: code + "\n" + call},
	}}
}

func TestPlantsApplyToTheSource(t *testing.T) {
	for _, p := range plants() {
		if _, err := p.Apply(root); err != nil {
			t.Error(err)
		}
	}
}
