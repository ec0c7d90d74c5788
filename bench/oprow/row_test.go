package oprow

import (
	"io"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

func TestShedOperationCountsUntilItsDeadline(t *testing.T) {
	const s = time.Second
	e := loadgen.Entry{Kind: loadgen.Set, Outcome: loadgen.Shed, Intended: 3 * s, Sent: -1, Done: 4 * s, Deadline: 9*s + 1}
	if row := Of(&e, s); row.IntendedUs != 2e6 || row.SentUs != -1 || row.DoneUs != -1 || row.ResponseUs != 6e6+1 {
		t.Errorf("got %+v, want no time of sending or completion, and a response time of 6 s rounded up", row)
	}
}

// BenchmarkWrite measures the cost of a row of ops.csv.gz.
func BenchmarkWrite(b *testing.B) {
	out, err := result.NewOpsEncoder(io.Discard)
	if err != nil {
		b.Fatal(err)
	}

	b.ReportAllocs()
	random := rand.New(rand.NewPCG(1, 2))
	e := loadgen.Entry{Kind: loadgen.Set, ValueBytes: 128, Node: 1, Attempts: 1}
	for b.Loop() {
		e.Intended += time.Duration(random.IntN(100_000))
		e.Sent = e.Intended + time.Duration(random.IntN(50_000))
		e.Done = e.Sent + time.Duration(random.IntN(2_000_000))
		row := Of(&e, 0)
		row.Arm, row.Phase, row.UnixUs = "transport=tcp", result.PhaseSteady, 1.8e15+row.IntendedUs
		if err := out.Write(row); err != nil {
			b.Fatal(err)
		}
	}
}
