package election

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// Hour is the result of one crash-free simulation period of Options.HourLength, by default one hour.
type Hour struct {
	Elections int // elections that produced a leader
	// Spurious counts spurious elections: those that began while the leader was running. All other elections replaced a
	// leader that was paused or had stepped down.
	Spurious int
	Stands   int           // campaigns
	PreVotes int           // pre-vote rounds
	Without  time.Duration // time without a running leader
}

// watcher collects the counts of an Hour.
type watcher struct {
	*cluster
	out      Hour
	leader   int // winner of the last election
	open     bool
	spurious bool
	top      raft.Term
	since    time.Duration // start of the current leaderless period; the sentinel "never" if there is none
	roles    [servers]raft.Role
}

// runHour simulates a cluster for one hour with pauses and message loss, but no crashes.
func runHour(ctx context.Context, a Arm, o Options, seed uint64) (Hour, error) {
	c, err := newCluster(a, o.SteadyTick, seed)
	if err != nil {
		return Hour{}, err
	}
	if err := c.prologue(); err != nil {
		return Hour{}, fmt.Errorf("%s: %w", a.Name, err)
	}

	w := &watcher{cluster: c, top: c.nodes[0].Seen.Term, since: never}
	c.watch = w.onChange
	c.disturbance = &o.Disturbance
	c.start()
	for i := range c.nodes {
		c.pauseLater(i)
	}

	for c.err == nil && c.next() <= o.HourLength {
		c.advance()
		c.err = cmp.Or(c.err, ctx.Err())
	}
	if c.err != nil {
		return Hour{}, fmt.Errorf("%s: %w", a.Name, c.err)
	}
	if w.since != never {
		w.out.Without += o.HourLength - w.since
	}

	return w.out, nil
}

// onChange records a state change at server i.
func (w *watcher) onChange(i int) {
	n := &w.nodes[i]
	before := w.roles[i]
	w.roles[i] = n.Seen.Role
	if n.Seen.Role == raft.PreCandidate && before != raft.PreCandidate {
		w.out.PreVotes++
	}
	if n.Seen.Role == raft.Candidate && n.campaign != n.Seen.Term {
		n.campaign = n.Seen.Term
		w.onCampaign(n.Seen.Term)
	}
	if n.Leads() && n.Seen.Term >= w.top && w.open {
		w.onElected(i, n.Seen.Term)
	}
	w.available()
}

// onCampaign records a campaign. The first campaign after a leader was elected starts a new election.
func (w *watcher) onCampaign(term raft.Term) {
	w.out.Stands++
	if term <= w.top {
		return
	}
	w.top = term
	if !w.open {
		old := &w.nodes[w.leader]
		w.open, w.spurious = true, old.Leads() && !old.paused
	}
}

func (w *watcher) onElected(i int, term raft.Term) {
	w.top = term
	w.leader = i
	w.open = false
	w.out.Elections++
	if w.spurious {
		w.out.Spurious++
	}
}

// available accumulates the time without a running leader.
func (w *watcher) available() {
	leads := false
	for i := range w.nodes {
		leads = leads || (w.nodes[i].Leads() && !w.nodes[i].paused)
	}
	switch {
	case leads && w.since != never:
		w.out.Without += w.now - w.since
		w.since = never
	case !leads && w.since == never:
		w.since = w.now
	}
}
