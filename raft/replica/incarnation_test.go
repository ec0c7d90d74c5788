package replica

import (
	"testing"

	"github.com/raftmark/raftmark/storage"
	logmem "github.com/raftmark/raftmark/storage/mem"
	"github.com/raftmark/raftmark/storage/pebble"
)

// An incarnation number identifies one start of a node. Each start needs a new number, so that the node can ignore
// replies to read requests that it sent before a restart.
func TestDefaultIncarnationDiffersPerStart(t *testing.T) {
	dir := t.TempDir()
	for want := uint64(1); want <= 2; want++ {
		log, err := pebble.Open(storage.Options{Dir: dir, Cluster: "test", Node: 1})
		if err != nil {
			t.Fatal(err)
		}
		if got := incarnation(log); got != want {
			t.Errorf("on-disk log: got incarnation %d, want %d", got, want)
		}
		if err := log.Close(); err != nil {
			t.Fatal(err)
		}
	}

	log, err := logmem.New(logmem.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got := incarnation(log); got == 0 {
		t.Error("in-memory log: got incarnation 0, want a value derived from the clock")
	}
}
