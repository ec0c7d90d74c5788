package ab

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// immediateCluster acknowledges each operation at once.
type immediateCluster struct{ Cluster }

func (immediateCluster) Err() error             { return nil }
func (immediateCluster) Target() loadgen.Target { return immediateTarget{} }

type immediateTarget struct{}

func (immediateTarget) Submit(op *loadgen.Op, done func(*loadgen.Op)) { done(op) }
func (immediateTarget) Close() error                                  { return nil }

func TestTurnHasWholeWaves(t *testing.T) {
	l := &load{Closed: true, Clients: 64, turn: time.Second, rates: []float64{330}}
	operations, _ := l.size()
	_, done, err := runTurn(t.Context(), immediateCluster{}, l.Options, operations, time.Hour)
	if err != nil || len(done) != 5*64 {
		t.Errorf("got %d operations and the error %v, want 5 per client", len(done), err)
	}
}
