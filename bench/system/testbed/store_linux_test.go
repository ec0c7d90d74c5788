//go:build campaign

package testbed

import (
	"context"
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/host/usage"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage/faultfs"
	"github.com/raftmark/raftmark/transport/faults"
)

var (
	fillGB     = flag.Float64("fill-gb", 3.5, "gigabytes that TestStore/fill writes to each build")
	stateKeys  = flag.Int("state-keys", 3_000_000, "number of keys in TestStore/state")
	snapshotMB = flag.Float64("snapshot-mb", 330, "megabytes of values in TestStore/snapshot")
)

const (
	largeValueBytes = 16 << 10
	fillTurnBytes   = 64e6 // about half a second
	cachedKeys      = 10_000
)

// TestStore compares raftmark builds with large values and a large state, and prints the table for "make bench-store".
func TestStore(t *testing.T) {
	if *builds == "" || *rounds < 1 || *fillGB <= 0 || *stateKeys < cachedKeys || *snapshotMB < 1 {
		t.Fatalf("want -builds, and the minimums -rounds 1, -state-keys %d, -snapshot-mb 1 and -fill-gb above 0", cachedKeys)
	}
	need.TempOnDisk()
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM) // the cleanups remove gigabytes
	defer stop()

	var table storeTable
	if t.Run("fill", func(t *testing.T) { measureFill(ctx, t, &table) }) &&
		t.Run("state", func(t *testing.T) { measureState(ctx, t, &table) }) &&
		t.Run("snapshot", func(t *testing.T) { measureSnapshot(ctx, t, &table) }) {
		table.print()
	}
}

// measureFill fills one node of each build with large values. The turns have equal bytes instead of equal durations, so
// that paired samples come from states of the same size.
func measureFill(ctx context.Context, t *testing.T, table *storeTable) {
	arms := startSingleNodes(ctx, t, server.Config{DiskStallMax: server.StallOff})
	segments := 3 * *rounds
	segmentBytes := *fillGB * 1e9 / float64(segments)
	turns := int(math.Ceil(segmentBytes / fillTurnBytes))
	load := largeWrites(segmentBytes / float64(turns))

	for segment := range segments {
		stored, seconds, written := map[*arm]float64{}, map[*arm]float64{}, map[*arm]float64{}
		for turn := range turns {
			takeTurns(arms, segment*turns+turn, func(a *arm) {
				before := writtenBytes(t, a.pids)
				operations, took := a.run(ctx, t, load)
				stored[a] += operations * largeValueBytes
				seconds[a] += took
				written[a] += writtenBytes(t, a.pids) - before
			})
		}

		for _, a := range arms {
			table.add("Fill with 16 KiB: MB/s", a.name, stored[a]/1e6, seconds[a])
			table.add("Fill: disk bytes per byte", a.name, written[a], stored[a])
			table.add("Fill: mean RSS (MiB)", a.name, usage.Of(a.pids, "").MemoryBytes/(1<<20), 1)
			if segment >= 2**rounds {
				table.add("Fill, last third: MB/s", a.name, stored[a]/1e6, seconds[a])
				table.add("Fill, last third: disk bytes per byte", a.name, written[a], stored[a])
			}
		}
	}

	for _, a := range arms {
		table.add("Fill: peak RSS (MiB)", a.name, usage.Of(a.pids, "").PeakMemoryBytes/(1<<20), 1)
	}
	table.note("Fill: the samples are %d consecutive segments of one fill of %g GB per build, in turns of %.0f MB. "+
		"The peak RSS is one sample.", segments, *fillGB, segmentBytes/float64(turns)/1e6)
}

// measureState measures GET and CAS on one node of each build with many small values.
func measureState(ctx context.Context, t *testing.T, table *storeTable) {
	nodes := startSingleNodes(ctx, t, server.Config{DiskStallMax: server.StallOff, EnableFaults: true})
	all := nodes
	if _, err := exec.LookPath("redis-server"); err == nil {
		all = append(slices.Clone(nodes), startRedis(ctx, t))
	}
	takeTurns(all, 0, func(a *arm) {
		a.run(ctx, t, smallWrites(*stateKeys))
		awaitIdleDisk(ctx, t, a.pids)
	})
	for _, a := range nodes {
		loadPageCache(t, a.cluster.Node(1).DataDir())
	}

	measure := func(row string, arms []*arm, kind loadgen.OpKind, keys, depth int) {
		load := storeLoad{workload: smallValues(keys), depth: depth, kind: kind}
		for round := range 1 + *rounds {
			takeTurns(arms, round, func(a *arm) {
				operations, seconds := a.run(ctx, t, load)
				if round > 0 { // the first round warms up
					table.add(row+": ops/s", a.name, operations, seconds)
				}
			})
		}
	}
	measure("GET, all keys in the page cache", all, loadgen.Get, *stateKeys, 16)
	measure("GET, 10,000 cached keys", nodes, loadgen.Get, cachedKeys, 16)
	measure("CAS, 10,000 cached keys", nodes, loadgen.CAS, cachedKeys, 16)

	slow := faultfs.Rule{Op: faultfs.Read, Path: "kv/", Action: faultfs.Delay, Delay: faultfs.Duration(time.Millisecond)}
	takeTurns(nodes, 0, func(a *arm) {
		must(a.cluster.Control().AddFaults(ctx, a.cluster.Node(1).AdminAddr(), slow))(t)
	})
	measure("GET, all keys, reads of 1 ms", nodes, loadgen.Get, *stateKeys, 4)
	measure("CAS, all keys, reads of 1 ms", nodes, loadgen.CAS, *stateKeys, 4)
	takeTurns(nodes, 0, func(a *arm) {
		if must(a.cluster.Control().Faults(ctx, a.cluster.Node(1).AdminAddr()))(t).Rules[0].Hits == 0 {
			t.Errorf("%s read no file below kv/ with %d keys: raise -state-keys", a.name, *stateKeys)
		}
	})

	table.note("GET and CAS: each sample is a turn of %v on one node with %d values of 128 B. %d requests are in flight, "+
		"or %d with reads of 1 ms. A CAS never matches.", turnLength, *stateKeys, 16*storeConns, 4*storeConns)
}

// measureSnapshot measures the catch-up of a follower. A cluster is shut down between its turns, because a pause would
// cause an election during the next one.
func measureSnapshot(ctx context.Context, t *testing.T, table *storeTable) {
	config := server.Config{ElectionMin: time.Second, DiskStallMax: server.StallOff, EnableFaults: true}
	arms := buildArms(t, 3, config)

	for round := range *rounds {
		for _, a := range alternate(arms, round) {
			a.start(ctx, t)
			if round == 0 {
				a.run(ctx, t, largeWrites(*snapshotMB*1e6))
			}
			awaitIdleDisk(ctx, t, a.pids)

			megabytes, seconds := catchUp(ctx, t, a, 0)
			table.add("Snapshot on loopback: MB/s", a.name, megabytes, seconds)
			megabytes, seconds = catchUp(ctx, t, a, 50*time.Millisecond)
			table.add("Snapshot across a 50 ms round trip: MB/s", a.name, megabytes, seconds)
			check(t, a.cluster.Close())
		}
	}
	table.note("Snapshot: each sample is one catch-up with %g MB of values, from the start of the follower's process "+
		"until it has applied the leader's commit index.", *snapshotMB)
}

// catchUp makes a follower fall behind the leader's log, and measures its catch-up. The delay of the round trip stays
// until the leader exits.
func catchUp(ctx context.Context, t *testing.T, a *arm, roundTrip time.Duration) (megabytes, seconds float64) {
	leader := must(a.cluster.Leader(ctx))(t)
	follower := a.cluster.Node(leader.ID()%3 + 1)
	_, _, err := follower.Stop(ctx)
	check(t, err)

	// Overwrites exceed the appends that the leader may have in flight to the follower, and leave the state's size as it
	// is. A log compaction retains recent entries, and those that the follower's previous catch-up may still need.
	overwrites := largeWrites(32e6)
	overwrites.workload.Keys = storeConns
	a.run(ctx, t, overwrites)
	last := must(leader.Status(ctx))(t).Raft.LastIndex
	poll.Until(t, "a log compaction beyond the overwrites", func() bool {
		a.run(ctx, t, smallWrites(cachedKeys))
		return must(a.cluster.Control().Compact(ctx, leader.AdminAddr()))(t).FirstIndex > last
	})
	if roundTrip > 0 {
		must(a.cluster.Control().AddLinkFaults(ctx, leader.AdminAddr(), faults.Rule{
			Peer:      follower.ID(),
			Direction: faults.Both,
			Action:    faults.Delay,
			Delay:     faults.Duration(roundTrip / 2),
		}))(t)
	}

	committed := must(leader.Status(ctx))(t).Raft.CommitIndex
	began := time.Now()
	check(t, follower.Restart(ctx))
	var status server.Status
	caughtUp := must(await.Until(ctx, 5*time.Minute, func() bool {
		status = must(follower.Status(ctx))(t)
		return status.Raft.LastApplied >= committed
	}))(t)
	if !caughtUp || status.Metrics.SnapshotBytesReceived == 0 {
		t.Fatalf("the follower of %s did not reach index %d by a snapshot: %v", a.name, committed, status)
	}
	return float64(status.Metrics.SnapshotBytesReceived) / 1e6, time.Since(began).Seconds()
}

// buildArms returns an arm for each build. Their nodes are not yet running.
func buildArms(t *testing.T, nodes int, config server.Config) (arms []*arm) {
	for i, build := range strings.Split(*builds, ",") {
		options := cluster.Options{Nodes: nodes, Dir: t.TempDir(), Binary: build, Config: config}
		arms = append(arms, &arm{name: fmt.Sprint("build ", i+1), options: options})
	}
	return arms
}

// storeTable collects the samples of TestStore.
type storeTable struct {
	rows, arms, notes []string
	cells             map[[2]string]storeCell // by row and arm
}

// storeCell is a quotient, such as bytes per second: the totals of its two terms, and its value in each sample.
type storeCell struct {
	amount, per float64
	samples     []float64
}

func (s *storeTable) add(row, arm string, amount, per float64) {
	if s.cells == nil {
		s.cells = map[[2]string]storeCell{}
	}
	if !slices.Contains(s.rows, row) {
		s.rows = append(s.rows, row)
	}
	if !slices.Contains(s.arms, arm) {
		s.arms = append(s.arms, arm)
	}
	c := s.cells[[2]string{row, arm}]
	s.cells[[2]string{row, arm}] = storeCell{c.amount + amount, c.per + per, append(c.samples, amount/per)}
}

func (s *storeTable) note(format string, args ...any) {
	s.notes = append(s.notes, fmt.Sprintf(format, args...))
}

func (s *storeTable) print() {
	slices.Sort(s.arms)
	fmt.Println("\n| Measurement | System | Value | build 1 ÷ system |\n| --- | --- | --: | --: |")
	for _, row := range s.rows {
		for i, arm := range s.arms {
			c, measured := s.cells[[2]string{row, arm}]
			if !measured {
				continue
			}
			ratio := ""
			if i > 0 {
				ratio = pairedRatio(c.samples, s.cells[[2]string{row, s.arms[0]}].samples)
			}
			decimals := 0
			if c.amount/c.per < 20 {
				decimals = 2
			}
			fmt.Printf("| %s | %s | %.*f | %s |\n", row, arm, decimals, c.amount/c.per, ratio)
		}
	}

	fmt.Println()
	for i, build := range strings.Split(*builds, ",") {
		fmt.Printf("- Build %d is %s.\n", i+1, build)
	}
	fmt.Println("- A value covers all samples. A ratio is the geometric mean over paired samples, with its own 95% " +
		"confidence interval (paired t). The interval omits differences between fills.")
	for _, note := range s.notes {
		fmt.Println("-", note)
	}
}
