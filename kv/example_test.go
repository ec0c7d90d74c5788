package kv_test

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"time"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

// execute sends a command through the log, and returns its reply.
func execute(ctx context.Context, node *server.Node, command []byte) (kv.Reply, error) {
	for {
		result, err := node.Replica().ProposeWait(ctx, command)
		if err == nil {
			return kv.DecodeReply(result)
		}
		if !replica.Definite(err) || ctx.Err() != nil {
			return kv.Reply{}, err
		}
		time.Sleep(10 * time.Millisecond) // the command was not applied, for example because of an election
	}
}

// This example embeds the key-value store, which is the default state machine of a node.
func Example() {
	dir, err := os.MkdirTemp("", "store")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	node, err := server.Start(server.Config{
		Node:          1,
		Peers:         map[raft.NodeID]server.Peer{1: {Peer: listener.Addr().String()}},
		PeerListener:  listener,
		DataDir:       dir,
		WALPrimeBytes: storage.WALPrimeOff, // speeds up the start; omit in production
	})
	if err != nil {
		log.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if _, err := execute(ctx, node, kv.AppendSet(nil, []byte("color"), []byte("teal"), 0)); err != nil {
		log.Fatal(err)
	}
	reply, err := execute(ctx, node, kv.AppendGet(nil, []byte("color")))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(string(reply.Bulk))

	if err := node.Stop(ctx); err != nil {
		log.Fatal(err)
	}
	// Output: teal
}

// This example uses the state machine without a node, and applies one committed entry.
func ExampleOpenPebble() {
	dir, err := os.MkdirTemp("", "store")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	store, err := kv.OpenPebble(kv.Options{Dir: dir})
	if err != nil {
		log.Fatal(err)
	}
	defer store.Close()

	command := kv.AppendSet(nil, []byte("color"), []byte("teal"), 0)
	committed := raft.Span{Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: command}}}
	results := make([][]byte, len(committed.Entries))
	if err := store.Apply(committed, results); err != nil {
		log.Fatal(err)
	}

	reply, err := kv.DecodeReply(results[0])
	fmt.Println(reply.Kind == kv.ReplyOK, err)
	// Output: true <nil>
}
