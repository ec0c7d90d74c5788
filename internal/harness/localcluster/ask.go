package localcluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/raft"
)

const (
	// answerWithin bounds a request. It is long because a joining node may need a snapshot.
	answerWithin   = 5 * time.Minute
	answerBytesMax = 1 << 20
)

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
	within, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	body, err := json.Marshal(asked)
	if err != nil {
		return answer, err
	}
	request, err := http.NewRequestWithContext(within, http.MethodPost, "http://"+s.Keeper+path, bytes.NewReader(body))
	if err != nil {
		return answer, err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if ctx.Err() != nil {
		return answer, exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted")}
	}
	if err != nil {
		return answer, fmt.Errorf("contact the supervisor (process %d): %w", s.PID, errors.Unwrap(err))
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(io.LimitReader(response.Body, answerBytesMax))
	switch {
	case err != nil:
		return answer, fmt.Errorf("read the reply of the supervisor (process %d): %w", s.PID, err)
	case response.StatusCode != http.StatusOK:
		return answer, errors.New(strings.TrimSpace(string(text)))
	default:
		return answer, json.Unmarshal(text, &answer)
	}
}
