package overview

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/scenario"
)

// readShareMax leaves the shortest rounds of the part latency enough writes for a p99.
const readShareMax = 0.25

// useSlices lets the transports take turns in slices, which cancels most of the host's noise. It does so only if the
// waiting clusters can be paused, because the page also leads with absolute numbers, which idle clusters would raise.
func (z *sizer) useSlices(arms []scenario.Arm) {
	keepsRunning := func(a scenario.Arm) bool { return !scenario.Pausable(a.Scenario) }
	chosen := slices.ContainsFunc([]string{"interleave", "live", "pprof"}, z.given) // the last two need whole runs
	if z.Interleave != "rounds" || chosen || len(arms) < 2 || slices.ContainsFunc(arms, keepsRunning) {
		return
	}
	z.Interleave = "slices"

	// A round gives one value per arm, so more and shorter rounds decide more. They have fewer operations in total, which
	// a lower rate or a threshold may need.
	if z.Name == overview.Latency && !slices.ContainsFunc([]string{"runs", "duration", "rate", "threshold"}, z.given) {
		z.Runs = 10
		z.Steady = scenario.Duration(600 * time.Millisecond)
		if z.Load.ReadShare > readShareMax {
			z.Steady = scenario.Duration(time.Second)
		}
		if !z.given("warmup") { // each slice has its own lead-in
			z.Warmup = scenario.Duration(150 * time.Millisecond)
		}
	}
}
