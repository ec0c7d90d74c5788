package failover

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen"
)

func TestWaitReadyToleratesSlowFirstWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		replySlowly := func(ctx context.Context) error { return await.Pause(ctx, 5*time.Second) }
		cluster := &fakeCluster{reply: map[int]func(context.Context) error{1: replySlowly}}
		target := New([]product.Node{{ID: 1}}, cluster.dial, loadgen.NewClock())
		defer func() { _ = target.Close() }()
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		if err := target.WaitReady(ctx); err != nil {
			t.Error(err)
		}
	})
}
