package machine_test

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/machine"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

// tickets issues consecutive numbers, one per command.
type tickets struct{ last int }

var _ machine.State = (*tickets)(nil)

func (t *tickets) Apply(customer []byte) []byte {
	t.last++
	return fmt.Appendf(nil, "%s has ticket %d", customer, t.last)
}

func (t *tickets) Save() ([]byte, error) { return fmt.Append(nil, t.last), nil }

func (t *tickets) Load(saved []byte) (err error) {
	t.last, err = strconv.Atoi(string(saved))
	return err
}

// Kind is optional. Nodes of different kinds refuse each other.
func (t *tickets) Kind() string { return "tickets/1" }

// This example starts the only node of a cluster twice. The state survives the restart.
func ExampleOpen() {
	dir, err := os.MkdirTemp("", "tickets")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, customer := range []string{"Ada", "Grace"} {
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
			OpenMachine:   func(dir string) (replica.Machine, error) { return machine.Open(dir, &tickets{}) },
		})
		if err != nil {
			log.Fatal(err)
		}

		ticket, err := node.Replica().ProposeWait(ctx, []byte(customer))
		for replica.Definite(err) && ctx.Err() == nil { // not applied, because the node is not the leader yet
			time.Sleep(10 * time.Millisecond)
			ticket, err = node.Replica().ProposeWait(ctx, []byte(customer))
		}
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(string(ticket))

		if err := node.Stop(ctx); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// Ada has ticket 1
	// Grace has ticket 2
}
