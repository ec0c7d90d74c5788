package localcluster

import (
	"context"
	"encoding/json"
	"fmt"
	"mime"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/internal/exit"
)

// headerWithin is the timeout for reading the headers of a request.
const headerWithin = 2 * time.Second

// supervisor serves the requests of [Add] and [Remove] over HTTP on loopback. Its address is in the state file.
type supervisor struct {
	cluster *cluster.Cluster
	dir     string

	mu      sync.Mutex
	state   State
	closed  bool
	serving sync.WaitGroup // requests in progress; call Add only with mu held and closed false
}

// Keep writes the state file of c, and serves other processes' requests to add and remove nodes. The returned stop
// function cancels the requests in progress and waits for them, so the state file is not written after it returns.
func Keep(c *cluster.Cluster, dir string, state State) (stop func(), err error) {
	_, stop, err = keep(c, dir, state)
	return stop, err
}

// keep is like Keep, but also returns the supervisor.
func keep(c *cluster.Cluster, dir string, state State) (k *supervisor, stop func(), err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, nil, fmt.Errorf("open the supervisor's port: %w", err)
	}
	state.Keeper = l.Addr().String()
	k = &supervisor{cluster: c, dir: dir, state: state}

	mux := http.NewServeMux()
	mux.HandleFunc("POST /add", k.serve(k.add))
	mux.HandleFunc("POST /remove", k.serve(k.remove))
	ctx, cancel := context.WithCancel(context.Background())
	s := &http.Server{
		Handler:           state.Security.guard(mux),
		ReadHeaderTimeout: headerWithin,
		MaxHeaderBytes:    4 << 10,
		BaseContext:       func(net.Listener) context.Context { return ctx },
	}
	k.serving.Go(func() { _ = s.Serve(l) }) // Serve returns when s is closed
	stop = func() {
		k.close()
		cancel()
		_ = s.Close()
		k.serving.Wait()
	}

	if err := state.write(dir); err != nil {
		stop()
		return nil, nil, err
	}
	return k, stop, nil
}

func (k *supervisor) close() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.closed = true
}

// begin registers a request. It returns false if the supervisor is closed.
func (k *supervisor) begin() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.closed {
		k.serving.Add(1)
	}
	return !k.closed
}

// serve returns a handler that replies with the result of the callback do. It requires the JSON content type, because a
// web page cannot send that to another origin without a CORS preflight.
func (k *supervisor) serve(do func(context.Context, Node) (Node, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || kind != "application/json" {
			http.Error(w, "content type: want application/json", http.StatusUnsupportedMediaType)
			return
		}
		if !k.begin() {
			http.Error(w, "the cluster is being stopped", http.StatusServiceUnavailable)
			return
		}
		defer k.serving.Done()

		var asked Node
		err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 4<<10)).Decode(&asked)
		var answer Node
		if err == nil {
			answer, err = do(r.Context(), asked)
		}
		if err == nil {
			err = k.refresh()
		}
		if err != nil {
			http.Error(w, exit.OneLine(err).Error(), http.StatusConflict)
			return
		}

		_ = json.NewEncoder(w).Encode(answer) // fails only if the client has disconnected
	}
}

func (k *supervisor) add(ctx context.Context, _ Node) (Node, error) {
	n, err := k.cluster.AddNode(ctx)
	if err != nil {
		return Node{}, err
	}
	return Node{ID: n.ID(), Client: n.ClientAddr(), Admin: n.AdminAddr(), Dir: n.Dir()}, nil
}

func (k *supervisor) remove(ctx context.Context, asked Node) (Node, error) {
	return asked, k.cluster.RemoveNode(ctx, asked.ID)
}

// refresh rewrites the state file.
func (k *supervisor) refresh() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.state.Nodes = nodesOf(k.cluster)
	return k.state.write(k.dir)
}
