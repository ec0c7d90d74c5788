package main

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

func TestCtlManagesLinkFaults(t *testing.T) {
	for _, c := range []struct{ want, args string }{
		{"no action, want --cut, --delay, --drop or --bandwidth", "add --node 2"},
		{"--direction: \"up\", want one of out, in, both", "add --cut --direction up"},
		{"--delay: 0s, want more than 0", "add --jitter 1ms"},
		{"--jitter: 2ms, want 0 to delay", "add --delay 1ms --jitter 2ms"},
		{"--probability: 1.5, want", "add --drop 1.5"},
		{"--flap: \"50ms\", want two durations", "add --cut --flap 50ms"},
		{"\"fast\" is not a bandwidth", "add --bandwidth fast"},
		{"--lane: \"bulk\", want one of control", "add --cut --lane bulk"},
		{"links takes no argument", "explode"},
	} {
		wantRun(t, int(exit.UsageError), c.want, append([]string{"ctl", "faults", "links"}, strings.Fields(c.args)...)...)
	}

	n, err := server.Start(server.Config{
		Node:         1,
		DataDir:      t.TempDir(),
		LogStorage:   server.StorageMem,
		AdminListen:  "127.0.0.1:0",
		PeerListen:   "127.0.0.1:0",
		Peers:        map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:1"}},
		EnableFaults: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Abort() }()

	checkRules := func(args string, want ...string) {
		t.Helper()
		command := strings.Fields("ctl faults " + args + " --admin " + n.AdminAddr())
		stdout := strings.Join(strings.Fields(wantRun(t, 0, "no faults", command...)), " ")
		if got := strings.Contains(stdout, "LINK RULE"); got != (len(want) > 0) {
			t.Errorf("ctl faults %s: table of link rules shown = %v, want the table only if link rules exist; output: %s", args,
				got, stdout)
		}
		for _, line := range want {
			if !strings.Contains(stdout, line) {
				t.Errorf("ctl faults %s: want %q in %s", args, line, stdout)
			}
		}
	}

	cutRuleRow := "1 1 c all both all cut connection 0"
	checkRules("links")
	checkRules("links add --cut --name c", cutRuleRow)
	checkRules("links add --node 2 --direction out --lane append --delay 5ms --jitter 1ms --drop 0.01 "+
		"--bandwidth 800Mbit/s", cutRuleRow,
		"1 2 - 2 out append delay 5ms ± 1ms connection 0", "1 3 - 2 out append drop 0.01, stalls 200ms connection 0",
		"1 4 - 2 out append bandwidth 100000000 B/s connection 0")
	checkRules("links add --cut --flap 1m-1m", cutRuleRow, "1 5 - all both all cut, flapping 1m0s-1m0s connection 0")
	checkRules("clear", cutRuleRow)
	checkRules("links clear --name c", "1 1 - 2 out append delay")
	checkRules("links clear")
	wantRun(t, int(exit.RunError), "probability: 1, want less than 1", "ctl", "faults", "links", "add", "--drop", "1",
		"--admin", n.AdminAddr())
}
