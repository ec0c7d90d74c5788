package reporttest

import (
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/overview"
	"github.com/raftmark/raftmark/internal/testkit/stored"
)

// ReleasedPart opens a part of the overview that a release published.
func ReleasedPart(t *testing.T, release, part string) *result.Result {
	t.Helper()
	dir := t.TempDir()
	if err := stored.Unpack(release+"-overview", dir); err != nil {
		t.Fatal(err)
	}
	dir = filepath.Join(dir, overview.Name)

	index, err := overview.Read(dir)
	if err != nil {
		t.Fatal(err)
	}

	r, err := result.Open(filepath.Join(dir, index.Parts[part]))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// RenamedArms returns the names of the same arms in the overviews of dd7037bf and 46b49023, by part.
func RenamedArms() map[string][][2]string {
	return map[string][][2]string{
		overview.Standard: {
			{"transport=tcp", "disconnect_hints=false,transport=tcp"},
			{"transport=quic", "disconnect_hints=false,transport=quic"},
		},
		overview.Batching: {
			{"batching=off,pipelining=off,rtt=10ms", "batching=off,pipelining=off"},
			{"batching=off,pipelining=on,rtt=10ms", "batching=off,pipelining=on"},
			{"batching=on,pipelining=off,rtt=10ms", "batching=on,pipelining=off"},
			{"batching=on,pipelining=on,rtt=10ms", "batching=on,pipelining=on"},
		},
		overview.Throughput: {{"transport=tcp", "transport=tcp"}},
	}
}
