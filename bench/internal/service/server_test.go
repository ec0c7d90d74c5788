package service

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
)

// slowLeader takes 3 s to report its role.
type slowLeader struct{ product.Cluster }

func (slowLeader) State(ctx context.Context, _ product.Node) (product.State, error) {
	return product.State{Leads: true}, await.Pause(ctx, 3*time.Second)
}

func (slowLeader) Close() error { return nil }

func TestRoleQueryTimeoutScalesWithConfiguredTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for timeout, wantSuccess := range map[time.Duration]bool{0: false, 5 * time.Second: false, time.Minute: true} {
			d := &Described{Cluster: slowLeader{}, Nodes: []product.Node{{ID: 1}}}
			s, err := Open(t.Context(), Options{Targets: []string{"127.0.0.1:0"}}, d, timeout)
			if err == nil {
				_, err = s.Leader(t.Context())
				s.Close()
			}
			if (err == nil) != wantSuccess {
				t.Errorf("timeout %v: got error %v, want success only for a timeout of 1 min", timeout, err)
			}
		}
	})
}
