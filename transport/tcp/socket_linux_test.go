package tcp_test

import (
	"os"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/tcp"
)

func TestCongestionControlIsSelectedByName(t *testing.T) {
	names, err := os.ReadFile("/proc/sys/net/ipv4/tcp_allowed_congestion_control")
	need.Granted(t, "a list of congestion control algorithms", err)
	for name := range strings.FieldsSeq(string(names)) {
		node := newTransport(t, transport.Options{Self: 1, Cluster: "c", Congestion: name})
		if got := node.Congestion(); got != name {
			t.Errorf("congestion control is %q, want %q", got, name)
		}
	}
	_, err = tcp.New(transport.Options{Self: 1, Cluster: "c", Congestion: "no-such"})
	for _, want := range append(strings.Fields(string(names)), "Congestion", "no-such") {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error that names %q", err, want)
		}
	}
}
