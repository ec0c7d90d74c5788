package redisconn

import (
	"errors"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/raftmark/raftmark/bench/system/product"
)

// The fields of INFO replication of Redis 7.0.15 that are read, as it says them.
func TestState(t *testing.T) {
	const primary = "# Replication\r\nrole:master\r\nconnected_slaves:1\r\n"
	for name, c := range map[string]struct {
		text string
		want product.State
	}{
		"primary": {
			primary + "slave0:ip=127.0.0.1,port=17412,state=online,offset=852,lag=1\r\nmaster_failover_state:no-failover\r\n",
			product.State{Leads: true},
		},
		"its replica is on its way": {
			primary + "slave0:ip=127.0.0.1,port=17412,state=wait_bgsave,offset=0,lag=0\r\n", product.State{},
		},
		"was replaced": {"# Replication\r\nrole:master\r\nconnected_slaves:0\r\n", product.State{}},
		"replica": {
			"# Replication\r\nrole:slave\r\nmaster_host:127.0.0.1\r\nmaster_link_status:up\r\nslave_repl_offset:852\r\n",
			product.State{Follows: true},
		},
		"replica of nobody": {"# Replication\r\nrole:slave\r\nmaster_link_status:down\r\n", product.State{}},
	} {
		if got := ParseInfo(c.text).State(); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestCloseEndsTheQuestions(t *testing.T) {
	_, node := start(t, nil)
	nodes := NewNodes()
	if _, err := nodes.Info(t.Context(), node); err != nil {
		t.Error(err)
	}
	if err := nodes.Close(); err != nil {
		t.Error(err)
	}
	if _, err := nodes.Info(t.Context(), node); !errors.Is(err, redis.ErrClosed) {
		t.Errorf("got %v, want that the connection is closed", err)
	}
}
