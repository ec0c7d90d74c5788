package cluster

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/server"
)

// If the variable nodeEnv is set, this test binary runs as a node, with the arguments "node --config FILE
// --exit-with-parent".
const nodeEnv = "RAFTMARK_CLUSTER_TEST_NODE"

// recursiveMode is the value of nodeEnv that makes the binary start a cluster regardless of its arguments.
const recursiveMode = "careless"

func TestMain(m *testing.M) {
	switch os.Getenv(nodeEnv) {
	case "":
		_ = os.Setenv(nodeEnv, "1") // inherited by all child processes
		os.Exit(m.Run())
	case recursiveMode:
		_ = os.Setenv(nodeEnv, "1") // prevents endless recursion if Start fails to detect it
		_, err := Start(context.Background(), Options{Nodes: 1, Dir: os.Args[len(os.Args)-2] + ".own"})
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	if err := runNode(os.Args[len(os.Args)-2]); err != nil {
		fmt.Fprintln(os.Stderr, "raftmark:", err)
		if server.IsConfig(err) {
			os.Exit(2)
		}
		os.Exit(1)
	}
}

// runNode is a minimal version of `raftmark node`.
func runNode(configFile string) error {
	c, err := server.ReadConfig(configFile)
	if err != nil {
		return err
	}

	n, err := server.Start(c)
	if err != nil {
		return err
	}

	stdinClosed := make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		close(stdinClosed)
	}()
	select {
	case <-n.Done():
		return n.Wait()
	case <-stdinClosed:
	}

	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return n.Stop(ctx)
}

// If Options.Binary is empty, Start runs the current program as the node. If that program calls Start again instead of
// acting as a node, Start must fail rather than recurse.
func TestProgramDoesNotStartItselfRecursively(t *testing.T) {
	_, err := Start(t.Context(), Options{Nodes: 1, Dir: t.TempDir(), Env: []string{nodeEnv + "=" + recursiveMode}})
	if err == nil || !strings.Contains(err.Error(), program.ErrStartedAsNode.Error()) {
		t.Errorf("got %v, want %v", err, program.ErrStartedAsNode)
	}
}
