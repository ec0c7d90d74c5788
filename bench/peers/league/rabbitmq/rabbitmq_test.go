package rabbitmq

import (
	"context"
	"net"
	"testing"

	"github.com/raftmark/raftmark/bench/system/product"
)

// tells returns a node that answers in the form of state.erl, which said "follower 1489 2" in RabbitMQ 3.10.8.
func tells(t *testing.T, id int, says string) product.Node {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = conn.Write([]byte(says))
			_ = conn.Close()
		}
	}()
	return product.Node{ID: id, Ports: []int{0, listener.Addr().(*net.TCPAddr).Port}}
}

func TestFollowersHaveWhatTheLeaderHas(t *testing.T) {
	c := &cluster{}
	for i, node := range []struct {
		says string
		want product.State
	}{
		{"leader 5009 3\n", product.State{Leads: true}},
		{"follower 4100 3\n", product.State{Follows: true}},
		{"follower 9 3\n", product.State{}},
		{"candidate 5009 2\n", product.State{}},
		{"none 0 3\n", product.State{}},
	} {
		got, err := c.State(context.Background(), tells(t, i+1, node.says))
		if got != node.want || err != nil {
			t.Errorf("%q: got %+v, %v, want %+v", node.says, got, err, node.want)
		}
	}
}
