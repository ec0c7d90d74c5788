package collect

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/adminhttp"
)

// status holds the fields of the GET /status response that this package uses.
type status struct {
	Cluster  string         `json:"cluster"`
	Node     uint64         `json:"node"`
	NotReady string         `json:"not_ready"`
	Config   map[string]any `json:"config"`
	Raft     struct {
		Term        uint64            `json:"term"`
		Leader      uint64            `json:"leader"`
		CommitIndex uint64            `json:"commit_index"`
		Members     server.Membership `json:"members"`
	} `json:"raft"`
	UptimeNs time.Duration `json:"uptime_ns"`
}

// member is a node that responded.
type member struct {
	status
	address string
	asked   time.Duration // when the status was received
}

// find returns the member with the given ID, or the zero member.
func find(members []member, node uint64) (member, bool) {
	if i := slices.IndexFunc(members, func(m member) bool { return m.Node == node }); i >= 0 {
		return members[i], true
	}
	return member{}, false
}

// findMembers queries the given admin addresses and those of the earlier members, and then those of any other members
// that the responses list.
func findMembers(
	ctx context.Context, client *http.Client, clk clock.Clock, admins []string, earlier []member,
) (members []member, failures []error) {
	const addressesMax = 64
	var addresses []string
	guessed := map[string]string{} // the peer address from which an admin address was derived
	add := func(address string) {
		if address != "" && len(addresses) < addressesMax && !slices.Contains(addresses, address) {
			addresses = append(addresses, address)
		}
	}

	for _, m := range earlier {
		add(m.address)
	}
	for _, address := range admins {
		add(address)
	}

	for asked := 0; asked < len(addresses); {
		round := make([]member, len(addresses)-asked)
		errs := make([]error, len(addresses)-asked)
		var asking sync.WaitGroup
		for i, address := range addresses[asked:] {
			asking.Go(func() { round[i], errs[i] = query(ctx, client, clk, address) })
		}

		asking.Wait()
		asked = len(addresses)
		for i, m := range round {
			if errs[i] == nil && len(members) > 0 && m.Cluster != members[0].Cluster {
				errs[i] = fmt.Errorf("it belongs to cluster %.40q, not %.40q", m.Cluster, members[0].Cluster)
			}
			// Cluster names need not be unique, so a node at a guessed address must also list the expected peer address.
			if peer := guessed[m.address]; errs[i] == nil && peer != "" &&
				!slices.ContainsFunc(m.Raft.Members.Members, func(o server.Member) bool { return o.Peer.Peer == peer }) {
				errs[i] = fmt.Errorf("its cluster has no member at %.80q", peer)
			}
			if errs[i] != nil {
				failures = append(failures, fmt.Errorf("query %s: %w", m.address, errs[i]))
			} else if _, known := find(members, m.Node); !known {
				members = append(members, m)
			}
		}

		for _, m := range members {
			for _, other := range m.Raft.Members.Members {
				address := adminOf(other.Peer, m.address)
				if _, known := find(members, uint64(other.ID)); !known && !slices.Contains(addresses, address) {
					add(address)
					if other.Admin == "" {
						guessed[address] = other.Peer.Peer
					}
				}
			}
		}
	}

	return members, failures
}

func query(ctx context.Context, client *http.Client, clk clock.Clock, address string) (member, error) {
	m := member{address: address}
	data, err := adminhttp.Get(ctx, client, address, "/status")
	m.asked = clk.Now()
	if err == nil && (json.Unmarshal(data, &m.status) != nil || m.Node == 0) {
		err = errors.New("the response is not the status of a raftmark node")
	}
	return m, err
}

// adminOf returns a member's admin address. If the membership lists none, it assumes that the member's host uses the
// same port as the known admin address.
func adminOf(p server.Peer, known string) string {
	host, _, err := net.SplitHostPort(p.Peer)
	if p.Admin != "" || err != nil {
		return p.Admin
	}
	_, port, _ := net.SplitHostPort(known)
	return net.JoinHostPort(host, port)
}

// checkHealth records the state of the members. It reports a problem only if a second query confirms it, so that an
// election or a restart in progress does not count.
func (s *Seen) checkHealth(ctx context.Context, before []member, ask func() []member) error {
	const confirmAfter = time.Second
	began := time.Now()
	r := &s.Recording
	s.assess(before, ask())
	first := r.Members
	if !r.NoLeader && !slices.ContainsFunc(first, func(m diagnosis.Member) bool { return m.Down }) {
		return ctx.Err()
	}
	if err := await.Pause(ctx, max(0, confirmAfter-time.Since(began))); err != nil {
		return err
	}

	noLeader := r.NoLeader
	s.assess(before, ask())
	r.NoLeader = r.NoLeader && noLeader
	for i, m := range r.Members {
		r.Members[i].Down = m.Down &&
			slices.ContainsFunc(first, func(f diagnosis.Member) bool { return f.ID == m.ID && f.Down })
	}
	return ctx.Err()
}

// assess derives the cluster's health from the members that responded before the observation, and those that do now.
func (s *Seen) assess(before, now []member) {
	view := before[0] // the best-informed node: the leader, or else a node that knows one
	view.Raft.Leader = 0
	for _, m := range now {
		leads := m.Raft.Leader == m.Node
		if view.Raft.Leader == 0 || (m.Raft.Leader != 0 && m.Raft.Term > view.Raft.Term) ||
			(leads && m.Raft.Term == view.Raft.Term) {
			view = m
		}
	}

	was, _ := find(before, view.Node)
	r := &s.Recording
	leads := view.Raft.Leader == view.Node
	r.Members = nil
	r.NoLeader = view.Raft.Leader == 0
	s.MissingLeader = 0
	if _, responds := find(now, view.Raft.Leader); !responds && !r.NoLeader {
		// A leader that never responded may only be unreachable from here. Its followers would have replaced a dead one.
		_, r.NoLeader = find(before, view.Raft.Leader)
		s.MissingLeader = view.Raft.Leader
	}

	for _, listed := range view.Raft.Members.Members {
		own, responds := find(now, uint64(listed.ID))
		m := diagnosis.Member{ID: uint64(listed.ID), Learner: listed.Role == server.RoleLearner, Problem: own.NotReady}
		m.Restarted = responds && own.UptimeNs < own.asked-before[0].asked

		// Active lags by up to two election timeouts. Under load, a match index that stays behind shows a failure sooner.
		silent := leads && (!listed.Active || (was.Raft.Leader == was.Node && listed.SnapshotBytes == 0 &&
			view.Raft.CommitIndex > was.Raft.CommitIndex && slices.ContainsFunc(was.Raft.Members.Members,
			func(then server.Member) bool {
				return then.ID == listed.ID && then.Match == listed.Match && listed.Lag > 0
			})))

		switch {
		case !responds && (silent || (r.NoLeader && listed.Admin != "")):
			m.Down = true
			m.Problem = "it does not respond"
		case silent:
			m.Down = true
			m.Problem = "it runs, but acknowledges nothing to the leader"
			if own.NotReady != "" {
				m.Problem += " (" + own.NotReady + ")"
			}
		}

		r.Members = append(r.Members, m)
	}
}
