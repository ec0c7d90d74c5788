package exchange

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/filler"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport"
)

const (
	// connectMax bounds the wait for a connection. answerMax bounds the wait for messages in flight at the end of a loop.
	// Both allow for scheduling delays on a busy host.
	connectMax = 10 * time.Second
	answerMax  = 20 * time.Second
)

// Serve runs one endpoint. It reads commands from in until EOF, runs them sequentially, and replies on out. A command's
// error is sent in its reply; Serve itself fails on input or output errors.
func Serve(ctx context.Context, in io.Reader, out io.Writer) (err error) {
	e := &end{}
	defer func() { err = errors.Join(err, e.close()) }()

	commands := json.NewDecoder(in)
	answers := json.NewEncoder(out)
	for ctx.Err() == nil {
		var c command
		if err := commands.Decode(&c); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("read command: %w", err)
		}

		a, err := e.do(ctx, &c)
		if err != nil {
			a.Err, a.Lost = err.Error(), errors.Is(err, ErrLost)
			if a.Lost {
				fmt.Fprintf(os.Stderr, "%v\n%v", err, e.transport.Metrics())
			}
		}
		if err := answers.Encode(&a); err != nil {
			return fmt.Errorf("write answer: %w", err)
		}
	}

	return ctx.Err()
}

// end is one endpoint of a transport measurement.
type end struct {
	self, peer raft.NodeID
	config     server.Config
	transport  server.PeerTransport
	// dropped counts the messages that Send rejected, including replies.
	dropped atomic.Int64
	// received handles incoming replies while a command is waiting for them.
	received atomic.Pointer[func(m *raft.Message)]
	loads    uint64 // number of message sequences started; stored in the high 32 bits of Seq
}

func (e *end) do(ctx context.Context, c *command) (a answer, err error) {
	if c.Open == nil && e.transport == nil {
		return a, errors.New("the transport is not open")
	}

	switch {
	case c.Open != nil:
		a.Address, err = e.open(c.Open)
	case c.Peer != nil:
		err = e.connectTo(ctx, c.Peer)
	case c.Usage != nil:
		a.Usage = e.usage()
	case c.Loop != nil:
		a.Loop, err = e.runLoop(ctx, *c.Loop)
	case c.Beat != nil:
		a.Beat, err = e.runBeat(ctx, *c.Beat)
	case c.Connect != nil:
		a.Connect, err = e.runConnect(ctx, *c.Connect)
	case c.Facts != nil:
		a.Facts = e.facts()
	default:
		err = errors.New("unknown command")
	}

	return a, err
}

// configOf returns the configuration of an endpoint that listens on an ephemeral port.
func configOf(o *openCommand) server.Config {
	const anyPort = "127.0.0.1:0"
	c := o.Config
	c.Cluster = clusterName
	c.Node = o.Node
	c.PeerListen = anyPort
	c.Peers = map[raft.NodeID]server.Peer{o.Node: {Peer: anyPort}}
	c.Logger = slog.New(slog.NewTextHandler(os.Stderr, nil)) // logs lifecycle events, which are normally rare
	return c
}

func (e *end) open(o *openCommand) (address string, err error) {
	if e.transport != nil {
		return "", errors.New("the transport is already open")
	}
	return e.openWith(o.Node, configOf(o))
}

func (e *end) openWith(self raft.NodeID, config server.Config) (address string, err error) {
	e.self = self
	e.config = config
	t, err := server.OpenTransport(e.config)
	if err != nil {
		return "", err
	}
	if err := t.Start(e.deliver, func(raft.NodeID, bool) {}); err != nil {
		return "", errors.Join(err, t.Close())
	}
	e.transport = t
	return t.Addr(), nil
}

// connectTo sets the peer's address. The driver (the sending endpoint) also waits for a reply on each transport lane.
func (e *end) connectTo(ctx context.Context, c *peerCommand) error {
	e.peer = c.Node
	if err := e.transport.SetPeers(map[raft.NodeID]string{c.Node: c.Address}, raft.None); err != nil {
		return err
	}
	if e.self != driverNode {
		return nil
	}

	ctx, cancel := context.WithTimeoutCause(ctx, connectMax, errors.New("the other endpoint does not reply"))
	defer cancel()

	for _, kind := range []raft.MessageKind{raft.MsgHeartbeat, raft.MsgAppend} { // one per lane
		if err := e.awaitAnswer(ctx, kind); err != nil {
			return err
		}
	}
	return nil
}

// awaitAnswer resends a small message until it receives a reply.
func (e *end) awaitAnswer(ctx context.Context, kind raft.MessageKind) error {
	answered := make(chan struct{})
	var once sync.Once
	stop := e.receive(func(m *raft.Message) {
		if m.Kind == kind+1 {
			once.Do(func() { close(answered) })
		}
	})
	defer stop()

	ticker := time.NewTicker(5 * time.Millisecond)
	defer ticker.Stop()

	for {
		e.transport.Send(raft.Message{Kind: kind, From: e.self, To: e.peer, Term: 1}) // dropped until connected
		select {
		case <-answered:
			return nil
		case <-ticker.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// receive passes incoming replies to f until stop is called.
func (e *end) receive(f func(m *raft.Message)) (stop func()) {
	e.received.Store(&f)
	return func() { e.received.Store(nil) }
}

// send sends a message from the driver, and counts it if it is dropped.
func (e *end) send(m raft.Message) bool {
	m.From = e.self
	m.To = e.peer
	m.Term = 1
	if e.transport.Send(m) {
		return true
	}
	e.dropped.Add(1)
	return false
}

// An append whose commit index is echoCommit is echoed back unchanged.
const echoCommit = raft.Index(1)

// deliver replies to requests as a Raft node would, but immediately. It passes incoming replies to the e.received
// callback.
func (e *end) deliver(m raft.Message) {
	reply := raft.Message{From: e.self, To: m.From, Term: 1, Seq: m.Seq}
	switch {
	case m.Kind == raft.MsgHeartbeat:
		reply.Kind = raft.MsgHeartbeatReply
	case m.Kind == raft.MsgAppend && e.self == driverNode, m.Kind == raft.MsgHeartbeatReply,
		m.Kind == raft.MsgAppendReply, m.Kind == raft.MsgSnapshotReply:
		if f := e.received.Load(); f != nil {
			(*f)(&m)
		}
		return
	case m.Kind == raft.MsgAppend && m.Commit == echoCommit:
		reply.Kind = raft.MsgAppend
		reply.Span = m.Span
		reply.Commit = echoCommit
	case m.Kind == raft.MsgAppend:
		reply.Kind, reply.Match = raft.MsgAppendReply, m.Span.LastIndex()
	case m.Kind == raft.MsgSnapshot:
		stored := *m.Chunk
		stored.Offset += uint64(len(stored.Data))
		stored.Data = nil
		reply.Kind = raft.MsgSnapshotReply
		reply.Chunk = &stored
	default:
		return
	}

	if !e.transport.Send(reply) {
		e.dropped.Add(1)
	}
}

func (e *end) close() error {
	if e.transport == nil {
		return nil
	}
	return e.transport.Close()
}

// spansOf returns so many different spans that no frame repeats one, if messages use them in turn. Otherwise,
// compression would remove the repetitions.
func spansOf(sizeBytes int) []raft.Span {
	frameBytes := transport.Options{}.WithDefaults().BatchBytesMax
	spans := make([]raft.Span, 1+frameBytes/(sizeBytes+raft.EntryOverheadBytes))
	for i := range spans {
		spans[i] = spanOf(sizeBytes, uint64(i))
	}
	return spans
}

// spanOf returns a span with one random command of the given size, pre-encoded as on a leader.
func spanOf(sizeBytes int, seed uint64) raft.Span {
	span := raft.Span{Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: make([]byte, sizeBytes)}}}
	filler.Random(span.Entries[0].Data, seed)
	span.Encoded = raft.AppendEntries(nil, span.Entries)
	return span
}
