package replica

import (
	"errors"
	"iter"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// preloadRecorder records the entries of Preload, and fails in Apply, which stops the applier.
type preloadRecorder struct {
	Machine
	preloaded []string
}

func (m *preloadRecorder) Preload(entries iter.Seq[*raft.Entry]) {
	for e := range entries {
		m.preloaded = append(m.preloaded, string(e.Data))
	}
}

func (*preloadRecorder) Apply(raft.Span, [][]byte) error { return errors.New("stop") }

func TestStateMachinePreloadsAllQueuedEntriesBeforeTheFirstApply(t *testing.T) {
	machine := &preloadRecorder{}
	r := &Replica{machine: machine, applies: newQueue[applyTask](), stop: make(chan struct{})}
	close(r.stop) // so that the applier only returns after its error
	for _, commands := range [][]string{{"a", "b"}, {}, {"c"}} {
		var task applyTask
		for _, command := range commands {
			task.apply.Span.Entries = append(task.apply.Span.Entries, raft.Entry{Data: []byte(command)})
		}
		r.applies.put(task)
	}

	(&applier{Replica: r}).run()
	if want := []string{"a", "b", "c"}; !slices.Equal(machine.preloaded, want) {
		t.Errorf("preloaded %q, want %q", machine.preloaded, want)
	}
}
