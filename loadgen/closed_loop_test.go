package loadgen

import (
	"context"
	"testing"

	"github.com/raftmark/raftmark/internal/poll"
)

// heldTarget hands each operation to the test, which completes it.
type heldTarget chan func()

func (h heldTarget) Submit(op *Op, done func(*Op)) { h <- func() { done(op) } }
func (h heldTarget) Close() error                  { return nil }

func TestSetClientsChangesTheOperationsInFlight(t *testing.T) {
	target := make(heldTarget, 64)
	g, err := New(Options{Closed: true, Clients: 8}, target, NewTrace(1, 0))
	if err != nil {
		t.Fatal(err)
	}

	g.SetClients(0)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error)
	go func() { ended <- g.Run(ctx) }()

	for _, c := range []struct{ clients, want int }{{3, 3}, {100, 8}, {1, 1}} {
		g.SetClients(c.clients)
		for range 50 { // each reply starts exactly one operation
			(<-target)()
		}

		poll.Until(t, "all clients have an operation in flight", func() bool { return len(target) >= c.want })
		drained := make(chan struct{})
		go func() { g.SetClients(0); close(drained) }()
		poll.Until(t, "the clients are held back", func() bool {
			g.closed.mu.Lock()
			defer g.closed.mu.Unlock()
			return g.closed.clients == 0
		})
		if len(target) != c.want {
			t.Fatalf("%d clients: got %d operations in flight, want %d", c.clients, len(target), c.want)
		}

		for range c.want {
			select {
			case <-drained:
				t.Fatal("SetClients(0) returned while an operation was in flight")
			default:
				(<-target)()
			}
		}
		<-drained
	}

	stop() // a load without clients can be stopped
	if err := <-ended; err != nil || len(target) > 0 {
		t.Errorf("got the error %v and %d further operations, want neither", err, len(target))
	}
}
