package localcluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server/adminhttp"
)

// answerWithin is the timeout for a request to the supervisor. It is long because a joining node may need a snapshot.
const answerWithin = 5 * time.Minute

// Add starts a new node, and adds it to the cluster that runs in dir.
func Add(ctx context.Context, dir string) (Node, error) { return ask(ctx, dir, "/add", Node{}) }

// Remove permanently removes a node from the cluster that runs in dir, and stops the node.
func Remove(ctx context.Context, dir string, id raft.NodeID) error {
	_, err := ask(ctx, dir, "/remove", Node{ID: id})
	return err
}

// ask sends a request to the supervisor of the cluster in dir.
func ask(ctx context.Context, dir, path string, asked Node) (answer Node, err error) {
	s, running, err := Running(dir)
	if err != nil {
		return answer, err
	}
	if !running {
		return answer, fmt.Errorf("no cluster is running in %s", dir)
	}

	token, err := s.Security.AdminToken.First()
	if err != nil {
		return answer, fmt.Errorf("read the admin token: %w", err)
	}
	client := &http.Client{Transport: adminhttp.NewTransport(&http.Transport{}, access.Credentials{Secret: token})}
	defer client.CloseIdleConnections()

	within, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()

	var rejected *adminhttp.StatusError
	switch err := adminhttp.Call(within, client, http.MethodPost, s.Keeper, path, asked, &answer); {
	case err == nil:
		return answer, nil
	case ctx.Err() != nil:
		return answer, exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted")}
	case errors.As(err, &rejected):
		return answer, errors.New(strings.TrimSpace(string(rejected.Body)))
	default:
		return answer, fmt.Errorf("contact the supervisor (process %d): %w", s.PID, err)
	}
}
