package replica_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// toTestClock converts a trace timestamp, which is relative to the start of replica r, to an absolute time.
func toTestClock(r *replica.Replica, timestamp time.Duration) time.Time {
	return r.Started().Add(timestamp)
}

// Each server records a trace with the time of each step in committing a proposal. Taken together, the steps on all
// servers must be in causal order.
func TestTracesOfAllServersAreInTimeOrder(t *testing.T) {
	const proposals, syncDelay = 20, time.Millisecond
	withCluster(t, 3, logmem.Options{SyncDelay: syncDelay}, raft.Config{}, func(c *cluster) {
		_, leader := c.leader()
		for range proposals {
			c.mustPropose(leader, "x")
		}

		synctest.Wait()
		leaderTraceCount := 0
		for _, tr := range tracesOf(leader.Replica) {
			if tr.Proposed == replica.NotSeen {
				t.Errorf("got trace %+v without a Proposed time, want only traces of proposals", tr)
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
					t.Errorf("entry %v: got leader times %+v and node %d times %+v, want Sent <= Received and Durable <= Acked",
						tr.ID, peerTrace, peerTrace.ID, followerTrace)
				}
				if peerTrace.Inflight < 1 || followerTrace.Proposed != replica.NotSeen ||
					followerTrace.Durable-followerTrace.Writing < syncDelay {
					t.Errorf(
						"entry %v: got trace %+v on node %d, want an fsync and no Proposed time; got peer trace %+v, want Inflight > 0",
						tr.ID, followerTrace, peerTrace.ID, peerTrace)
				}
			}
		}

		for id, n := range c.nodes {
			if nodeTraces := tracesOf(n.Replica); leaderTraceCount != proposals || len(nodeTraces) != leaderTraceCount {
				t.Errorf("got %d traces on the leader and %d on node %d, want %d on each", leaderTraceCount, len(nodeTraces), id,
					proposals)
			}
		}
	})
}

// checkInOrder checks that every step was recorded, and that the times do not decrease.
func checkInOrder(t *testing.T, role string, r *replica.Replica, steps ...time.Duration) {
	t.Helper()
	for i, timestamp := range steps {
		if timestamp == replica.NotSeen || (i > 0 && timestamp < steps[i-1]) {
			t.Errorf("%s %d: step %d is missing or out of order; step times: %v", role, r.Status().ID, i, steps)
		}
	}
}

func traceOf(r *replica.Replica, id raft.EntryID) (replica.Trace, bool) {
	for _, tr := range tracesOf(r) {
		if tr.ID == id {
			return tr, true
		}
	}
	return replica.Trace{}, false
}

// The leader commits while one follower is isolated. The trace must show no acknowledgment from that follower.
func TestTraceShowsNoAckFromIsolatedFollower(t *testing.T) {
	withCluster(t, 3, logmem.Options{SyncDelay: time.Millisecond}, raft.Config{}, func(c *cluster) {
		leaderID, leader := c.leader()
		isolatedID := leaderID%3 + 1
		c.setLinksUp(isolatedID, false)
		c.mustPropose(leader, "x")
		synctest.Wait()
		traces := tracesOf(leader.Replica)
		lastTrace := traces[len(traces)-1]
		for _, peerTrace := range lastTrace.Peers {
			if (peerTrace.Acked == replica.NotSeen) != (peerTrace.ID == isolatedID) {
				t.Errorf("got peer trace %+v, want an acknowledgment from every follower except node %d", peerTrace, isolatedID)
			}
		}
		if lastTrace.Answered == replica.NotSeen {
			t.Errorf("got trace %+v, want the reply time (Trace.Answered) to be set", lastTrace)
		}
	})
}

func TestTraceOffRecordsNothing(t *testing.T) {
	options := replica.Options{TraceOneIn: replica.TraceOff}
	withClusterOptions(t, 3, logmem.Options{}, options, func(c *cluster) {
		_, leader := c.leader()
		c.mustPropose(leader, "x")
		for id, n := range c.nodes {
			if traces := tracesOf(n.Replica); len(traces) > 0 {
				t.Errorf("node %d: got the traces %+v, want none", id, traces)
			}
		}
	})
}

func tracesOf(r *replica.Replica) []replica.Trace {
	traces, _ := r.Traces()
	return traces
}
