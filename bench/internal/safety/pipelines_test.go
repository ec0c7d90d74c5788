package safety

import (
	"context"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/loadgen"
)

// modelServer is a fake server that interleaves the commands of two pipelined connections at random. It also rejects,
// drops or delays some commands at random.
type modelServer struct {
	product.Conn
	random *rand.Rand
	// reorder, if not nil, injects a bug by reordering the commands of the first connection. If reorderBothConnections is
	// set, reorder is applied to the interleaved commands of both connections instead.
	reorder                func([]*loadgen.Op)
	reorderBothConnections bool
}

func (m modelServer) Pipelines(_ context.Context, a, b []*loadgen.Op) {
	queues := [][]*loadgen.Op{slices.Clone(a), slices.Clone(b)}
	if m.reorder != nil && !m.reorderBothConnections {
		m.reorder(queues[0])
	}

	var executionOrder []*loadgen.Op
	for len(executionOrder) < len(a)+len(b) {
		if q := &queues[m.random.IntN(2)]; len(*q) > 0 {
			executionOrder, *q = append(executionOrder, (*q)[0]), (*q)[1:]
		}
	}
	if m.reorderBothConnections {
		m.reorder(executionOrder)
	}

	state := map[string][]byte{}
	for len(executionOrder) > 0 {
		op := executionOrder[0]
		roll := m.random.IntN(8)
		switch executionOrder = executionOrder[1:]; {
		case op.Outcome == loadgen.Unknown: // a delayed write
		case roll == 0:
			op.Outcome = loadgen.Failed
			continue
		case roll < 3 && op.Kind.Writes():
			op.Outcome = loadgen.Unknown
			if roll == 1 {
				executionOrder = slices.Insert(executionOrder, m.random.IntN(len(executionOrder)+1), op)
			}
			continue
		}

		if op.Kind.Writes() {
			state[string(op.Key)] = op.Value
		} else {
			op.Value = state[string(op.Key)]
		}
	}
}

// runRounds runs the pipeline ordering check against m for the given number of rounds.
func runRounds(t *testing.T, m modelServer, rounds int) *pipelines {
	p := &pipelines{seed: 1, clock: clock.New(), timeout: time.Minute}
	m.random = rand.New(rand.NewPCG(1, 2))
	for range rounds {
		p.round(t.Context(), m, 1)
	}
	return p
}

func TestPipelineCheckAcceptsOrderPreservingServer(t *testing.T) {
	const rounds = 5000
	if p := runRounds(t, modelServer{}, rounds); p.result.Verdict != check.VerdictOK || p.result.Checked < 10*rounds {
		t.Errorf("got result %+v with counterexample %+v, want verdict ok", p.result, p.result.Witness)
	}
}

func TestPipelineCheckDetectsEveryKindOfReordering(t *testing.T) {
	need.FullSuite(t)
	moveToFront := func(kind loadgen.OpKind) func([]*loadgen.Op) {
		return func(ops []*loadgen.Op) {
			otherOps := slices.DeleteFunc(slices.Clone(ops), func(op *loadgen.Op) bool { return op.Kind == kind })
			copy(ops[len(slices.DeleteFunc(ops, func(op *loadgen.Op) bool { return op.Kind != kind })):], otherOps)
		}
	}

	swapPairs := func(kind loadgen.OpKind) func([]*loadgen.Op) {
		return func(ops []*loadgen.Op) {
			for i := 0; i+1 < len(ops); i += 2 {
				if ops[i].Kind == kind && ops[i+1].Kind == kind {
					ops[i], ops[i+1] = ops[i+1], ops[i]
				}
			}
		}
	}

	// Each read is moved after a following write to a different key. The history of each individual key stays
	// linearizable, so only a check across keys finds the anomaly.
	delayReadsAcrossKeys := func(ops []*loadgen.Op) {
		for i := range len(ops) - 1 {
			if ops[i].Kind == loadgen.Get && ops[i+1].Kind == loadgen.Set && string(ops[i].Key) != string(ops[i+1].Key) {
				ops[i], ops[i+1] = ops[i+1], ops[i]
			}
		}
	}

	for name, m := range map[string]modelServer{
		"a read sees a later write":                      {reorder: moveToFront(loadgen.Set), reorderBothConnections: true},
		"a read sees a later write via the other client": {reorder: delayReadsAcrossKeys},
		"a read misses an earlier write":                 {reorder: moveToFront(loadgen.Get)},
		"writes are reordered":                           {reorder: swapPairs(loadgen.Set)},
		"reads are reordered":                            {reorder: swapPairs(loadgen.Get)},
	} {
		p := runRounds(t, m, 3000)
		t.Logf("%s: %d rounds had a violation", name, p.wrong)
		if w := p.result.Witness; p.wrong == 0 || w == nil || len(w.Ops) < 2 || len(w.Ops) > 6 {
			t.Errorf("%s: got %d violations with counterexample %+v, want a counterexample of 2 to 6 operations", name, p.wrong,
				w)
		}
	}
}

func TestPipelineCheckSkipsRoundsWithoutSuccessfulWrite(t *testing.T) {
	rejectWrites := func(ops []*loadgen.Op) {
		for i, op := range ops {
			if op.Kind.Writes() {
				op.Outcome, ops[i] = loadgen.Failed, &loadgen.Op{}
			}
		}
	}
	if p := runRounds(t, modelServer{reorder: rejectWrites, reorderBothConnections: true}, 10); len(p.checked) > 0 ||
		len(p.history.Ops) > 0 {
		t.Errorf("got %d checked rounds, want none", len(p.checked))
	}
}
