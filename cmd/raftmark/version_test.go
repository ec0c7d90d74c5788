package main

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

// During a rolling upgrade, ctl status shows the version of each node.
func TestStatusShowsNodeVersions(t *testing.T) {
	statusReply := func(id raft.NodeID, version string) answer {
		return answer{status: server.Status{Node: id, Version: version}}
	}
	for _, c := range []struct {
		answers []answer
		want    []string
	}{
		{[]answer{statusReply(1, "v1.2.0, go1.26.0"), statusReply(2, "v1.2.0, go1.26.0")},
			[]string{"raftmark v1.2.0, go1.26.0"}},
		{[]answer{statusReply(1, "v1.2.0, go1.26.0"), statusReply(2, "v1.3.0, go1.26.0")},
			[]string{"node 1 runs raftmark v1.2.0, go1.26.0", "node 2 runs raftmark v1.3.0, go1.26.0"}},
		{[]answer{{err: errParentGone}}, nil},
	} {
		if got := versionsOf(c.answers); !slices.Equal(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
