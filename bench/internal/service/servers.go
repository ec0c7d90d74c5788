package service

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/scrape"
	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/redact"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// goneWithin bounds how long a server may still respond after its kill or stop command. A command that only sends a
// signal returns before the process exits.
const goneWithin = 10 * time.Second

// Servers controls the servers of a service. Its methods are safe for concurrent use.
type Servers struct {
	opts  Options
	clock clock.Clock
	asked []server
	login access.Credentials // unused with a system file

	described *Described // nil for Redis-protocol servers without a system file
	turns     system.Turns
	guard     *space.Guard // nil before Protect

	redactor redact.Redactor

	mu          sync.Mutex
	ended       []bool        // killed or stopped by the benchmark, and not yet restarted
	started     time.Duration // when the last start command returned; 0 if none ran
	tracker     system.Tracker
	leaderReply leaderReply // cached by askLeaderOf
	found       []system.Found
}

var _ interface {
	system.Service
	system.Killer
	system.Stopper
	system.Restarter
	system.Limited
	system.LeaderFinder
	eviction.Lister
	scrape.Exporter
} = (*Servers)(nil)

// Open connects to the servers. All servers must be reachable, and exactly one must be the leader.
// Slow servers may take up to within to report their roles. If d is not nil, it defines the protocol, and the returned
// Servers takes ownership of its clusters.
func Open(ctx context.Context, o Options, d *Described, within time.Duration) (_ *Servers, err error) {
	s := &Servers{
		opts:      o,
		clock:     clock.New(),
		ended:     make([]bool, len(o.Targets)),
		redactor:  o.Redactor(),
		tracker:   system.Tracker{KeepIncumbent: true},
		described: d,
	}

	err = o.Validate()
	if err == nil {
		s.opts, s.login, err = o.withoutSchemes()
	}
	if err == nil && d == nil {
		err = s.login.CheckAddresses("redis", append([]string{s.opts.Endpoint}, s.opts.Targets...)...)
	}
	if err == nil {
		err = s.checkEndpoint(ctx)
	}
	if err == nil {
		s.found, err = s.find(ctx, s.firstStates(ctx, within))
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// Found describes the state of the servers when they were opened.
func (s *Servers) Found() []system.Found { return s.found }

// Client implements [system.System].
func (s *Servers) Client(clk loadgen.Clock, size connpool.Size) (system.Client, error) {
	client, err := s.newClient(clk, s.guard.LimitPool(size))
	if err != nil {
		return nil, err
	}
	return s.guard.Protect(client), nil
}

func (s *Servers) newClient(clk loadgen.Clock, size connpool.Size) (system.Client, error) {
	if s.described != nil {
		return s.described.loaded().client(clk, size), nil
	}

	addrs := s.opts.Targets
	ids := map[string]uint64{}
	for i, addr := range addrs {
		ids[addr] = uint64(i + 1)
	}

	if s.opts.Endpoint != "" {
		addrs = []string{s.opts.Endpoint}
		ids = nil
	}

	o := s.respOptions()
	o.Addrs = addrs
	o.Admit = s.admit
	o.Writes = true
	o.Clock = clk
	o.Nodes = ids
	o.Conns = size.Min
	o.ConnsMax = size.Largest()
	o.InflightPerConnMax = size.DepthMax
	return resp.New(o)
}

// respOptions returns the options that every client of the servers needs to log in.
func (s *Servers) respOptions() resp.Options {
	login := s.login
	return resp.Options{User: s.opts.User, Password: login.Secret, TLS: login.TLS, AllowPlaintext: login.AllowPlaintext}
}

// find makes the initial check of the servers, and reports every problem that prevents a run.
func (s *Servers) find(ctx context.Context, states []state) ([]system.Found, error) {
	var missing []error
	var leaders []string
	for i, state := range states {
		if !state.answers {
			missing = append(missing, fmt.Errorf("%s is unreachable: %w", s.opts.label(uint64(i+1)), state.err))
		} else if wantsPassword(state.err) {
			missing = append(missing, fmt.Errorf("%s: %w: give the password in REDISCLI_AUTH or with --password-file",
				s.opts.label(uint64(i+1)), state.err))
		} else if state.role.Leads {
			leaders = append(leaders, s.opts.Targets[i])
		}
	}

	if len(missing) > 0 {
		return nil, errors.Join(missing...)
	}
	if s.opts.LeaderOf == "" && len(leaders) > 1 {
		return nil, fmt.Errorf("%s all report that they are the leader: the targets must have one leader (Redis "+
			"Cluster is not supported); if a server has just started, wait until it has joined",
			strings.Join(leaders, ", "))
	}

	_, leader, err := s.observe(ctx, states)
	if err != nil && !s.leaderUnknown() {
		return nil, err
	}

	all := make([]system.Found, len(states))
	for i, target := range s.opts.Targets {
		node := uint64(i + 1)
		all[i] = system.Found{Node: node, Address: target, Program: s.asked[i].Program(ctx), Leads: node == leader}
	}
	return all, nil
}

// wantsPassword reports whether err is an authentication error.
func wantsPassword(err error) bool {
	code := ""
	if said, ok := errors.AsType[resp.ReplyError](err); ok {
		code, _, _ = strings.Cut(string(said), " ")
	}
	return code == "NOAUTH" || code == "WRONGPASS"
}

// state is a server's response to ROLE.
type state struct {
	answers bool
	tells   bool // the server reported its role
	role    resp.Role
	err     error
}

// ask queries all servers concurrently.
func (s *Servers) ask(ctx context.Context) []state {
	if s.opts.onlyEndpoint() { // a role would be that of an arbitrary server
		return []state{{answers: true, tells: true, role: resp.Role{Follows: true}}}
	}

	states := make([]state, len(s.asked))
	var all sync.WaitGroup
	for i, server := range s.asked {
		all.Go(func() {
			role, err := server.Role(ctx)
			var said resp.ReplyError
			answers := err == nil || (s.described == nil && errors.As(err, &said))
			states[i] = state{answers: answers, tells: err == nil, role: role, err: err}
		})
	}

	all.Wait()
	return states
}

// observe returns the servers that are serving, and the leader or the reason why there is none. A server that does not
// report its role counts as a follower. The --leader-of command overrides the roles that the servers report.
func (s *Servers) observe(ctx context.Context, states []state) (seen []system.Seen, leader uint64, err error) {
	if s.opts.LeaderOf != "" {
		leader, err = s.askLeaderOf(ctx)
		if leader != 0 && !states[leader-1].answers {
			err = fmt.Errorf("%s is the leader but does not respond", s.opts.label(leader))
		}
	}

	roles := make([]*product.State, len(states))
	for i, one := range states {
		if one.answers {
			leads := uint64(i+1) == leader || (s.opts.LeaderOf == "" && one.role.Leads)
			roles[i] = &product.State{Leads: leads, Follows: one.role.Follows || !one.tells}
		}
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	seen = s.tracker.Observe(roles)
	leader, _ = system.LeaderOf(seen)
	if leader == 0 && err == nil {
		err = s.noLeaderError(states)
	}
	return seen, leader, err
}

// noLeaderError explains why no leader is known.
func (s *Servers) noLeaderError(states []state) error {
	for i, one := range states {
		if one.answers && !one.tells {
			return fmt.Errorf("no server reports that it is the leader, and %s does not support ROLE (%w): "+
				"give a command that prints the leader (--leader-of)", s.opts.label(uint64(i+1)), one.err)
		}
	}
	err := errors.New("no server reports that it is the leader: list all members; for a load balancer, use --endpoint")
	if s.described != nil {
		return product.Locate(s.described.Product, "leader", err)
	}
	return err
}

// Look returns the servers that are serving.
func (s *Servers) Look(ctx context.Context) []system.Seen {
	seen, _, _ := s.observe(ctx, s.ask(ctx))
	if s.leaderUnknown() {
		return s.turns.Mark(seen, len(s.asked))
	}
	return seen
}

// Leader returns the leader. If the system cannot identify its leader, successive calls return the servers round-robin.
func (s *Servers) Leader(ctx context.Context) (uint64, error) {
	if s.leaderUnknown() {
		return s.turns.Take(len(s.asked)), nil
	}
	_, leader, err := s.observe(ctx, s.ask(ctx))
	return leader, err
}

// Members returns all servers.
func (s *Servers) Members() []uint64 { return system.Numbered(len(s.asked)) }

// Running reports whether a server was never killed or stopped, or has been restarted since.
func (s *Servers) Running(node uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.ended[node-1]
}

func (s *Servers) setEnded(node uint64, ended bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended[node-1] = ended
}

// Kill terminates a server abruptly, and waits until it is down. It returns the times of the command and of the exit.
func (s *Servers) Kill(ctx context.Context, node uint64) (commanded, gone time.Duration, err error) {
	return s.end(ctx, s.opts.Kill, node)
}

// Stop shuts down a server gracefully.
func (s *Servers) Stop(ctx context.Context, node uint64) (commanded, gone time.Duration, err error) {
	return s.end(ctx, s.opts.Stop, node)
}

// end runs a kill or stop command. It polls the server concurrently, because the command may return long after the
// server is down, even after the failover.
func (s *Servers) end(ctx context.Context, command string, node uint64) (commanded, gone time.Duration, err error) {
	server := s.asked[node-1]
	if _, err := server.Role(ctx); err != nil && !server.Alive(ctx) { // establishes the connection
		return 0, 0, fmt.Errorf("%s was already unreachable before the fault: %w", s.opts.label(node), err)
	}

	s.setEnded(node, true)
	ctx = context.WithoutCancel(ctx) // never cancel, or Restart could skip a server that is about to exit
	commanded = s.clock.Now()
	watching, stop := context.WithCancel(ctx)
	defer stop()

	ended := make(chan time.Duration, 1)
	go func() {
		defer close(ended)
		for await.Pause(watching, time.Millisecond) == nil {
			// Record when the probe was sent, because an unreachable host is detected only after a timeout.
			if asked := s.clock.Now(); !server.Alive(ctx) {
				ended <- asked
				return
			}
		}
	}()

	if err = s.run(ctx, command, node); err != nil {
		stop()
	}
	defer time.AfterFunc(goneWithin, stop).Stop()

	gone, ok := <-ended
	if err == nil && !ok {
		err = fmt.Errorf("%s still responds after the kill or stop command", s.opts.label(node))
	}
	if err != nil {
		return 0, 0, err
	}
	return commanded, gone, nil
}

// Restart runs the start command for a server, unless it is already up again, and waits for the command to return.
func (s *Servers) Restart(ctx context.Context, node uint64) error {
	if _, err := s.asked[node-1].Role(ctx); err != nil {
		if err := s.run(ctx, s.opts.Start, node); err != nil {
			return err
		}
		s.mu.Lock()
		s.started = s.clock.Now()
		s.mu.Unlock()
		if err := s.afterStart(ctx, node); err != nil {
			return fmt.Errorf("%s: %w", s.opts.label(node), err)
		}
	}
	s.setEnded(node, false)
	return nil
}

// Release restarts all servers that were killed or stopped.
func (s *Servers) Release() error {
	ctx, cancel := context.WithTimeout(context.Background(), commandMax)
	defer cancel()
	return system.Each(s.Members(), func(node uint64) error {
		if s.Running(node) {
			return nil
		}
		return s.Restart(ctx, node)
	})
}

// upWithin is how long a server may take to respond after its start command. After that, it is reported as down.
const upWithin = 10 * time.Second

// Down lists the servers that do not respond, whatever the cause: a start command may have had no effect, or a kill
// command may have affected another server too. It waits for a server that has just been started.
func (s *Servers) Down(ctx context.Context) (down []string) {
	s.mu.Lock()
	started := s.started
	s.mu.Unlock()
	for {
		down = nil
		for i, state := range s.ask(ctx) {
			if !state.answers {
				down = append(down, s.opts.label(uint64(i+1)))
			}
		}
		if len(down) == 0 || started == 0 || s.clock.Now()-started > upWithin || await.Pause(ctx, await.Every) != nil {
			return down
		}
	}
}

func (s *Servers) run(ctx context.Context, command string, node uint64) error {
	command, env := Command(command, s.opts.Targets[node-1], node)
	_, err := runCommand(ctx, s.redactor, command, env)
	return err
}

// Close closes the connections.
func (s *Servers) Close() {
	s.guard.Close()
	for _, server := range s.asked {
		server.Close()
	}
	if s.described != nil {
		_ = s.described.close() // the servers may have closed the connections already
	}
}
