package replica_test

import (
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// longLink delays each message by half of longRoundTrip.
type longLink struct{ replica.Transport }

const longRoundTrip = 400 * time.Millisecond

func (l longLink) Send(m raft.Message) bool {
	time.AfterFunc(longRoundTrip/2, func() { l.Transport.Send(m) })
	return true
}

func TestReadTakesOneRoundTripOnALongLink(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{ElectionTicksMin: 300}, func(c *cluster) {
		c.wrapTransport = func(link replica.Transport) replica.Transport { return longLink{link} }
		for _, id := range c.options.Core.Voters {
			c.start(id, c.crash(id))
		}
		_, leader := c.leader()

		const limit = longRoundTrip + 5*time.Millisecond // one tick more
		took := make([]time.Duration, 500)
		var reads sync.WaitGroup
		for i := range took {
			reads.Go(func() {
				began := time.Now()
				if _, err := leader.ReadIndex(c.t.Context()); err != nil {
					c.t.Error(err)
				}
				took[i] = time.Since(began)
			})
			time.Sleep(1700 * time.Microsecond)
		}
		reads.Wait()

		for i := range took {
			if took[i] < longRoundTrip || took[i] > limit {
				c.t.Fatalf("read %d took %v, want %v to %v", i, took[i], longRoundTrip, limit)
			}
		}
	})
}
