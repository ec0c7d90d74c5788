package sim

import (
	"fmt"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// CrashMode selects which pending writes survive a crash.
type CrashMode uint8

// The modes.
const (
	CrashBefore CrashMode = iota // no write survives
	CrashTorn                    // the first half of the writes survive, and the next write is torn
	CrashAfter                   // all writes survive, but no acknowledgement is sent
)

// String returns the mode's name.
func (m CrashMode) String() string { return [...]string{"before", "torn", "after"}[m] }

// CrashPoint identifies one run of the systematic crash test. The test runs a fixed workload and crashes one or all
// servers at the N-th persistence point, which is a moment just before or after a server makes data durable.
type CrashPoint struct {
	N    int // counted from 1; 0 means no crash
	Mode CrashMode
	All  bool
}

// String describes the crash point.
func (p CrashPoint) String() string {
	who := "one server crashes"
	if p.All {
		who = "all servers crash"
	}
	return fmt.Sprintf("%s %v point %d", who, p.Mode, p.N)
}

// crashPoint is a run's crash point and the number of persistence points passed so far.
type crashPoint struct {
	CrashPoint
	passed int
}

// crashAt counts a persistence point, and reports whether the server crashed at it.
func (w *world) crashAt(n *node) bool {
	c := &w.crashes
	c.passed++
	if c.N != c.passed {
		return false
	}

	victims := []*node{n}
	if c.All {
		victims = w.nodes
	}

	w.cov.CrashPoints++
	for _, v := range victims {
		kept := 0
		switch c.Mode {
		case CrashTorn:
			kept = len(v.Disk.Writes) / 2
		case CrashAfter:
			kept = len(v.Disk.Writes)
		case CrashBefore:
		}
		w.crash(v, kept, c.Mode == CrashTorn)
		w.after(20*time.Millisecond, func() { w.start(v) })
	}

	return true
}

// scriptedPlan returns the workload of the systematic crash test: 200 operations in one second on three servers. A
// small log limit forces compactions, and one server is partitioned long enough to need a snapshot.
func scriptedPlan(seed uint64) *plan {
	return &plan{
		classes:  Compaction,
		duration: time.Second,
		servers:  3,
		tick:     10 * time.Millisecond,
		core: raft.Config{
			ElectionTicksMin:   5,
			ElectionTicksMax:   12,
			Seed:               seed,
			SnapshotChunkBytes: 500,
			TailEntriesMax:     5,
		},
		network: networkPlan{
			delayMin:  200 * time.Microsecond,
			delayMean: 100 * time.Microsecond,
			queueMax:  4096,
		},
		disk:          diskPlan{syncMin: 200 * time.Microsecond, syncMean: 100 * time.Microsecond},
		applyMean:     50 * time.Microsecond,
		opsPerSecond:  200,
		clients:       4,
		keys:          20,
		readsLog:      5,
		sessions:      true,
		logEntriesMax: 25,
		persistMean:   100 * time.Millisecond,
	}
}

// RunCrashPoint executes one run of the systematic crash test. It also returns the number of persistence points passed.
func RunCrashPoint(seed uint64, at CrashPoint, trace func(string)) (Result, int) {
	o := Options{Seed: seed, Trace: trace}.WithDefaults()
	w := newWorld(o, scriptedPlan(seed))
	w.crashes.CrashPoint = at
	w.after(150*time.Millisecond, func() { w.blockBoth(w.nodes[2:], w.nodes, 350*time.Millisecond) })
	w.guarded(w.runPhases)
	return w.result(o), w.crashes.passed
}
