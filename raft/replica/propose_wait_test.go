package replica_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// ProposeWait reuses Proposal objects. If a caller's context is canceled, the replica still uses that caller's
// Proposal. Reusing the Proposal too early would give the next caller a wrong result, or propose a wrong command.
func TestCanceledProposeWaitDoesNotAffectOtherCallers(t *testing.T) {
	withCluster(t, 3, logmem.Options{}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		const callers, rounds = 8, 50
		var wg sync.WaitGroup
		var mu sync.Mutex
		canceledCount := 0

		for caller := range callers {
			wg.Go(func() {
				for round := range rounds {
					data := binary.BigEndian.AppendUint32(nil, uint32(caller*rounds+round))
					ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
					if round%2 == 0 {
						cancel() // the result arrives after the cancellation
					}
					result, err := leader.ProposeWait(ctx, data)
					cancel()
					switch {
					case errors.Is(err, replica.ErrUnknown):
						mu.Lock()
						canceledCount++
						mu.Unlock()
					case err != nil:
						t.Errorf("command %x: %v", data, err)
					case !bytes.Equal(result, data):
						t.Errorf("command %x: got result %x, want the result to echo the command", data, result)
					}
				}
			})
		}

		wg.Wait()
		if canceledCount == 0 {
			t.Error("no call returned early because of a canceled context, so that case is untested")
		}

		applyCounts := map[string]int{}
		c.mustPropose(leader, "the last") // all earlier commands are applied before this one
		for _, command := range c.awaitApplied(1) {
			applyCounts[string(command)]++
		}

		for id := range uint32(callers * rounds) {
			if n := applyCounts[string(binary.BigEndian.AppendUint32(nil, id))]; n != 1 {
				t.Errorf("command %d was applied %d times, want once", id, n)
			}
		}
	})
}
