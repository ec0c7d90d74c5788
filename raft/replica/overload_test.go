package replica_test

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// narrowDisk is a log with a fixed fsync latency and a limited bandwidth.
type narrowDisk struct {
	*logmem.Log
	fsync, perByte time.Duration
	hung           *atomic.Bool // optional
}

func (d narrowDisk) Append(hs *raft.HardState, spans []raft.Span) (func() error, error) {
	for d.hung != nil && d.hung.Load() {
		time.Sleep(10 * time.Millisecond)
	}

	time.Sleep(d.fsync)
	for _, s := range spans {
		time.Sleep(time.Duration(len(s.Encoded)) * d.perByte)
	}
	return d.Log.Append(hs, spans)
}

func TestBurstGetsDefiniteOutcomesInTime(t *testing.T) {
	const timeout = 1500 * time.Millisecond
	const burst = 128 // of 64 KiB
	for name, test := range map[string]struct {
		disk         narrowDisk
		waited       time.Duration
		okMin, okMax int
	}{
		"high latency":         {narrowDisk{fsync: 150 * time.Millisecond}, 0, burst, burst},
		"2 MB/s":               {narrowDisk{perByte: 500}, 0, 20, 45},
		"2 MB/s, after a wait": {narrowDisk{perByte: 500}, timeout / 2, 15, 22},
	} {
		withClusterOptions(t, 1, logmem.Options{}, replica.Options{ProposalTimeout: timeout}, func(c *cluster) {
			test.disk.Log = c.crash(1)
			c.options.Log = test.disk
			c.start(1, test.disk.Log)
			_, leader := c.leader()

			var pending sync.WaitGroup
			pending.Add(burst)
			data := make([]byte, 64<<10)
			proposals := make([]*replica.Proposal, burst)
			for i := range proposals {
				proposals[i] = &replica.Proposal{Data: data, Waited: test.waited, Done: func(*replica.Proposal) { pending.Done() }}
			}

			began := time.Now()
			leader.ProposeBatch(proposals)
			pending.Wait()
			took := test.waited + time.Since(began)

			ok := 0
			for _, p := range proposals {
				if p.Err == nil {
					ok++
				} else if !errors.Is(p.Err, replica.ErrBusy) {
					c.t.Errorf("%s: got %v, want ErrBusy", name, p.Err)
				}
			}

			if ok < test.okMin || ok > test.okMax || took >= timeout {
				c.t.Errorf("%s: got %d writes in %v, want %d to %d within %v", name, ok, took, test.okMin, test.okMax, timeout)
			}

			c.mustPropose(leader, "after")
			if applied := len(leader.stateMachine.list()); applied != ok+1 {
				c.t.Errorf("%s: %d commands were applied, want only the %d acknowledged ones", name, applied, ok+1)
			}
		})
	}
}

func TestSaturatedLeaderToleratesALongerStall(t *testing.T) {
	options := replica.Options{ProposalTimeout: 1500 * time.Millisecond}
	withClusterOptions(t, 3, logmem.Options{}, options, func(c *cluster) {
		var hung [4]atomic.Bool
		for _, id := range c.options.Core.Voters {
			log := c.crash(id)
			c.options.Log = narrowDisk{Log: log, perByte: 300, hung: &hung[id]}
			c.start(id, log)
		}

		id, leader := c.leader()

		data := make([]byte, 64<<10)
		for range 128 {
			leader.Propose(&replica.Proposal{Data: data, Done: func(*replica.Proposal) {}})
		}

		time.Sleep(time.Second)

		hung[id].Store(true)
		defer hung[id].Store(false)
		leader.Propose(&replica.Proposal{Done: func(*replica.Proposal) {}})
		for _, leads := range []bool{true, false} {
			time.Sleep(3 * time.Second)
			if got := leader.Status().Role == raft.Leader; got != leads {
				c.t.Errorf("after a stall of %v: got leader = %v, want %v", leader.Metrics().OldestWriteAge, got, leads)
			}
		}
	})
}

// narrowLink has one queue of 2 MB/s per peer, so heartbeats wait behind entries.
type narrowLink struct {
	replica.Transport
	mu     sync.Mutex
	freeAt [4]time.Time
}

func (l *narrowLink) Send(m raft.Message) bool {
	bytes := 1
	for _, e := range m.Span.Entries {
		bytes += len(e.Data)
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	delay := max(0, time.Until(l.freeAt[m.To])) + time.Duration(bytes)*time.Second/2e6
	l.freeAt[m.To] = time.Now().Add(delay)
	time.AfterFunc(delay, func() { l.Transport.Send(m) })
	return true
}

func TestBurstOnANarrowLinkKeepsTheLeader(t *testing.T) {
	options := replica.Options{ProposalTimeout: 1500 * time.Millisecond}
	withClusterOptions(t, 3, logmem.Options{}, options, func(c *cluster) {
		c.wrapTransport = func(link replica.Transport) replica.Transport { return &narrowLink{Transport: link} }
		for _, id := range c.options.Core.Voters {
			c.start(id, c.crash(id))
		}

		_, leader := c.leader()
		c.mustPropose(leader, "first")
		time.Sleep(time.Second)
		before := leader.Status()

		data := make([]byte, 16<<10)
		proposals := make([]*replica.Proposal, 320)
		for i := range proposals {
			proposals[i] = &replica.Proposal{Data: data, Done: func(*replica.Proposal) {}}
		}

		leader.ProposeBatch(proposals)
		time.Sleep(3 * time.Second)

		after := leader.Status()
		if after.Term != before.Term {
			c.t.Errorf("got term %d, want %d", after.Term, before.Term)
		}
		if got := after.CommitIndex - before.CommitIndex; got < 64 {
			c.t.Errorf("got %d commits, want the 64 of the initial window", got)
		}
	})
}
