package server_test

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync"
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
