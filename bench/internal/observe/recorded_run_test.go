package observe

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/check/spill"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// recordedRun is 40 s of reads and writes whose latency rises. It has an outage from 20 s to 26 s, in which operations
// wait, fail or are shed, and a few stragglers. Most of it is in a file.
func recordedRun(t *testing.T) *loadgen.Trace {
	const us, s = time.Microsecond, time.Second
	store := spill.New(t.TempDir(), 1<<16, nil)
	t.Cleanup(func() { _ = store.Close() })
	random := rand.New(rand.NewPCG(8, 3))
	trace := loadgen.NewStoredTrace(1, store)
	var ops []*loadgen.Op

	for at := s; at < 41*s; at += time.Duration(random.IntN(2000)) * us {
		op := &loadgen.Op{
			Seq:        uint64(len(ops)),
			Kind:       loadgen.OpKind(random.IntN(2)),
			Intended:   at,
			Dispatched: at + 20*us,
			Sent:       at + 30*us,
			Done:       at + time.Duration(100+random.IntN(int(at/s*at/s)*60))*us,
			Deadline:   at + 4*s,
		}

		switch n := random.IntN(1000); {
		case at < 20*s || at > 26*s:
			if n == 0 {
				op.Done += 3 * s
			}
		case n < 100:
			op.Outcome = loadgen.Shed
			op.Dispatched = -1
			op.Sent = -1
			op.Done = at
		case n < 200:
			op.Outcome = loadgen.Failed
		case at < 22*s:
			op.Outcome = loadgen.Unknown
			op.Done = op.Deadline
		default:
			op.Done += 26*s - at
		}
		ops = append(ops, op)
	}

	slices.SortStableFunc(ops, func(a, b *loadgen.Op) int { return int(a.Done - b.Done) })
	for _, op := range ops {
		trace.Record(op)
	}
	return trace
}

// The expected numbers were computed by sorting all operations of the run in memory.
func TestStreamedRunGivesTheNumbersOfOneInMemory(t *testing.T) {
	race.SkipSequential(t)
	need.FullSuite(t)
	const s = time.Second
	ops := Ops(recordedRun(t).Between)
	var got strings.Builder

	for _, w := range [][2]time.Duration{{2 * s, 19 * s}, {19 * s, 21 * s}, {23 * s, 24 * s}, {19 * s, 39 * s}} {
		from := w[0]
		to := w[1]
		steady := Pool(SteadyPhase{Ops: ops, From: from, To: to}.Record(1, nil))
		sums, findings := steady.Summary()
		fmt.Fprintf(&got, "%v\n%v\n%v\n%.6g/s, tail mean %.5g\n%s\n", w, sums.ResponseUs, sums.ServiceUs,
			sums.AchievedPerS, sums.TailMeanUs, Messages(findings))
		b := BaselineOf(ops, from, to)
		fmt.Fprintf(&got, "baseline %.4g %.4g %v\n", b.P50.Seconds(), b.P99.Seconds(), b.PerS)
		o := NewRecords(ops, nil, Baseline{P50: s / 1000, P99: s / 20}).Around(from, to)
		counts, debt := o.Tally(from, from+s/2, to)
		reads, _ := o.Reads()
		readGap := reads.Outage(from, to)
		if readGap.Open {
			readGap = reads.Closed(readGap)
		}
		readOutage := readGap.To - readGap.From
		fmt.Fprintln(&got, o.Outage(from, to), o.Closed(o.Outage(from, to)), readOutage, o.LastAck(from),
			o.Recovery(from, from+s/2, to), counts, debt)
	}

	turns := []hostwatch.Span{{From: s, To: 7 * s}, {From: 8 * s, To: 19 * s}}
	fmt.Fprintf(&got, "trends %.3g\n", Trends(ops, turns))
	for _, of := range []Ops{ops, NewStitch(turns).Ops(ops)} {
		bins := Timeline(of, withoutFaults(&PhaseLog{}, 2*s, 40*s), Clock{}, nil)
		fmt.Fprintf(&got, "timeline %x\n", sha256.Sum256(fmt.Append(nil, ownValues(bins))))
	}
	if want, err := os.ReadFile("testdata/recorded_run.txt"); err != nil || got.String() != string(want) {
		t.Errorf("got\n%s\nwant\n%s (%v)", &got, want, err)
	}
}

// ownValues returns the columns that depend only on the operations of each bin.
func ownValues(bins []result.TimelineBin) (rows []string) {
	for _, b := range bins {
		if b.OK < int64(stats.MinSample(0.99)) {
			b.P99Us = -1
		}
		rows = append(rows, fmt.Sprintf("{%s %d %d %s %d %d %d %d %d %d %d %d %d}", b.Arm, b.StartUs, b.WidthUs, b.Phase,
			b.Offered, b.OK, b.Failed, b.Unknown, b.Shed, b.InFlight, b.P50Us, b.P99Us, b.MaxUs))
	}
	return rows
}
