package replica_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/mem"
	"github.com/raftmark/raftmark/storage/snapshot"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/tcp"
)

// channelTransport is a [replica.Transport] that connects the replicas of one process.
type channelTransport struct {
	self       raft.NodeID
	inboxes    map[raft.NodeID]chan raft.Message
	closed     chan struct{}
	delivering sync.WaitGroup
}

func (t *channelTransport) Start(deliver func(raft.Message), _ func(peer raft.NodeID, up bool)) error {
	t.delivering.Go(func() {
		for {
			select {
			case message := <-t.inboxes[t.self]:
				deliver(message)
			case <-t.closed:
				return
			}
		}
	})
	return nil
}

func (t *channelTransport) Send(message raft.Message) bool {
	select {
	case t.inboxes[message.To] <- message:
		return true
	default: // Send must not block, and Raft tolerates lost messages
		return false
	}
}

func (t *channelTransport) Close() error {
	close(t.closed)
	t.delivering.Wait()
	return nil
}

// longest is a [replica.Machine] that keeps the length of the longest command. Like this example's log, it is only in
// memory. With a log on disk, Restore and the view's Persist must make the state durable.
type longest struct {
	applied raft.Index
	length  uint64
}

func (m *longest) Applied() (raft.Index, error) { return m.applied, nil }

func (m *longest) Apply(span raft.Span, results [][]byte) error {
	for i, entry := range span.Entries {
		if entry.Kind == raft.EntryCommand {
			m.length = max(m.length, uint64(len(entry.Data)))
		}
		if results != nil {
			results[i] = fmt.Append(nil, m.length)
		}
	}
	m.applied = span.LastIndex()
	return nil
}

func (m *longest) Snapshot() (raft.View, error) { return longestView(*m), nil }

func (m *longest) Restore(index raft.Index, state io.Reader) error {
	if err := binary.Read(state, binary.BigEndian, &m.length); err != nil {
		return err
	}
	m.applied = index
	return nil
}

func (m *longest) Close() error { return nil }

// longestView is a copy of the state machine. EstimateStreamBytes is optional, and makes the view streamable.
type longestView longest

var _ replica.StreamableView = longestView{}

func (v longestView) Index() raft.Index           { return v.applied }
func (v longestView) Persist() error              { return nil }
func (v longestView) Written() int                { return 0 }
func (v longestView) EstimateStreamBytes() uint64 { return 8 }
func (v longestView) Close() error                { return nil }

func (v longestView) Stream(write func([]byte) error) error {
	return write(binary.BigEndian.AppendUint64(nil, v.length))
}

// startReplica starts one server. Any other [replica.Log] could replace the one in memory.
func startReplica(dir string, core raft.Config, network replica.Transport) (*replica.Replica, error) {
	raftLog, err := mem.New(mem.Options{})
	if err != nil {
		return nil, err
	}
	snapshots, err := snapshot.Open(snapshot.Options{Dir: dir})
	if err != nil {
		return nil, err
	}

	return replica.Start(replica.Options{
		Core:      core,
		Log:       raftLog,
		Transport: network,
		Machine:   &longest{},
		Snapshots: snapshots,
	})
}

// proposeAtLeader follows the replicas' hints to the leader. It retries only if that cannot apply the command twice.
func proposeAtLeader(ctx context.Context, replicas map[raft.NodeID]*replica.Replica, command []byte) ([]byte, error) {
	leader := raft.NodeID(1)
	for {
		result, err := replicas[leader].ProposeWait(ctx, command)
		if err == nil || !replica.Definite(err) || ctx.Err() != nil {
			return result, err
		}
		if hint, ok := errors.AsType[replica.ErrNotLeader](err); ok && hint.Leader != raft.None {
			leader = hint.Leader
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// This example runs three replicas with a custom transport and a custom state machine.
func ExampleStart() {
	dir, err := os.MkdirTemp("", "replicas")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	voters := []raft.NodeID{1, 2, 3}
	inboxes := map[raft.NodeID]chan raft.Message{}
	for _, id := range voters {
		inboxes[id] = make(chan raft.Message, 1024)
	}

	replicas := map[raft.NodeID]*replica.Replica{}
	for _, id := range voters {
		network := &channelTransport{self: id, inboxes: inboxes, closed: make(chan struct{})}
		replicas[id], err = startReplica(filepath.Join(dir, fmt.Sprint(id)), raft.Config{ID: id, Voters: voters}, network)
		if err != nil {
			log.Fatal(err)
		}
	}

	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, command := range []string{"raft", "consensus", "log"} {
		result, err := proposeAtLeader(ctx, replicas, []byte(command))
		for err != nil && ctx.Err() == nil { // the outcome is unknown, but these commands are idempotent
			result, err = proposeAtLeader(ctx, replicas, []byte(command))
		}
		fmt.Println(string(result), err)
	}

	for _, r := range replicas {
		if err := r.Halt(); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// 4 <nil>
	// 9 <nil>
	// 9 <nil>
}

// A program with its own log must lock the data directory, and refuse peers whose directory was wiped or rolled back.
// This example creates a TCP transport that does so. Package server does the same for its nodes.
func Example_refuseWipedPeers() {
	dir, err := os.MkdirTemp("", "replica")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	claim, err := storage.NewClaim(storage.Options{Dir: dir, Cluster: "example", Node: 1})
	if err != nil {
		log.Fatal(err)
	}
	defer claim.Close()
	knownPeers, err := storage.OpenPeerLives(dir, nil)
	if err != nil {
		log.Fatal(err)
	}

	own := claim.IncarnationID()
	network, err := tcp.New(transport.Options{
		Self:        1,
		Cluster:     "example",
		PeersOnly:   true, // list the other members in Peers
		Disk:        own.Disk,
		Incarnation: own.Incarnation,
		Nonce:       own.Nonce,
		Previous:    own.Previous,
		Admit: func(peer transport.Handshake) error {
			announced := storage.IncarnationID{Disk: peer.Disk, Incarnation: peer.Incarnation, Nonce: peer.Nonce,
				Previous: peer.Previous}
			return knownPeers.Admit(peer.Node, announced, !peer.Proposed) // a proposed connection must not be recorded
		},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer network.Close() // or pass it to replica.Start, which closes it

	fmt.Println("incarnation", own.Incarnation)
	// Output: incarnation 1
}
