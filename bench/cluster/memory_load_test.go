//go:build !race

package cluster

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// Each client has one connection and its own keys, and keeps memoryDepth writes in flight.
const (
	memoryClients = 64
	memoryDepth   = 16
	// memoryValueDefault is the default value size in bytes. memoryState is the approximate total size of all values.
	memoryValueDefault = 1 << 10
	memoryState        = 32 * mib
	memoryDigits       = 20 // width of the counter at the start of each value
	// memoryKeyOverhead bounds the state machine's overhead per key.
	memoryKeyOverhead = 128
	// memoryLostMax is the maximum number of lost writes that are reported per client.
	memoryLostMax = 10
)

// memoryLoad writes increasing counters, and records the last one sent and the last one acknowledged for each key. Two
// numbers per key are enough to detect lost writes.
type memoryLoad struct {
	valueBytes   int
	clients      []*memoryClient
	acknowledged atomic.Uint64
	stopping     chan struct{}
	clientGroup  sync.WaitGroup
	stopOnce     sync.Once

	mu           sync.Mutex
	errorReplies map[string]uint64 // counts of error replies, keyed by their first word
	err          error             // the first connection error
	failed       chan struct{}     // closed when err is set
}

type memoryClient struct {
	id, valueBytes int
	conn           net.Conn
	in             *bufio.Reader
	sent, acked    []uint64 // the last counter sent and acknowledged, indexed by key number
}

func startMemoryLoad(t *testing.T, address string, valueBytes int) *memoryLoad {
	t.Helper()
	l := &memoryLoad{stopping: make(chan struct{}), failed: make(chan struct{}), errorReplies: map[string]uint64{}}
	l.valueBytes = valueBytes
	keys := max(2*memoryDepth, memoryState/memoryClients/valueBytes)
	for id := range memoryClients {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		l.clients = append(l.clients, &memoryClient{
			id:         id,
			valueBytes: valueBytes,
			conn:       conn,
			in:         bufio.NewReader(conn),
			sent:       make([]uint64, keys),
			acked:      make([]uint64, keys),
		})
	}

	for _, c := range l.clients {
		l.clientGroup.Go(func() {
			if err := c.run(l); err != nil {
				l.fail(fmt.Errorf("client %d: %w", c.id, err))
			}
		})
	}
	return l
}

func (l *memoryLoad) fail(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err == nil {
		l.err = err
		close(l.failed)
	}
}

// stop returns after every write has received a reply.
func (l *memoryLoad) stop() {
	l.stopOnce.Do(func() { close(l.stopping) })
	l.clientGroup.Wait()
}

// errorReplySummary summarizes the replies other than OK.
func (l *memoryLoad) errorReplySummary() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.errorReplies) == 0 {
		return "no error replies"
	}
	return fmt.Sprintf("error replies by type: %v", l.errorReplies)
}

// stateBytes returns an upper bound on the size of the state: keys, values and the overhead per key.
func (l *memoryLoad) stateBytes() int64 {
	return int64(memoryClients * len(l.clients[0].sent) * (l.valueBytes + memoryKeyOverhead))
}

func (c *memoryClient) key(k int) string { return fmt.Sprintf("c%02d-k%04d", c.id, k) }

// run keeps memoryDepth writes in flight until the load stops.
func (c *memoryClient) run(l *memoryLoad) error {
	padding := strings.Repeat("x", c.valueBytes-memoryDigits)
	out := bufio.NewWriter(c.conn)
	send := func(k int) error {
		c.sent[k]++
		key := c.key(k)
		_, err := fmt.Fprintf(out, "*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n%0*d%s\r\n", len(key), key, c.valueBytes,
			memoryDigits, c.sent[k], padding)
		return err
	}

	var oldestWrite, nextWrite int // sequence numbers of the oldest write in flight and of the next write
	for running := true; running || oldestWrite < nextWrite; {
		for running && nextWrite-oldestWrite < memoryDepth {
			if err := send(nextWrite % len(c.sent)); err != nil {
				return err
			}
			nextWrite++
		}
		if c.in.Buffered() == 0 { // send one batch of writes per batch of replies
			if err := out.Flush(); err != nil {
				return err
			}
		}
		if err := c.conn.SetDeadline(time.Now().Add(testTimeout)); err != nil {
			return err
		}

		line, err := c.in.ReadString('\n')
		if err != nil {
			return err
		}
		if k := oldestWrite % len(c.sent); line == "+OK\r\n" {
			c.acked[k] = c.sent[k] // there are more keys than writes in flight, so k had only this write in flight
			l.acknowledged.Add(1)
		} else {
			errorType, _, _ := strings.Cut(strings.TrimSpace(line), " ")
			l.mu.Lock()
			l.errorReplies[errorType]++
			l.mu.Unlock()
		}

		oldestWrite++
		select {
		case <-l.stopping:
			running = false
		default:
		}
	}
	return nil
}

// check reads all keys after the load has stopped. It returns the number of acknowledged writes, and an error for each
// key whose value is older than the last acknowledged write or was never sent.
func (l *memoryLoad) check(address string) (acknowledged uint64, lost []error) {
	var readers sync.WaitGroup
	var mu sync.Mutex
	for _, c := range l.clients {
		readers.Go(func() {
			clientErrs, err := c.check(address)
			if err != nil {
				clientErrs = append(clientErrs, fmt.Errorf("read the keys of client %d: %w", c.id, err))
			}
			mu.Lock()
			defer mu.Unlock()
			lost = append(lost, clientErrs[:min(len(clientErrs), memoryLostMax)]...)
		})
	}
	readers.Wait()
	return l.acknowledged.Load(), lost
}

func (c *memoryClient) check(address string) (lost []error, err error) {
	conn, err := net.DialTimeout("tcp", address, testTimeout)
	if err != nil {
		return lost, err
	}
	defer func() { _ = conn.Close() }()

	if err := conn.SetDeadline(time.Now().Add(2 * testTimeout)); err != nil {
		return lost, err
	}
	in := bufio.NewReader(conn)
	out := bufio.NewWriter(conn)
	var unreadKeys []int
	for k := range c.sent {
		unreadKeys = append(unreadKeys, k)
	}

	for len(unreadKeys) > 0 {
		for _, k := range unreadKeys {
			key := c.key(k)
			if _, err := fmt.Fprintf(out, "*2\r\n$3\r\nGET\r\n$%d\r\n%s\r\n", len(key), key); err != nil {
				return lost, err
			}
		}
		if err := out.Flush(); err != nil {
			return lost, err
		}

		retryKeys := unreadKeys[:0]
		for _, k := range unreadKeys {
			got, err := readCounter(in, c.valueBytes)
			if err != nil && strings.HasPrefix(err.Error(), "-TRYAGAIN ") { // retry on a busy host
				retryKeys = append(retryKeys, k)
				continue
			}
			if err != nil {
				return lost, fmt.Errorf("%s: %w", c.key(k), err)
			}
			if got < c.acked[k] || got > c.sent[k] {
				lost = append(lost, fmt.Errorf("key %s has counter %d, want between %d (last acknowledged) and %d (last sent)",
					c.key(k), got, c.acked[k], c.sent[k]))
			}
		}
		unreadKeys = retryKeys
	}
	return lost, nil
}

// readCounter reads the reply to a GET and returns the counter at the start of the value, or 0 for a missing key.
func readCounter(in *bufio.Reader, valueBytes int) (uint64, error) {
	line, err := in.ReadString('\n')
	if err != nil {
		return 0, err
	}
	switch line = strings.TrimSpace(line); {
	case line == "$-1" || line == "_":
		return 0, nil
	case line != "$"+strconv.Itoa(valueBytes):
		return 0, errors.New(line)
	}
	value := make([]byte, valueBytes+2)
	if _, err := io.ReadFull(in, value); err != nil {
		return 0, err
	}
	return strconv.ParseUint(string(value[:memoryDigits]), 10, 64)
}
