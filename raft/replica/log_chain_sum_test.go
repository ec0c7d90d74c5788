package replica

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// Nodes of different releases must agree. The expected sum is from Python's hashlib.
func TestChainSumIsStable(t *testing.T) {
	var sum ChainSum
	entry := raft.Entry{Term: 7, Kind: 1}
	for index := range raft.Index(600) {
		sum = sum.add(index, &entry)
		entry.Data = append(entry.Data, byte(index))
	}

	const want = "1b7a9d60dfd874ce1831931effeac2a08c2a8d1e5e81750325d6c42b79a1ceb9"
	if got := sum.String(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
