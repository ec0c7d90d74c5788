package inproc

import (
	"context"
	"testing"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
)

// rationed commits one command per element of its channel.
type rationed struct {
	System
	commits chan struct{}
}

func (r rationed) Propose(ctx context.Context, _ []byte) error {
	select {
	case <-r.commits:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func TestOnlyALargeBacklogIsAbandoned(t *testing.T) {
	const commands = 10
	for committed, want := range map[int]bool{0: false, 2: true, 8: false} {
		system := rationed{commits: make(chan struct{})}
		target := newCoreTarget(system, clock.New())
		done := make(chan *loadgen.Op, commands)
		for range commands {
			target.Submit(&loadgen.Op{Key: []byte("k"), Deadline: loadgen.Forever}, func(op *loadgen.Op) { done <- op })
		}
		for range committed {
			system.commits <- struct{}{}
			<-done
		}

		target.abandonBacklog()
		canceled := target.ctx.Err() != nil
		_ = target.Close()
		if op := <-done; canceled != want || (op.Deadline == op.Done) != want {
			t.Errorf("%d committed: got canceled = %t and %+v, want abandoned = %t", committed, canceled, op, want)
		}
	}
}
