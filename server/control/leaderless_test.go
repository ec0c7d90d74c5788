package control

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

func serveAt(t *testing.T, handler http.HandlerFunc) string {
	t.Helper()
	s := httptest.NewServer(handler)
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

func TestRefusalIsReportedWithoutWaitingForALeader(t *testing.T) {
	refusing := serveAt(t, func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"code": "unauthorized", "error": "wrong token"}`, http.StatusUnauthorized)
	})
	follower := serveAt(t, func(w http.ResponseWriter, _ *http.Request) {
		answer := server.MembersAnswer{
			Node: 2, Leader: 1, Term: 3,
			Members: []server.Member{{ID: 1, Admin: refusing}},
		}
		_ = json.NewEncoder(w).Encode(answer)
	})

	for _, given := range []string{follower, refusing} {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()

		_, err := New(given).AwaitMembers(ctx)
		if errors.Is(err, ErrNoAnswer) { // a pause of the host has timed out the attempt
			_, err = New(given).AwaitMembers(ctx)
		}
		if !errors.Is(err, ErrRefused) || ctx.Err() != nil {
			t.Fatalf("got %v, want %v before the deadline", err, ErrRefused)
		}
		if text := err.Error(); !strings.Contains(text, "wrong token") {
			t.Errorf("got %q, want the node's reason", text)
		}
	}
}

func TestOnlyTheLeadersRefusalIsFinal(t *testing.T) {
	members := []server.Member{{ID: 1, Admin: "down:1"}, {ID: 3, Admin: "plain:1"}}
	failed := failedRequests{"down:1": errors.New("connection refused"), "plain:1": http.ErrSchemeMismatch}

	for leader, want := range map[raft.NodeID]string{raft.None: "plain:1", 1: "down:1", 3: "the leader, node 3"} {
		best := seen{Node: 2, Leader: leader}
		best.Members = members

		err := failed.explain(&best)
		if errors.Is(err, ErrRefused) != (leader == 3) || !strings.Contains(err.Error(), want) {
			t.Errorf("leader %d: got %q, want %q", leader, err, want)
		}
	}
}
