package service

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"
)

// leaderOfEvery is the minimum interval between runs of the --leader-of command, which competes with the clients for
// resources.
const leaderOfEvery = 200 * time.Millisecond

// leaderReply is a cached result of the --leader-of command.
type leaderReply struct {
	leader uint64
	err    error
	at     time.Duration
}

// askLeaderOf returns the leader according to the --leader-of command, or 0 if there is none.
func (s *Servers) askLeaderOf(ctx context.Context) (uint64, error) {
	s.mu.Lock()
	last := s.leaderReply
	s.mu.Unlock()

	if last.at != 0 && s.clock.Now()-last.at < leaderOfEvery {
		return last.leader, last.err
	}

	said, err := runCommand(ctx, s.redactor, s.opts.LeaderOf, nil)
	now := leaderReply{err: err}
	if err == nil {
		now.leader, now.err = s.opts.named(ctx, said)
	}
	now.at = s.clock.Now()
	s.mu.Lock()
	defer s.mu.Unlock()

	s.leaderReply = now
	return now.leader, now.err
}

// named returns the node that the output of the --leader-of command identifies. The output is host:port, "host port" as
// Redis Sentinel prints it, or a node number.
func (o Options) named(ctx context.Context, said string) (uint64, error) {
	fields := strings.Fields(said)
	address := said
	switch len(fields) {
	case 0:
		return 0, nil
	case 1:
		if n, err := strconv.Atoi(said); err == nil && n >= 1 && n <= len(o.Targets) {
			return uint64(n), nil
		}
	case 2:
		address = net.JoinHostPort(fields[0], fields[1])
	}

	if i := slices.Index(o.Targets, address); i >= 0 {
		return uint64(i + 1), nil
	}

	want := resolved(ctx, address)
	for i, target := range o.Targets {
		for _, one := range resolved(ctx, target) {
			if slices.Contains(want, one) {
				return uint64(i + 1), nil
			}
		}
	}

	return 0, fmt.Errorf("the --leader-of command printed %.80q: want one of %s, or a node number",
		o.Redactor().Command(said), strings.Join(o.Targets, ", "))
}

// resolved returns IP:port for each IP address of the address's host, or nil if the lookup fails.
func resolved(ctx context.Context, address string) (all []string) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil
	}
	ips, _ := net.DefaultResolver.LookupHost(ctx, host)
	for _, ip := range ips {
		all = append(all, net.JoinHostPort(ip, port))
	}
	return all
}
