package campaign

import (
	"fmt"
	"testing"
	"time"

	"github.com/raftmark/raftmark/sim/mutants"
)

const repositoryRoot = "../../../../.."

// regressionMutants returns the source edits of the builds under test. Each mutant injects one regression, except the
// first, which changes nothing. In the injected code, names that start with "planted" avoid collisions with the
// original source, and the condition "wanted != nil" selects the leader.
func regressionMutants() []mutants.Mutant {
	return []mutants.Mutant{
		{Name: "identical"}, slowdownMutant(5), slowdownMutant(10), slowdownMutant(20),
		{
			Name: "extra-fsync",
			Edits: []mutants.Edit{{
				File: "storage/pebble/log.go",
				Old:  "\tl.noteMemtable(p)\n",
				New: `	l.noteMemtable(p)
	first := wait
	wait = func() error {
		if err := first(); err != nil {
			return err
		}
		return l.db.LogData(nil, pebble.Sync)
	}
`,
			}},
		},
		injectBeforeApply("apply-sleep", "plantedtime.Sleep(10 * plantedtime.Millisecond)"),
		// The leader stalls for 400 ms per 10,000 entries.
		injectBeforeApply("stall-per-entries", `if wanted != nil && span.Prev.Index/10000 != span.LastIndex()/10000 {
			plantedtime.Sleep(400 * plantedtime.Millisecond)
		}`),
		// The leader stalls for 400 ms four times per minute, so many measurement blocks contain no stall.
		injectBeforeApply("rare-stalls", `now15 := plantedtime.Now().Truncate(15 * plantedtime.Second)
		if wanted != nil && !plantedLast.IsZero() && now15.After(plantedLast) {
			plantedtime.Sleep(400 * plantedtime.Millisecond)
		}
		plantedLast = now15`),
		// One in 100 wake-ups of an idle leader is 60 ms late. Closed-loop load rarely leaves the leader idle for 4 to 20 ms,
		// so mainly the open-loop tail latency suffers.
		injectBeforeApply("tail-only", `idle := plantedtime.Since(plantedLast).Milliseconds()
		if wanted != nil && idle >= 4 && idle < 20 && len(span.Entries) == 1 {
			if plantedCount++; plantedCount%100 == 0 {
				plantedtime.Sleep(60 * plantedtime.Millisecond)
			}
		}
		plantedLast = plantedtime.Now()`),
		// Each batch delays the leader by 20 ns per entry in the log, like a scan of the whole state.
		injectBeforeApply("grows-with-state", `for began := plantedtime.Now(); wanted != nil &&
			plantedtime.Since(began) < 20*plantedtime.Duration(span.LastIndex()); {
		}`),
		// Each node leaks 1 KiB per entry. The memory is outside the Go heap, so the allocation counters miss it.
		injectBeforeApply("memory-leak", `for plantedCount += len(span.Entries); plantedCount >= 64; plantedCount -= 64 {
			leak, _ := plantedsyscall.Mmap(-1, 0, 64<<10, plantedsyscall.PROT_READ|plantedsyscall.PROT_WRITE,
				plantedsyscall.MAP_ANON|plantedsyscall.MAP_PRIVATE)
			clear(leak)
		}`),
	}
}

// slowdownMutant makes the leader busy-wait before each Apply for the given percentage of the time since the previous
// Apply. On any host, this raises the latency of a single client by that percentage. A gap of 20 ms or more means that
// the load has paused, and adds no delay.
func slowdownMutant(percent int) mutants.Mutant {
	return injectBeforeApply(fmt.Sprintf("slower-%d", percent), fmt.Sprintf(`
		if cycle := plantedtime.Since(plantedLast); wanted != nil && cycle < 20*plantedtime.Millisecond {
			for began := plantedtime.Now(); plantedtime.Since(began) < cycle*%d/100; {
			}
		}
		plantedLast = plantedtime.Now()`, percent))
}

// armMutant injects a regression into single arms of raftmark bench, which all run one executable. A node recognizes
// its arm by the name of its directory, which includes the election timeout. With a maximum of 302 ms, the leader
// busy-waits before each Apply. With 303 ms, it stalls for 400 ms per 10,000 entries.
func armMutant(delay time.Duration) mutants.Mutant {
	m := injectBeforeApply("arms", fmt.Sprintf(`
		for began := plantedtime.Now(); plantedSlow && wanted != nil && plantedtime.Since(began) < %d; {
		}
		if plantedStall && wanted != nil && span.Prev.Index/10000 != span.LastIndex()/10000 {
			plantedtime.Sleep(400 * plantedtime.Millisecond)
		}`, delay))
	m.Edits[0].New += "\tplantedos \"os\"\n\tplantedstrings \"strings\"\n"
	m.Edits[1].New = `var plantedArgs = plantedstrings.Join(plantedos.Args, " ")
var plantedSlow = plantedstrings.Contains(plantedArgs, "..302ms")
var plantedStall = plantedstrings.Contains(plantedArgs, "..303ms")
` + m.Edits[1].New
	return m
}

// injectBeforeApply returns a mutant that runs code before each call of the state machine's Apply method.
func injectBeforeApply(name, code string) mutants.Mutant {
	const (
		file        = "raft/replica/applier.go"
		call        = "\t\terr := a.applySpan(span, wanted, t.waiting)\n"
		declaration = "type applier struct {"
		variables   = "var plantedLast, plantedCount, _ = plantedtime.Time{}, 0, plantedsyscall.Mmap\n\n"
	)
	return mutants.Mutant{
		Name: name,
		Edits: []mutants.Edit{
			{File: file, Old: "import (\n", New: "import (\n\tplantedtime \"time\"\n\tplantedsyscall \"syscall\"\n"},
			{File: file, Old: declaration, New: variables + declaration},
			{File: file, Old: call, New: code + "\n" + call},
		},
	}
}

func TestRegressionMutantsApplyToSource(t *testing.T) {
	for _, mutant := range append(regressionMutants(), armMutant(0)) {
		if _, err := mutant.Apply(repositoryRoot); err != nil {
			t.Error(err)
		}
	}
}
