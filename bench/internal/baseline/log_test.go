package baseline_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/baseline"
)

// startLog starts the baseline, a replicated log without Raft, and returns it with its directory.
func startLog(t *testing.T, nodes int) (*baseline.Log, string) {
	t.Helper()
	dir := t.TempDir()
	l, err := baseline.Start(baseline.Options{Dir: dir, Nodes: nodes, FileBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	return l, dir
}

// As soon as a command is acknowledged, and before Close, it is in the log files of a majority of nodes.
func TestAcknowledgedCommandIsStoredOnMajority(t *testing.T) {
	for _, nodes := range []int{1, 2, 3, 4, 5} {
		l, dir := startLog(t, nodes)
		if err := l.Propose(t.Context(), []byte("an acknowledged entry")); err != nil {
			t.Fatal(err)
		}

		copies := 0
		entries, err := os.ReadDir(dir)
		if err != nil || len(entries) != nodes {
			t.Fatalf("got %d log files and error %v, want %d files", len(entries), err, nodes)
		}

		for _, e := range entries {
			text, err := os.ReadFile(dir + "/" + e.Name())
			if err != nil {
				t.Fatal(err)
			}
			if strings.Contains(string(text), "an acknowledged entry") {
				copies++
			}
		}

		if copies <= nodes/2 {
			t.Errorf("the acknowledged command is on %d of %d nodes, want a majority", copies, nodes)
		}
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	}
}

// Concurrent proposers write more data than the log files hold, and all succeed. Close then fails all pending
// proposals.
func TestConcurrentProposalsUntilClose(t *testing.T) {
	l, _ := startLog(t, 3)
	data := make([]byte, 1000)
	var workers sync.WaitGroup
	for range 64 {
		workers.Go(func() {
			for range 50 {
				if err := l.Propose(t.Context(), data); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}

	workers.Wait()
	proposalErrs := make(chan error, 8)
	for range cap(proposalErrs) {
		go func() {
			for {
				if err := l.Propose(context.Background(), data); err != nil {
					proposalErrs <- err
					return
				}
			}
		}()
	}

	if err := l.Propose(t.Context(), data); err != nil {
		t.Error(err)
	}
	if err := l.Close(); err != nil {
		t.Error(err)
	}

	for range cap(proposalErrs) {
		select {
		case err := <-proposalErrs:
			if !errors.Is(err, baseline.ErrClosed) {
				t.Errorf("Propose after Close: got %v, want %v", err, baseline.ErrClosed)
			}
		case <-time.After(time.Minute):
			t.Fatal("a proposal is still blocked after Close")
		}
	}
}

// Canceled proposers leave commands in flight, which may be acknowledged after the log is closed.
func TestCloseWithCommandsInFlight(t *testing.T) {
	for range 20 {
		l, _ := startLog(t, 3)
		ctx, cancel := context.WithCancel(t.Context())
		var workers sync.WaitGroup
		for range 8 {
			workers.Go(func() {
				for l.Propose(ctx, make([]byte, 100)) == nil {
				}
			})
		}
		cancel()
		workers.Wait()
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestStartReportsAllInvalidOptions(t *testing.T) {
	_, err := baseline.Start(baseline.Options{Nodes: 10, FileBytes: 1})
	for _, field := range []string{"Dir", "Nodes", "FileBytes"} {
		if err == nil || !strings.Contains(err.Error(), field) {
			t.Errorf("got error %v, want it to name the option %s", err, field)
		}
	}
}
