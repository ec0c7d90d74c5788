package control

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

// fakeAdmin is a fake admin server. It replies to POST requests from a list, and repeats the last reply.
type fakeAdmin struct {
	*httptest.Server
	members server.MembersAnswer
	replies []any // replies to POST: a server.AdminError is sent as an error, and 0 aborts the connection
	posts   []string
	onGet   func() // called before each reply to a GET
}

func newFakeAdmin(t *testing.T, members server.MembersAnswer, replies ...any) *fakeAdmin {
	t.Helper()
	p := &fakeAdmin{members: members, replies: replies}
	p.Server = httptest.NewServer(http.HandlerFunc(p.serve))
	t.Cleanup(p.Close)
	return p
}

func (p *fakeAdmin) address() string { return strings.TrimPrefix(p.URL, "http://") }

func (p *fakeAdmin) serve(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodGet {
		if p.onGet != nil {
			p.onGet()
		}
		_ = json.NewEncoder(w).Encode(p.members)
		return
	}
	p.posts = append(p.posts, r.URL.Path)
	reply := p.replies[0]
	if len(p.replies) > 1 {
		p.replies = p.replies[1:]
	}
	switch a := reply.(type) {
	case server.AdminError:
		w.WriteHeader(http.StatusConflict)
		_ = json.NewEncoder(w).Encode(a)
	case int:
		panic(http.ErrAbortHandler)
	default:
		_ = json.NewEncoder(w).Encode(reply)
	}
}

// membersReply returns the membership that a node reports.
func membersReply(node, leader raft.NodeID, term raft.Term, members ...server.Member) server.MembersAnswer {
	return server.MembersAnswer{Node: node, Leader: leader, Term: term, Membership: server.Membership{Members: members}}
}

func TestFindsTheLeaderThroughAnyNode(t *testing.T) {
	leader := newFakeAdmin(t, membersReply(2, 2, 3), membersReply(2, 2, 3))
	follower := newFakeAdmin(t, membersReply(1, 2, 3, server.Member{ID: 2, Peer: server.Peer{Admin: leader.address()}}))
	got, err := New(follower.address()).Change(t.Context(), server.MemberChange{Op: "remove", ID: 1})
	if err != nil || got.Node != 2 || len(leader.posts) != 1 || len(follower.posts) != 0 {
		t.Errorf("got %+v, %v, with POSTs %v to the leader and %v to the follower; want a single POST, to the leader", got,
			err, leader.posts, follower.posts)
	}
}

func TestChangeRetriesTransientErrors(t *testing.T) {
	p := newFakeAdmin(t, membersReply(1, 1, 1), server.AdminError{Code: server.CodeTermNotCommitted, Err: "soon"},
		server.AdminError{Code: server.CodeNotLeader, Err: "not me"}, membersReply(1, 1, 1))
	if _, err := New(p.address()).Change(t.Context(), server.MemberChange{}); err != nil || len(p.posts) != 3 {
		t.Errorf("got error %v after the POSTs %v, want success on the third attempt", err, p.posts)
	}
}

func TestAddResumesAfterInterruption(t *testing.T) {
	notCaughtUp := server.AdminError{Code: server.CodeNotCaughtUp, Err: "far behind"}
	p := newFakeAdmin(t, membersReply(1, 1, 1, server.Member{ID: 4, Role: server.RoleLearner}), notCaughtUp, notCaughtUp,
		membersReply(1, 1, 1))
	reports := 0
	err := New(p.address()).Add(t.Context(), server.MemberChange{ID: 4}, func(server.MembersAnswer) { reports++ })
	if err != nil || reports != 2 || !slices.Equal(p.posts, []string{"/members", "/members", "/members"}) {
		t.Errorf("got error %v after the POSTs %v and %d progress calls, want 3 promotion requests and 2 progress calls",
			err, p.posts, reports)
	}
}

func TestAddingLearnerAgainCannotChangeItsAddress(t *testing.T) {
	addresses := server.Peer{Peer: "127.0.0.1:7104", Client: "127.0.0.1:7004"}
	p := newFakeAdmin(t, membersReply(1, 1, 1, server.Member{ID: 4, Role: server.RoleLearner, Peer: addresses}),
		membersReply(1, 1, 1))
	c := New(p.address())
	if err := c.AddLearner(t.Context(), server.MemberChange{ID: 4, Peer: addresses}); err != nil || len(p.posts) != 0 {
		t.Errorf("existing learner, same addresses: got error %v after the POSTs %v, want success without a POST", err,
			p.posts)
	}
	other := server.MemberChange{ID: 4, Peer: server.Peer{Peer: "127.0.0.1:7105"}}
	for _, add := range []func() error{
		func() error { return c.AddLearner(t.Context(), other) },
		func() error { return c.Add(t.Context(), other, nil) },
	} {
		err := add()
		if !errors.Is(err, ErrOtherAddress) || !strings.Contains(err.Error(), "peer=127.0.0.1:7104") || len(p.posts) != 0 {
			t.Errorf("existing learner, different address: got error %v after the POSTs %v, want %v without a POST", err,
				p.posts, ErrOtherAddress)
		}
	}
	if err := c.AddLearner(t.Context(), server.MemberChange{ID: 5, Peer: addresses}); err != nil || len(p.posts) != 1 {
		t.Errorf("new learner: got error %v after the POSTs %v, want success after one POST", err, p.posts)
	}
}

// A member that has no cluster ID yet must not be mistaken for a node of another cluster, whose data directory would
// have to be removed.
func TestMemberWithoutClusterIDIsNotTreatedAsOtherCluster(t *testing.T) {
	voter := newFakeAdmin(t, server.MembersAnswer{Node: 2, Leader: 1, Membership: server.Membership{Configuration: "1 2"}})
	voterAddress := server.Peer{Admin: voter.address()}
	p := newFakeAdmin(t, membersReply(1, 1, 1, server.Member{ID: 2, Role: server.RoleVoter, Peer: voterAddress}),
		server.AdminError{Code: "member", Err: "it is a member"})
	err := New(p.address()).AddLearner(t.Context(), server.MemberChange{ID: 2, Peer: voterAddress})
	var refused server.AdminError
	if !errors.As(err, &refused) || refused.Code != "member" {
		t.Errorf("got %v, want the leader's refusal", err)
	}
}

func TestChangeClassifiesFailures(t *testing.T) {
	broken := newFakeAdmin(t, membersReply(1, 1, 1), 0)
	if _, err := New(broken.address()).Change(t.Context()); !errors.Is(err, ErrUnknown) {
		t.Errorf("a broken connection: got %v, want %v", err, ErrUnknown)
	}
	unknownOutcome := newFakeAdmin(t, membersReply(1, 1, 1), server.AdminError{Code: server.CodeUnknown, Err: "timed out"})
	if _, err := New(unknownOutcome.address()).Change(t.Context()); !errors.Is(err, ErrUnknown) {
		t.Errorf("unknown outcome: got %v, want %v", err, ErrUnknown)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	closedPort := l.Addr().String()
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := New(closedPort).Change(t.Context()); !errors.Is(err, ErrNoAnswer) || errors.Is(err, ErrUnknown) {
		t.Errorf("closed port: got %v, want %v", err, ErrNoAnswer)
	}
	leaderless := newFakeAdmin(t, membersReply(1, raft.None, 7))
	ctx, cancel := context.WithCancel(t.Context())
	polls := 0
	leaderless.onGet = func() {
		if polls++; polls == 2 {
			cancel() // cancel during the second poll, so that Change returns the error of the first poll
		}
	}
	if _, err := New(leaderless.address()).Change(ctx); !errors.Is(err, ErrNoLeader) {
		t.Errorf("no leader: got %v, want %v", err, ErrNoLeader)
	}
}
