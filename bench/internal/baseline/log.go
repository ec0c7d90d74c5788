package baseline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
)

// Options configure a Log. Zero fields select the defaults.
type Options struct {
	// Dir holds one file per node. It must exist. Required.
	Dir string
	// Nodes is the number of nodes, including the leader. Default 3.
	Nodes int
	// FileBytes is the size of each file, which is preallocated with zeros before the measurement. Default 64 MiB.
	FileBytes int
}

const (
	nodesMax         = 9
	fileBytesMin     = 1 << 20
	fileBytesDefault = 64 << 20
	commandBytesMax  = 1 << 20
)

// WithDefaults returns a copy with zero fields replaced by their defaults.
func (o Options) WithDefaults() Options {
	o.Nodes = cmp.Or(o.Nodes, 3)
	o.FileBytes = cmp.Or(o.FileBytes, fileBytesDefault)
	return o
}

// Validate returns all validation errors. Call it after WithDefaults.
func (o Options) Validate() error {
	var errs valid.Errors
	errs.Check(o.Dir != "", "floor.Dir: empty, need a directory")
	errs.Check(o.Nodes >= 1 && o.Nodes <= nodesMax, "floor.Nodes: %d, need 1 to %d", o.Nodes, nodesMax)
	errs.Check(o.FileBytes >= fileBytesMin, "floor.FileBytes: %d, need at least %d", o.FileBytes, fileBytesMin)
	return errs.Err()
}

// ErrClosed is returned for a Log that was closed.
var ErrClosed = errors.New("floor: closed")

// Log is the leader of a replicated log, with its followers in this process.
type Log struct {
	own       *disk
	followers []*follower
	links     []net.Conn
	work      sync.WaitGroup
	wake      chan struct{} // capacity 1; tells sendLoop to take over sending from a proposer

	mu      sync.Mutex
	sending bool
	next    *frame    // commands waiting to be sent
	last    uint64    // number of commands accepted
	durable []uint64  // number of durable commands per node, leader first
	waiting []waiting // in command order
	err     error
}

// waiting is a pending ProposeBatch call. last is the sequence number of its last command.
type waiting struct {
	last uint64
	done chan error
}

// Start creates the files and connects the nodes.
func Start(o Options) (*Log, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, err
	}
	l := &Log{next: new(frames).empty(), durable: make([]uint64, o.Nodes), wake: make(chan struct{}, 1)}
	if err := l.start(o); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	l.work.Go(l.sendLoop)
	return l, nil
}

func (l *Log) start(o Options) error {
	open := func(node int, done func(uint64, error)) (*disk, error) {
		return openDisk(filepath.Join(o.Dir, fmt.Sprintf("floor-%d", node)), o.FileBytes, done)
	}
	var err error
	if l.own, err = open(1, func(upto uint64, err error) { l.acknowledge(0, upto, err) }); err != nil {
		return err
	}

	for node := 1; node < o.Nodes; node++ {
		f, err := newFollower(func(done func(uint64, error)) (*disk, error) { return open(node+1, done) })
		if err != nil {
			return err
		}
		l.followers = append(l.followers, f)
		conn, err := net.Dial("tcp", f.listener.Addr().String())
		if err != nil {
			return err
		}
		l.links = append(l.links, conn)
		l.work.Go(func() { l.receive(node, conn) })
	}

	return nil
}

// Propose returns when data is durable on a majority.
func (l *Log) Propose(ctx context.Context, data []byte) error {
	one := [1][]byte{data}
	return l.ProposeBatch(ctx, one[:])
}

// ProposeBatch returns when all commands are durable on a majority.
func (l *Log) ProposeBatch(ctx context.Context, commands [][]byte) error {
	for _, data := range commands {
		if len(data) > commandBytesMax {
			return fmt.Errorf("floor: a command of %d bytes exceeds the limit of %d", len(data), commandBytesMax)
		}
	}

	done := make(chan error, 1)
	l.mu.Lock()
	if l.err != nil {
		defer l.mu.Unlock()
		return l.err
	}

	for _, data := range commands {
		l.last++
		l.next.add(data, l.last)
	}

	l.waiting = append(l.waiting, waiting{l.last, done})
	first := !l.sending
	l.sending = true
	l.mu.Unlock()

	if first {
		runtime.Gosched() // let other runnable proposers join the batch
		if l.sendOne() {
			l.wake <- struct{}{} // hand off, so that this proposer does not keep sending others' commands
		}
	}

	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// sendLoop sends the commands that arrived while a proposer was sending.
func (l *Log) sendLoop() {
	for range l.wake {
		for l.sendOne() {
		}
	}
}

// sendOne sends the pending frame to all nodes and reports whether more commands have arrived. Only one goroutine calls
// it at a time: the proposer that set l.sending, or sendLoop after a handoff.
func (l *Log) sendOne() (more bool) {
	l.mu.Lock()
	f := l.next
	if f.isEmpty() || l.err != nil {
		l.sending = false
		l.mu.Unlock()
		return false
	}

	l.next = l.own.spare.empty()
	l.mu.Unlock()

	f.seal()
	for _, conn := range l.links {
		if _, err := conn.Write(f.bytes); err != nil {
			l.fail(err)
		}
	}

	l.own.write(f)
	l.mu.Lock()
	defer l.mu.Unlock()

	l.sending = !l.next.isEmpty() && l.err == nil
	return l.sending
}

// receive reads a follower's acknowledgements.
func (l *Log) receive(node int, conn net.Conn) {
	for {
		upto, err := readAck(conn)
		l.acknowledge(node, upto, err)
		if err != nil {
			return
		}
	}
}

// acknowledge records that the commands through sequence number upto are durable on a node, and completes those that
// are durable on a majority.
func (l *Log) acknowledge(node int, upto uint64, err error) {
	if err != nil {
		l.fail(err)
		return
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return // all callers already got the error
	}

	l.durable[node] = max(l.durable[node], upto)
	var ordered [nodesMax]uint64
	all := ordered[:copy(ordered[:], l.durable)]
	slices.Sort(all)
	committed := all[(len(all)-1)/2] // this many commands are durable on a majority
	for len(l.waiting) > 0 && l.waiting[0].last <= committed {
		l.waiting[0].done <- nil
		l.waiting = l.waiting[1:]
	}
}

// fail stops the log. All pending and future proposals get the first error.
func (l *Log) fail(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return
	}
	l.err = err
	for _, w := range l.waiting {
		w.done <- err
	}
	l.waiting = nil
}

// closeWait is the interval at which Close checks whether the sender has finished.
const closeWait = time.Millisecond

// Close stops the nodes and waits for their goroutines to exit.
func (l *Log) Close() error {
	l.fail(ErrClosed)
	for l.busy() {
		time.Sleep(closeWait)
	}

	close(l.wake)
	var errs []error
	for _, conn := range l.links {
		errs = append(errs, conn.Close())
	}

	for _, f := range l.followers {
		errs = append(errs, f.close())
	}
	l.work.Wait()
	if l.own != nil {
		errs = append(errs, l.own.close())
	}
	return errors.Join(errs...)
}

func (l *Log) busy() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sending
}
