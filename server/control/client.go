package control

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/adminhttp"
)

const (
	// lookTimeout bounds one attempt to find the leader, because a paused node never responds.
	lookTimeout = 2 * time.Second
	// retryPause is the delay between attempts.
	retryPause = 50 * time.Millisecond
)

// Sentinel errors, for use with errors.Is.
var (
	// ErrUnknown means that a request was sent but not answered. It may have taken effect, or may do so later.
	ErrUnknown = errors.New("outcome unknown")
	// ErrNoAnswer means that no node responded.
	ErrNoAnswer = errors.New("no node answers")
	// ErrNoLeader means that none of the responding nodes is the leader.
	ErrNoLeader = errors.New("no leader")
	// ErrRefused means that the leader, or every node that was reached, refuses the token or the host name, or that its
	// TLS does not match the client's. Such a request is not retried.
	ErrRefused = errors.New("access refused")
	// errOtherCluster means that a node does not belong to the target cluster.
	errOtherCluster = errors.New("another cluster")
	// ErrOtherAddress means that the node is already a member, with different addresses.
	ErrOtherAddress = errors.New("address mismatch")
)

// Client administers the cluster that its initial admin addresses belong to. If a node of another cluster has taken
// over a member's address, the client sends it no changes. Its methods are safe for concurrent use.
type Client struct {
	http  *http.Client
	given []string

	dial        func(ctx context.Context, network, address string) (net.Conn, error)
	credentials access.Credentials

	mu     sync.Mutex
	admins []string // the given addresses, plus those learned from responses
	// meant identifies the target cluster, as reported by the nodes at the given addresses. A field is zero until known.
	meant struct {
		name string
		id   server.ClusterID
	}
}

// New returns a client for the given admin addresses. It needs at least one.
func New(admins ...string) *Client {
	c := &Client{given: slices.Clone(admins), admins: slices.Clone(admins)}
	c.resetHTTP()
	return c
}

// Through makes c open its connections with dial, for example to reach another network namespace. Call it before any
// other method. It returns c.
func (c *Client) Through(dial func(ctx context.Context, network, address string) (net.Conn, error)) *Client {
	c.dial = dial
	c.resetHTTP()
	return c
}

// Secure makes c use TLS unless config is nil, and send a bearer token unless it is empty. Without TLS, c sends the
// token only to loopback addresses; see [Client.AllowPlaintext]. Call it before any request. It returns c.
func (c *Client) Secure(config *tls.Config, token string) *Client {
	c.credentials.TLS = config
	c.credentials.Secret = token
	c.resetHTTP()
	return c
}

// AllowPlaintext sets whether c may send its token to any address without TLS. Call it before any request. It returns
// c.
func (c *Client) AllowPlaintext(allow bool) *Client {
	c.credentials.AllowPlaintext = allow
	c.resetHTTP()
	return c
}

func (c *Client) resetHTTP() {
	base := &http.Transport{DialContext: c.dial, MaxIdleConnsPerHost: 1, IdleConnTimeout: time.Second}
	c.http = &http.Client{Transport: adminhttp.NewTransport(base, c.credentials)}
}

// Members queries all known nodes and returns the leader's view of the membership. Without a leader, it returns the
// view of the node with the highest term and an error that wraps [ErrNoLeader]. If no node responds, the error wraps
// [ErrNoAnswer].
func (c *Client) Members(ctx context.Context) (server.MembersAnswer, error) {
	now, err := c.look(ctx)
	return now.MembersAnswer, err
}

// AwaitMembers retries [Client.Members] until there is a leader or ctx is done. It does not retry after [ErrNoAnswer]
// or [ErrRefused].
func (c *Client) AwaitMembers(ctx context.Context) (server.MembersAnswer, error) {
	now, err := c.leaderWithin(ctx)
	return now.MembersAnswer, err
}

// seen is a response and the admin address that it came from.
type seen struct {
	server.MembersAnswer
	from string
	// starting is set if no node responded, but one may still be starting; see adminhttp.Starting.
	starting bool
}

func (c *Client) look(ctx context.Context) (seen, error) {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()

	var best seen
	var all []seen
	failed := failedRequests{}
	asked := map[string]bool{}
	for {
		todo := c.notIn(asked)
		if len(todo) == 0 {
			break
		}

		answers := make([]seen, len(todo))
		failures := make([]error, len(todo))
		var wg sync.WaitGroup
		for i, address := range todo {
			asked[address] = true
			answers[i].from = address
			wg.Go(func() {
				failures[i] = adminhttp.Call(ctx, c.http, http.MethodGet, address, "/members", nil, &answers[i].MembersAnswer)
			})
		}

		wg.Wait()
		for i := range answers {
			if failures[i] == nil {
				failures[i] = c.belongs(&answers[i])
			}
			if failures[i] != nil {
				if errors.Is(failures[i], errOtherCluster) && slices.Contains(c.given, todo[i]) {
					return seen{}, fmt.Errorf("%s: %w", todo[i], failures[i])
				}
				failed[todo[i]] = failures[i]
				continue
			}
			c.learn(answers[i].Membership)
			all = append(all, answers[i])
		}

		best = c.best(all)
		if leads(&best.MembersAnswer) {
			return best, nil
		}
	}

	for _, err := range failed {
		best.starting = best.starting || (best.Node == raft.None && adminhttp.Starting(ctx, err))
	}
	return best, failed.explain(&best)
}

// belongs returns an error that wraps errOtherCluster if a response is not from the target cluster. The target is the
// first cluster that a node at one of the initial addresses reports.
func (c *Client) belongs(a *seen) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if slices.Contains(c.given, a.from) {
		c.meant.name, c.meant.id = cmp.Or(c.meant.name, a.Cluster), cmp.Or(c.meant.id, a.ClusterID)
	}
	differ := c.meant.id != 0 && a.ClusterID != 0 && c.meant.id != a.ClusterID
	if differ || (c.meant.name != "" && c.meant.name != a.Cluster) {
		return fmt.Errorf("%w: node %d belongs to %q with ID %v, want %q with ID %v",
			errOtherCluster, a.Node, a.Cluster, a.ClusterID, c.meant.name, c.meant.id)
	}
	return nil
}

// best returns the leader's response or, if there is no leader, the response with the highest term. If there is no
// cluster ID to compare, a node counts as the leader only if a node at one of the initial addresses follows it.
func (c *Client) best(all []seen) seen {
	c.mu.Lock()
	told := c.meant.id != 0
	c.mu.Unlock()
	var best seen
	for _, a := range all {
		if leads(&a.MembersAnswer) && (a.ClusterID == 0 || !told) && !c.followed(&a, all) {
			continue
		}
		if better(&a.MembersAnswer, &best.MembersAnswer) {
			best = a
		}
	}
	return best
}

func (c *Client) followed(leader *seen, all []seen) bool {
	return slices.ContainsFunc(all, func(a seen) bool {
		return slices.Contains(c.given, a.from) && a.Leader == leader.Node && a.Term == leader.Term
	})
}

func leads(a *server.MembersAnswer) bool { return a.Node != raft.None && a.Leader == a.Node }

func better(a, than *server.MembersAnswer) bool {
	if leads(a) != leads(than) {
		return leads(a)
	}
	return than.Node == raft.None || a.Term > than.Term
}

// notIn returns the known admin addresses that are not in asked.
func (c *Client) notIn(asked map[string]bool) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.admins), func(a string) bool { return asked[a] })
}

// learn records the members' admin addresses.
func (c *Client) learn(m server.Membership) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range m.Members {
		if a := m.Members[i].Admin; a != "" && !slices.Contains(c.admins, a) && len(c.admins) < 4*raft.MembersMax {
			c.admins = append(c.admins, a)
		}
	}
}

// Change applies the changes atomically and returns the resulting membership.
func (c *Client) Change(ctx context.Context, changes ...server.MemberChange) (server.MembersAnswer, error) {
	var answer server.MembersAnswer
	err := c.atLeader(ctx, "/members", func(id server.ClusterID) any {
		return server.MembersRequest{Changes: changes, ClusterID: id}
	}, &answer)
	return answer, err
}

// Transfer transfers leadership to a node and returns the new leader. raft.None selects the caught-up voter with the
// highest priority.
func (c *Client) Transfer(ctx context.Context, to raft.NodeID) (raft.NodeID, error) {
	if to == raft.None {
		var answer server.MembersAnswer
		err := c.atLeader(ctx, "/transfer", transferTo(to), &answer)
		return answer.Leader, err
	}
	if now, err := c.Members(ctx); err == nil && now.Leader == to {
		return to, nil
	}
	err := c.atLeader(ctx, "/transfer", transferTo(to), &server.MembersAnswer{})
	return to, err
}

func transferTo(to raft.NodeID) func(server.ClusterID) any {
	return func(id server.ClusterID) any { return server.TransferRequest{To: to, ClusterID: id} }
}

// Compact compacts the log of the node at the given admin address.
func (c *Client) Compact(ctx context.Context, admin string) (server.SnapshotAnswer, error) {
	return ask[server.SnapshotAnswer](ctx, c, admin, http.MethodPost, "/snapshot", struct{}{})
}

// Add adds a node as a learner, waits until it has caught up, and promotes it. If progress is not nil, Add calls it
// while it waits.
func (c *Client) Add(ctx context.Context, add server.MemberChange, progress func(server.MembersAnswer)) error {
	if err := c.AddLearner(ctx, add); err != nil {
		return err
	}
	return c.Promote(ctx, progress, server.MemberChange{Op: "promote", ID: add.ID})
}

// AddLearner adds a node as a learner. If the node is already a learner, its addresses must match, and a priority
// above 0 replaces its own.
func (c *Client) AddLearner(ctx context.Context, add server.MemberChange) error {
	now, err := c.leaderWithin(ctx)
	if err != nil {
		return err
	}

	m, isMember := member(now.Membership, add.ID)
	if isMember && m.Role == server.RoleLearner {
		wanted := add.Peer // the node may have announced addresses that the caller omits
		wanted.Client, wanted.Admin = cmp.Or(add.Client, m.Client), cmp.Or(add.Admin, m.Admin)
		if has, want := m.Encode(), wanted.Encode(); has != want {
			return fmt.Errorf("%w: node %d was added with %s, not %s; remove it, and add it under an ID that was never used",
				ErrOtherAddress, add.ID, has, want)
		}
		if add.Priority != 0 && add.Priority != m.Priority {
			_, err = c.Change(ctx, server.MemberChange{Op: "priority", ID: add.ID, Priority: add.Priority})
		}
		return err
	}

	if !isMember { // checkForeignNode's advice does not apply to a member
		if err := c.checkForeignNode(ctx, now, add); err != nil {
			return err
		}
	}

	add.Op = "add"
	_, err = c.Change(ctx, add)
	return err
}

// checkForeignNode returns an error that wraps errOtherCluster if the node to be added belongs to another cluster, for
// example because it once ran standalone. A node that is waiting to join passes, because its configuration is empty. An
// unreachable node also passes: if it belongs to another cluster, the members refuse its handshake.
func (c *Client) checkForeignNode(ctx context.Context, now seen, add server.MemberChange) error {
	if add.Admin == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	foreign, err := ask[server.MembersAnswer](ctx, c, add.Admin, http.MethodGet, "/members", nil)
	if err != nil || foreign.Configuration == "" || (foreign.ClusterID != 0 && foreign.ClusterID == now.ClusterID) {
		return nil
	}
	return fmt.Errorf("%w: node %d already belongs to a cluster with members %s, and its log up to index %d "+
		"may be the only copy: keep its data directory, and start it with --join and a new one",
		errOtherCluster, add.ID, foreign.Configuration, foreign.CommitIndex)
}

// Promote is like [Client.Change], for changes that include promotions: it retries until the learners have caught up.
func (c *Client) Promote(
	ctx context.Context, progress func(server.MembersAnswer), changes ...server.MemberChange,
) error {
	for {
		_, err := c.Change(ctx, changes...)
		var refused server.AdminError
		if !errors.As(err, &refused) || refused.Code != server.CodeNotCaughtUp {
			return err
		}
		if now, err := c.Members(ctx); err == nil && progress != nil {
			progress(now)
		}
		if pauseErr := pause(ctx); pauseErr != nil {
			return err
		}
	}
}

func member(m server.Membership, id raft.NodeID) (server.Member, bool) {
	i := slices.IndexFunc(m.Members, func(m server.Member) bool { return m.ID == id })
	if i < 0 {
		return server.Member{}, false
	}
	return m.Members[i], true
}

// leaderWithin is like AwaitMembers, but also returns the address of the responding node. If ctx interrupts an attempt,
// it returns the previous attempt's result, which is more informative.
func (c *Client) leaderWithin(ctx context.Context) (seen, error) {
	var last seen
	var lastErr error
	for {
		now, err := c.look(ctx)
		if lastErr != nil && err != nil && ctx.Err() != nil {
			return last, lastErr
		}
		final := errors.Is(err, ErrNoAnswer) || errors.Is(err, ErrRefused)
		if err == nil || (final && !now.starting) {
			return now, err
		}
		last = now
		lastErr = err
		if pause(ctx) != nil {
			return now, err
		}
	}
}

// atLeader sends a request to the leader, and retries after transient rejections and failures to connect.
func (c *Client) atLeader(ctx context.Context, path string, body func(server.ClusterID) any, into any) error {
	for {
		now, err := c.leaderWithin(ctx)
		if err != nil {
			return err
		}
		err = c.call(ctx, now.from, http.MethodPost, path, body(now.ClusterID), into)
		if (!isTransient(err) && !adminhttp.NotSent(err)) || pause(ctx) != nil {
			return err
		}
	}
}

// isTransient reports whether err is a rejection that is worth retrying.
func isTransient(err error) bool {
	var refused server.AdminError
	if !errors.As(err, &refused) {
		return false
	}
	switch refused.Code {
	case server.CodeNotLeader, server.CodeTermNotCommitted, server.CodeTransferring:
		return true
	default:
		return false
	}
}

func pause(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(retryPause):
		return nil
	}
}

// ask makes one request and returns the decoded response.
func ask[T any](ctx context.Context, c *Client, address, method, path string, body any) (answer T, err error) {
	err = c.call(ctx, address, method, path, body, &answer)
	return answer, err
}

// call makes one request. If there is no response, the error wraps ErrUnknown, unless the request is a GET or the
// connection could not be opened.
func (c *Client) call(ctx context.Context, address, method, path string, body, into any) error {
	err := adminhttp.Call(ctx, c.http, method, address, path, body, into)
	if errors.As(err, new(adminhttp.TransportError)) && method != http.MethodGet && !adminhttp.NotSent(err) {
		return fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	var status *adminhttp.StatusError
	var refused server.AdminError
	if !errors.As(err, &status) || json.Unmarshal(status.Body, &refused) != nil || refused.Err == "" {
		return err
	}
	if refused.Code == server.CodeUnknown {
		return fmt.Errorf("%w: %w", ErrUnknown, refused)
	}
	return refused
}
