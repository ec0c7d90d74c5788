package replica_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// toTestClock converts a time on a replica's trace clock to the test's clock, which all nodes share.
func toTestClock(r *replica.Replica, timestamp time.Duration) time.Time {
	return r.Started().Add(timestamp)
}

// The steps of each proposal, combined from the traces of all servers, must be in time order.
func TestTracesOfAllServersAreInTimeOrder(t *testing.T) {
	const proposals, syncDelay = 20, time.Millisecond
	withCluster(t, 3, logmem.Options{SyncDelay: syncDelay}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		for range proposals {
			c.mustPropose(leader, "x")
		}
		synctest.Wait()
		leaderTraceCount := 0
		for _, tr := range leader.Traces() {
			if tr.Proposed == replica.NotSeen {
				t.Errorf("got %+v, want traces of proposals only", tr)
			}
			leaderTraceCount++
			checkInOrder(t, "leader", leader.Replica, tr.Proposed, tr.Batched, tr.Appended, tr.Writing, tr.Durable)
			checkInOrder(t, "leader", leader.Replica, tr.Appended, tr.Committed, tr.Applied, tr.Answered)
			if tr.Batch != 1 || tr.Written < 1 || tr.Durable-tr.Writing < syncDelay {
				t.Errorf("got trace %+v, want a batch of one entry and a write that takes at least %v", tr, syncDelay)
			}
			if len(tr.Peers) != 2 {
				t.Fatalf("%v was sent to %d peers, want 2", tr.ID, len(tr.Peers))
			}
			for _, peerTrace := range tr.Peers {
				follower := c.nodes[peerTrace.ID]
				followerTrace, ok := traceOf(follower.Replica, tr.ID)
				if !ok {
					t.Fatalf("node %d has no trace of %v", peerTrace.ID, tr.ID)
				}
				checkInOrder(t, "follower", follower.Replica, followerTrace.Received, followerTrace.Writing, followerTrace.Durable)
				if toTestClock(leader.Replica, peerTrace.Sent).After(toTestClock(follower.Replica, followerTrace.Received)) ||
					toTestClock(follower.Replica, followerTrace.Durable).After(toTestClock(leader.Replica, peerTrace.Acked)) {
					t.Errorf("entry %v: the leader's times %+v do not enclose the times on node %d: %+v", tr.ID, peerTrace, peerTrace.ID, followerTrace)
				}
				if peerTrace.Inflight < 1 || followerTrace.Proposed != replica.NotSeen || followerTrace.Durable-followerTrace.Writing < syncDelay {
					t.Errorf(
						"entry %v: got trace %+v on node %d, want a sync and no Proposed time; got peer trace %+v, want Inflight > 0",
						tr.ID, followerTrace, peerTrace.ID, peerTrace)
				}
			}
		}
		for id, n := range c.nodes {
			if nodeTraces := n.Traces(); leaderTraceCount != proposals || len(nodeTraces) != leaderTraceCount {
				t.Errorf("got %d traces on the leader and %d on node %d, want %d on each", leaderTraceCount, len(nodeTraces), id, proposals)
			}
		}
	})
}

// checkInOrder checks that every step was recorded, and that the times do not decrease.
func checkInOrder(t *testing.T, role string, r *replica.Replica, steps ...time.Duration) {
	t.Helper()
	for i, timestamp := range steps {
		if timestamp == replica.NotSeen || i > 0 && timestamp < steps[i-1] {
			t.Errorf("%s %d: step %d of %v is out of order or missing", role, r.Status().ID, i, steps)
		}
	}
}

func traceOf(r *replica.Replica, id raft.EntryID) (replica.Trace, bool) {
	for _, tr := range r.Traces() {
		if tr.ID == id {
			return tr, true
		}
	}
	return replica.Trace{}, false
}

// The leader commits without a follower that is cut off, and the trace shows no acknowledgment from that follower.
func TestTraceShowsNoAckFromIsolatedFollower(t *testing.T) {
	withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, raft.Config{}, func(c *cluster) {
		leaderID, leader := c.leader()
		isolatedID := leaderID%3 + 1
		c.setLinksUp(isolatedID, false)
		c.mustPropose(leader, "x")
		synctest.Wait()
		traces := leader.Traces()
		lastTrace := traces[len(traces)-1]
		for _, peerTrace := range lastTrace.Peers {
			if (peerTrace.Acked == replica.NotSeen) != (peerTrace.ID == isolatedID) {
				t.Errorf("got peer trace %+v, want an acknowledgement from every follower except node %d", peerTrace, isolatedID)
			}
		}
		if lastTrace.Answered == replica.NotSeen {
			t.Errorf("got trace %+v, want the time of the reply (Answered) to be set", lastTrace)
		}
	})
}

func TestTraceOffRecordsNothing(t *testing.T) {
	options := replica.Options{TraceOneIn: replica.TraceOff}
	withClusterOptions(t, 3, logmem.Options{}, options, func(c *cluster) {
		_, leader := c.leader()
		c.mustPropose(leader, "x")
		for id, n := range c.nodes {
			if traces := n.Traces(); len(traces) > 0 {
				t.Errorf("node %d: got the traces %+v, want none", id, traces)
			}
		}
	})
}
