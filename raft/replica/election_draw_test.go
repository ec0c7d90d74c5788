package replica_test

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// The timeout has 30 to 60 ticks of 5 ms, and the first tick may directly follow the leader's last message.
func TestElectionDrawSetsTheTimeOfTheCampaign(t *testing.T) {
	const step = 100 * time.Microsecond
	for quantile, want := range map[float64]time.Duration{
		-1: 145_000, 0.01: 146_550, 0.03: 149_650, 0.5: 222_500, 0.99: 298_450, 2: 295_000,
	} {
		want *= time.Microsecond
		withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
			_, leader := c.leader()
			time.Sleep(electionMin + 1300*time.Microsecond) // between two ticks
			id, follower := c.follower()
			if err := follower.SetElectionDraw(quantile); err != nil {
				c.t.Fatal(err)
			}

			before := len(follower.events.ofKind(replica.EventPreCampaign))
			c.mustPropose(leader, "the last message")
			c.setLinksUp(id, false)
			silent := time.Now()
			for len(follower.events.ofKind(replica.EventPreCampaign)) == before && time.Since(silent) < time.Second {
				time.Sleep(step)
			}

			if got := time.Since(silent); got < want-step || got > want+2*step {
				c.t.Errorf("quantile %v: the follower campaigned after %v, want %v", quantile, got, want)
			}
		})
	}
}
