package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Timer slack is the time by which Linux may delay a timer. raftmark adjusts the slack only for a node whose peers all
// have loopback addresses. startsLocalNode recognizes the command line of such a node.
func TestOnlyLocalNodesGetTimerSlack(t *testing.T) {
	argsWithPeerConfig := func(peer string) []string {
		path := filepath.Join(t.TempDir(), "node.yaml")
		if err := os.WriteFile(path, []byte("peers: {1: {peer: '"+peer+"'}}"), 0o600); err != nil {
			t.Fatal(err)
		}
		return []string{"node", "--config", path}
	}

	for want, cases := range map[bool][][]string{
		true: {
			{"node"}, argsWithPeerConfig("127.0.0.1:1"), strings.Fields("node -v --id 2 --peer 1=localhost:1 --peer=2=[::1]:2"),
		},
		false: {
			nil, {"bench"}, {"node", "--help"}, argsWithPeerConfig("192.0.2.1:1"), {"node", "--config", os.DevNull},
			strings.Fields("node --peer 1=127.0.0.1:1 --insecure --peer 2=192.0.2.1:2"),
		},
	} {
		for _, args := range cases {
			if got := startsLocalNode(args); got != want {
				t.Errorf("startsLocalNode(%q) = %v, want %v", args, got, want)
			}
		}
	}
}
