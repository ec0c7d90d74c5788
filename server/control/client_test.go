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

// fakeAdmin is a fake admin server. Each POST request receives the next element of replies, and the last element is
// repeated.
type fakeAdmin struct {
	*httptest.Server
	members server.MembersAnswer
	replies []any // a server.AdminError is sent as an error reply, and the value 0 aborts the connection
	posts   []string
	onGet   func() // called before each reply to a GET
}

func newFakeAdmin(t *testing.T, members server.MembersAnswer, replies ...any) *fakeAdmin {
	t.Helper()
	admin := &fakeAdmin{members: members, replies: replies}
	admin.Server = httptest.NewServer(http.HandlerFunc(admin.serve))
	t.Cleanup(admin.Close)
	return admin
}

func (admin *fakeAdmin) address() string { return strings.TrimPrefix(admin.URL, "http://") }

func (admin *fakeAdmin) serve(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodGet {
		if admin.onGet != nil {
			admin.onGet()
		}
		_ = json.NewEncoder(w).Encode(admin.members)
		return
	}

	admin.posts = append(admin.posts, r.URL.Path)
	reply := admin.replies[0]
	if len(admin.replies) > 1 {
		admin.replies = admin.replies[1:]
	}

	switch adminErr := reply.(type) {
	case server.AdminError:
		w.WriteHeader(http.StatusConflict)
		_ = json.NewEncoder(w).Encode(adminErr)
	case int:
		panic(http.ErrAbortHandler)
	default:
		_ = json.NewEncoder(w).Encode(reply)
	}
}

// membersReply builds the reply that the given node sends to a membership request.
func membersReply(node, leader raft.NodeID, term raft.Term, members ...server.Member) server.MembersAnswer {
	return server.MembersAnswer{Node: node, Leader: leader, Term: term, Members: members}
}

func TestClientFindsLeaderThroughAnyNode(t *testing.T) {
	leader := newFakeAdmin(t, membersReply(2, 2, 3), membersReply(2, 2, 3))
	follower := newFakeAdmin(t, membersReply(1, 2, 3, server.Member{ID: 2, Admin: leader.address()}))
	got, err := New(follower.address()).Change(t.Context(), server.MemberChange{Op: "remove", ID: 1})
	if err != nil || got.Node != 2 || len(leader.posts) != 1 || len(follower.posts) != 0 {
		t.Errorf("got reply %+v, error %v, leader POSTs %v and follower POSTs %v; want success and one POST, to the leader",
			got, err, leader.posts, follower.posts)
	}
}

func TestChangeRetriesTransientErrors(t *testing.T) {
	admin := newFakeAdmin(t, membersReply(1, 1, 1), server.AdminError{Code: server.CodeTermNotCommitted, Err: "soon"},
		server.AdminError{Code: server.CodeNotLeader, Err: "not me"}, membersReply(1, 1, 1))
	if _, err := New(admin.address()).Change(t.Context(), server.MemberChange{}); err != nil || len(admin.posts) != 3 {
		t.Errorf("got error %v after the POSTs %v, want success on the third attempt", err, admin.posts)
	}
}

func TestAddResumesAfterInterruption(t *testing.T) {
	notCaughtUp := server.AdminError{Code: server.CodeNotCaughtUp, Err: "far behind"}
	admin := newFakeAdmin(t, membersReply(1, 1, 1, server.Member{ID: 4, Role: server.RoleLearner}), notCaughtUp,
		notCaughtUp,
		membersReply(1, 1, 1))
	progressCalls := 0
	err := New(admin.address()).Add(t.Context(), server.MemberChange{ID: 4},
		func(server.MembersAnswer) { progressCalls++ })
	if err != nil || progressCalls != 2 || !slices.Equal(admin.posts, []string{"/members", "/members", "/members"}) {
		t.Errorf("got error %v, the POSTs %v and %d progress calls; want no error, 3 POSTs to /members and 2 progress calls",
			err, admin.posts, progressCalls)
	}
}

func TestAddingLearnerAgainCannotChangeItsAddress(t *testing.T) {
	addresses := server.Peer{Peer: "127.0.0.1:7104", Client: "127.0.0.1:7004"}
	admin := newFakeAdmin(t, membersReply(1, 1, 1, server.Member{ID: 4, Role: server.RoleLearner, Peer: addresses}),
		membersReply(1, 1, 1))
	c := New(admin.address())
	if err := c.AddLearner(t.Context(), server.MemberChange{ID: 4, Peer: addresses}); err != nil || len(admin.posts) != 0 {
		t.Errorf("existing learner, same addresses: got error %v after the POSTs %v, want success without a POST", err,
			admin.posts)
	}

	conflictingChange := server.MemberChange{ID: 4, Peer: server.Peer{Peer: "127.0.0.1:7105"}}
	for _, add := range []func() error{
		func() error { return c.AddLearner(t.Context(), conflictingChange) },
		func() error { return c.Add(t.Context(), conflictingChange, nil) },
	} {
		err := add()
		if !errors.Is(err, ErrOtherAddress) || !strings.Contains(err.Error(), "peer=127.0.0.1:7104") ||
			len(admin.posts) != 0 {
			t.Errorf("existing learner, different address: got error %v after the POSTs %v, want %v without a POST", err,
				admin.posts, ErrOtherAddress)
		}
	}

	if err := c.AddLearner(t.Context(), server.MemberChange{ID: 5, Peer: addresses}); err != nil || len(admin.posts) != 1 {
		t.Errorf("new learner: got error %v after the POSTs %v, want success after one POST", err, admin.posts)
	}
}

// If a member has no cluster ID yet, the client must not report that the member belongs to another cluster. That error
// would lead the operator to delete the member's data directory.
func TestMemberWithoutClusterIDIsNotTreatedAsOtherCluster(t *testing.T) {
	voter := newFakeAdmin(t, server.MembersAnswer{Node: 2, Leader: 1, Configuration: "1 2"})
	voterAddress := server.Peer{Admin: voter.address()}
	admin := newFakeAdmin(t, membersReply(1, 1, 1, server.Member{ID: 2, Role: server.RoleVoter, Peer: voterAddress}),
		server.AdminError{Code: "member", Err: "it is a member"})
	err := New(admin.address()).AddLearner(t.Context(), server.MemberChange{ID: 2, Peer: voterAddress})
	var adminErr server.AdminError
	if !errors.As(err, &adminErr) || adminErr.Code != "member" {
		t.Errorf("got %v, want the leader's error with code \"member\"", err)
	}
}

func TestChangeClassifiesFailures(t *testing.T) {
	abortingAdmin := newFakeAdmin(t, membersReply(1, 1, 1), 0)
	if _, err := New(abortingAdmin.address()).Change(t.Context()); !errors.Is(err, ErrUnknown) {
		t.Errorf("aborted connection: got %v, want %v", err, ErrUnknown)
	}

	timedOutAdmin := newFakeAdmin(t, membersReply(1, 1, 1), server.AdminError{Code: server.CodeUnknown, Err: "timed out"})
	if _, err := New(timedOutAdmin.address()).Change(t.Context()); !errors.Is(err, ErrUnknown) {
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

	leaderlessAdmin := newFakeAdmin(t, membersReply(1, raft.None, 7))
	ctx, cancel := context.WithCancel(t.Context())
	polls := 0
	leaderlessAdmin.onGet = func() {
		polls++
		if polls == 2 {
			cancel() // cancel during the second poll, so that Change returns the error of the first poll
		}
	}
	if _, err := New(leaderlessAdmin.address()).Change(ctx); !errors.Is(err, ErrNoLeader) {
		t.Errorf("no leader: got %v, want %v", err, ErrNoLeader)
	}
}
