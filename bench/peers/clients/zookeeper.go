package clients

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"

	"github.com/raftmark/raftmark/bench/system/clientprocess"
	"github.com/raftmark/raftmark/bench/system/driver"
)

const (
	// parent is the znode whose children are the keys.
	parent = "/raftmark"
	// sessionTimeout is how long the ensemble keeps the session of a client that it does not hear from.
	sessionTimeout = 10 * time.Second
	// outstandingMax is the default globalOutstandingLimit, above which a server stops reading requests.
	outstandingMax = 1000
	// knownMax limits the keys that a client remembers to exist.
	knownMax = 1 << 22

	// The warm-up has this many concurrent writers, and this many writes by each.
	warmUpWriters = 32
	warmUpWrites  = 125
)

// ZooKeeper stores each key in a znode. It also handles the messages role and warm_up.
type ZooKeeper struct {
	address string
	link    *link[*session]

	mu    sync.Mutex
	known map[string]bool // the paths that this client has written
}

// Init implements [clientprocess.Client].
func (z *ZooKeeper) Init(ctx context.Context, m driver.Message) {
	z.address = m.Address
	z.link = newLink(ctx, z.dial)
	z.known = map[string]bool{}
}

// Handle implements [clientprocess.Client].
func (z *ZooKeeper) Handle(ctx context.Context, m driver.Message) (value *string, err error) {
	if m.Type == "role" {
		return z.role(ctx)
	}
	s, err := z.link.get()
	if err != nil {
		return nil, err
	}
	if err := s.slots.take(); err != nil {
		return nil, err
	}
	defer s.slots.release()

	path := parent + "/" + url.PathEscape(m.Key)
	switch m.Type {
	case "write":
		err = z.write(s, path, *m.Value)
	case "read":
		value, _, err = s.read(path)
	case "cas":
		err = s.swap(path, *m.From, *m.To)
	case "warm_up":
		err = z.warmUp(s)
	default:
		err = clientprocess.Unsupported(m)
	}
	return value, classifyZooKeeper(err)
}

func classifyZooKeeper(err error) error {
	switch {
	case errors.Is(err, zk.ErrNoNode):
		return errMissing
	case errors.Is(err, zk.ErrNoServer): // the request was never sent
		return unavailable(err)
	}
	return err
}

// role returns the server's mode, from the only four-letter command that is enabled by default.
func (z *ZooKeeper) role(ctx context.Context) (*string, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", z.address)
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close() }() // the reply is complete
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()

	if _, err := io.WriteString(conn, "srvr"); err != nil {
		return nil, err
	}
	reply, err := io.ReadAll(conn)
	if err != nil {
		return nil, err
	}

	for line := range strings.Lines(string(reply)) {
		if mode, ok := strings.CutPrefix(line, "Mode: "); ok {
			return new(strings.TrimSpace(mode)), nil
		}
	}
	return nil, fmt.Errorf("the server is not serving: %.100q", reply)
}

// write creates or sets a znode. ZooKeeper has no request that does either, and a wrong guess costs a second commit. So
// the client remembers its keys, as an application would know them.
func (z *ZooKeeper) write(s *session, path, value string) error {
	z.mu.Lock()
	exists := z.known[path]
	z.mu.Unlock()

	var err error
	if !exists {
		err = s.create(path, value)
		exists = errors.Is(err, zk.ErrNodeExists)
	}
	if exists {
		const anyVersion = -1
		_, err = s.conn.Set(path, []byte(value), anyVersion)
	}

	z.mu.Lock()
	defer z.mu.Unlock()
	if err != nil {
		delete(z.known, path) // the znode may have been lost
	} else if len(z.known) < knownMax {
		z.known[path] = true
	}
	return err
}

// warmUp writes enough for the JVM to compile the write path.
func (z *ZooKeeper) warmUp(s *session) error {
	var writers errgroup.Group
	for range warmUpWriters {
		writers.Go(func() (err error) {
			for i := 0; err == nil && i < warmUpWrites; i++ {
				err = z.write(s, parent+"/warm-up", strings.Repeat("w", 128))
			}
			return err
		})
	}
	return writers.Wait()
}

// session is a session with one server. It ends with its connection.
type session struct {
	breaker
	conn  *zk.Conn
	slots slots
	syncs barrier
}

func (z *ZooKeeper) dial(ctx context.Context) (*session, error) {
	if _, err := z.role(ctx); err != nil {
		return nil, err // a server without a leader would log each attempt
	}
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", z.address)
	if err != nil {
		return nil, err
	}

	// The library gets only this connection, because it would wait a second before it reconnects.
	var dialed atomic.Bool
	dialOnce := func(string, string, time.Duration) (net.Conn, error) {
		if dialed.Swap(true) {
			return nil, errClosed
		}
		return socket, nil
	}

	s := &session{breaker: newBreaker(), slots: make(slots, outstandingMax)}
	established := make(chan struct{})
	observe := func(e zk.Event) {
		if e.State == zk.StateHasSession {
			close(established)
		}
		if e.State == zk.StateDisconnected {
			s.markBroken()
		}
	}

	s.conn, _, err = zk.Connect([]string{z.address}, sessionTimeout,
		zk.WithLogger(silent{}), zk.WithDialer(dialOnce), zk.WithEventCallback(observe))
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}

	select {
	case <-established:
		return s, nil
	case <-s.broken():
		err = errClosed
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	s.close()
	return nil, err
}

// silent discards the library's log, whose errors the requests return too.
type silent struct{}

func (silent) Printf(string, ...any) {}

func (s *session) close() { go s.conn.Close() }

// create creates a znode, and its parent if that is missing.
func (s *session) create(path, value string) error {
	open := zk.WorldACL(zk.PermAll)
	_, err := s.conn.Create(path, []byte(value), zk.FlagPersistent, open)
	if errors.Is(err, zk.ErrNoNode) {
		_, _ = s.conn.Create(parent, nil, zk.FlagPersistent, open) // another writer may be faster
		_, err = s.conn.Create(path, []byte(value), zk.FlagPersistent, open)
	}
	return err
}

// read returns a znode's value and version, after the server has caught up with the leader.
func (s *session) read(path string) (value *string, version int32, err error) {
	err = s.syncs.pass(func() error {
		_, err := s.conn.Sync("/")
		return err
	})
	if err != nil {
		return nil, 0, err
	}

	data, stat, err := s.conn.Get(path)
	if err != nil {
		return nil, 0, err
	}
	return new(string(data)), stat.Version, nil
}

// swap implements compare-and-set with the znode's version.
func (s *session) swap(path, from, to string) error {
	for {
		value, version, err := s.read(path)
		if err != nil {
			return err
		}
		if *value != from {
			return errDiffers
		}

		if _, err := s.conn.Set(path, []byte(to), version); !errors.Is(err, zk.ErrBadVersion) {
			return err
		}
	}
}
