package server_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/machine"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

// auction is a custom state machine. A command is a bid, and its result is the highest bid so far.
type auction struct{ highest int }

func (a *auction) Apply(bid []byte) []byte {
	if n, err := strconv.Atoi(string(bid)); err == nil {
		a.highest = max(a.highest, n)
	}
	return fmt.Append(nil, a.highest)
}

func (a *auction) Save() ([]byte, error) { return fmt.Append(nil, a.highest), nil }

func (a *auction) Load(saved []byte) (err error) {
	a.highest, err = strconv.Atoi(string(saved))
	return err
}

// propose tries each node until the leader accepts the command. It retries after any error, because a duplicate bid is
// harmless.
func propose(ctx context.Context, nodes []*server.Node, command string) (result string, err error) {
	for ctx.Err() == nil {
		_, _ = nodes[0].Replica().ReadIndex(ctx) // waits for a leader
		for _, node := range nodes {
			if result, err := node.Replica().ProposeWait(ctx, []byte(command)); err == nil {
				return string(result), nil
			}
		}
	}
	return "", ctx.Err()
}

// This example runs three nodes over TCP, with logs on disk and a custom state machine.
func ExampleStart() {
	dir, err := os.MkdirTemp("", "auction")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	listeners := make([]net.Listener, 3)
	peers := map[raft.NodeID]server.Peer{}
	for i := range listeners {
		if listeners[i], err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			log.Fatal(err)
		}
		peers[raft.NodeID(i+1)] = server.Peer{Peer: listeners[i].Addr().String()}
	}

	nodes := make([]*server.Node, 3)
	var wg sync.WaitGroup
	for i := range nodes {
		wg.Go(func() {
			node, err := server.Start(server.Config{
				Node:          raft.NodeID(i + 1),
				Peers:         peers,
				PeerListener:  listeners[i],
				DataDir:       filepath.Join(dir, strconv.Itoa(i+1)),
				WALPrimeBytes: storage.WALPrimeOff, // speeds up the start; omit in production, where a preallocated log is faster
				OpenMachine:   func(dir string) (replica.Machine, error) { return machine.Open(dir, &auction{}) },
			})
			if err != nil {
				log.Fatal(err)
			}
			nodes[i] = node
		})
	}

	wg.Wait()

	for _, bid := range []string{"40", "42", "41"} {
		fmt.Println(propose(ctx, nodes, bid))
	}
	for _, node := range nodes {
		if err := node.Stop(ctx); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// 40 <nil>
	// 42 <nil>
	// 42 <nil>
}

// This example is the main function of a node that serves the key-value store to Redis clients.
func ExampleNode_Wait() {
	node, err := server.Start(server.Config{
		Node:         1,
		DataDir:      "data",
		ClientListen: "127.0.0.1:7001",
		Peers:        map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:7101", Client: "127.0.0.1:7001"}},
	})
	if err != nil {
		log.Fatal(err)
	}

	signaled, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(signaled, func() { _ = node.Stop(context.Background()) }) // Wait returns any error

	if err := node.Wait(); err != nil {
		log.Fatal(err)
	}
}

// This example backs up a node with a custom state machine, and restores the backup as a new cluster.
func ExampleRestore() {
	dir, err := os.MkdirTemp("", "auction")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	original, err := server.Start(singleNodeConfig(filepath.Join(dir, "original")))
	if err != nil {
		log.Fatal(err)
	}
	defer original.Stop(ctx)
	fmt.Println(propose(ctx, []*server.Node{original}, "42"))

	backup, err := os.Create(filepath.Join(dir, "backup"))
	if err != nil {
		log.Fatal(err)
	}
	_, err = original.Backup(ctx, backup)
	if err := errors.Join(err, backup.Sync(), backup.Close()); err != nil {
		log.Fatal(err)
	}

	// With several nodes, restore each one from the same backup and with the same token.
	config := singleNodeConfig(filepath.Join(dir, "restored"))
	if _, err := server.Restore(ctx, config, server.RestoreOptions{From: backup.Name(), Token: "monday"}); err != nil {
		log.Fatal(err)
	}
	restored, err := server.Start(config)
	if err != nil {
		log.Fatal(err)
	}
	defer restored.Stop(ctx)

	fmt.Println(propose(ctx, []*server.Node{restored}, "7"))
	fmt.Println("same cluster:", restored.ClusterID() == original.ClusterID())
	// Output:
	// 42 <nil>
	// 42 <nil>
	// same cluster: false
}

// singleNodeConfig returns the configuration of a cluster's only node, on a free port.
func singleNodeConfig(dataDir string) server.Config {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	return server.Config{
		Node:          1,
		Peers:         map[raft.NodeID]server.Peer{1: {Peer: listener.Addr().String()}},
		PeerListener:  listener,
		DataDir:       dataDir,
		WALPrimeBytes: storage.WALPrimeOff,
		OpenMachine:   func(dir string) (replica.Machine, error) { return machine.Open(dir, &auction{}) },
	}
}
