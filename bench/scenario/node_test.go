package scenario

import (
	"strings"
	"testing"
	"time"
)

// A scenario file or an axis can set any node setting, even if Scenario has no field for that setting.
func TestNodeSettingsReachTheNodes(t *testing.T) {
	s, err := Parse("s", []byte("name: s\nnode:\n  dead_peer_timeout: 700ms\n  client.keys_max: 100\n"))
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Axis("node.reads=index,log"); err != nil {
		t.Fatal(err)
	}

	arms, err := Arms(s)
	if err != nil || len(arms) != 2 {
		t.Fatalf("got %d arms and error %v, want 2 arms", len(arms), err)
	}

	for i, want := range []string{"index", "log"} {
		c := ClusterOptions(arms[i].Scenario, "", "").Config
		if arms[i].Name != "node.reads="+want || c.Reads != want || c.DeadPeerTimeout != 700*time.Millisecond ||
			c.Client.KeysMax != 100 {
			t.Errorf("arm %s: got configuration %+v, want read mode %s, a dead peer timeout of 700ms and a key limit of 100",
				arms[i].Name, c, want)
		}
	}

	text, err := Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	if reparsed, err := Parse("again", text); err != nil || len(reparsed.Node) != 2 {
		t.Errorf("got node settings %v and error %v, want both settings after parsing\n%s", reparsed.Node, err, text)
	}
}

func TestNodeSettingsAreChecked(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"node: {reed: log}", "reed: unknown node setting"},
		{"node: {heartbeat: 10ms}", `heartbeat: "10ms", but it is set already`},
		{"node: {data_dir: here}", "data_dir: must not be set, because the cluster chooses it"},
		{"node: {client.keys_max: 2.5}", `client.keys_max: "2.5", want a whole number`},
		{"node: {reads: maybe}", "reads:"},
		{"runs: 2.5", "s:2: runs: 2.5, want a whole number"},
		{"placement: inproc\nclosed: {}\nnode: {reads: log}", "its own process"},
	} {
		if _, err := Parse("s", []byte("name: s\n"+c.text+"\n")); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.text, err, c.want)
		}
	}
}
