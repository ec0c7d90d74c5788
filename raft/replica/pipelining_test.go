package replica_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/resp"
	logmem "github.com/raftmark/raftmark/storage/mem"
)

// clientPort connects a replica's admission window to pipelining clients, as package server does, but in virtual time.
// Each request is a number, and proposes that many bytes.
type clientPort struct {
	leader   *node
	accepted chan net.Conn
	close    func()
	// turn, if not nil, lets writes reach the replica one at a time, a microsecond apart. Otherwise, the Go scheduler
	// decides how many of the writes of one instant share an fsync.
	turn chan struct{}
}

func (p *clientPort) Addr() net.Addr { return nil }

func (p *clientPort) Accept() (net.Conn, error) {
	if conn, ok := <-p.accepted; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (p *clientPort) Close() error {
	p.close()
	return nil
}

// clientWrite is a request of a clientPort.
type clientWrite struct {
	call     resp.Call
	proposal replica.Proposal
}

func (w *clientWrite) AppendReply(dst []byte, _ resp.Protocol) []byte {
	if w.proposal.Err != nil {
		return resp.AppendError(dst, w.proposal.Err.Error())
	}
	return resp.AppendOK(dst)
}

func (p *clientPort) Serve(c *resp.Conn, args [][]byte) {
	size, _ := strconv.Atoi(string(args[0]))
	w := &clientWrite{call: resp.Call{WindowBytes: size + raft.EntryOverheadBytes}}
	if !c.Begin(&w.call, w, size) {
		return
	}

	if p.turn != nil {
		p.turn <- struct{}{}
		time.Sleep(time.Microsecond)
		<-p.turn
	}

	w.proposal = replica.Proposal{
		Data:     make([]byte, size),
		Admitted: w.call.InWindow(),
		Done:     func(*replica.Proposal) { w.call.Complete(0) },
	}
	p.leader.Propose(&w.proposal)
}

// pipe sends count writes on a new connection without waiting for replies, and fails the test at the first error.
func (p *clientPort) pipe(t *testing.T, size, count int) {
	client, server := net.Pipe()
	defer client.Close()
	p.accepted <- server
	go fmt.Fprint(client, strings.Repeat(strconv.Itoa(size)+"\r\n", count))

	replies := bufio.NewReader(client)
	for i := range count {
		if reply, err := replies.ReadString('\n'); reply != "+OK\r\n" {
			t.Errorf("write %d of %d B: got %q, %v, want OK", i, size, reply, err)
			return
		}
	}
}

// withClientPort runs a test against a single node with the given disk.
func withClientPort(t *testing.T, disk narrowDisk, test func(*testing.T, *clientPort)) {
	window := new(resp.Window)
	options := replica.Options{ProposalTimeout: resp.DefaultRequestTimeout, OnAdmissionWindow: window.Resize}
	withClusterOptions(t, 1, logmem.Options{}, options, func(c *cluster) {
		disk.Log = c.crash(1)
		c.options.Log = disk
		c.start(1, disk.Log)

		port := &clientPort{accepted: make(chan net.Conn)}
		port.close = sync.OnceFunc(func() { close(port.accepted) })
		_, port.leader = c.leader()
		c.mustPropose(port.leader, "first")

		server, err := resp.NewServer(port, port, resp.Options{Window: window})
		if err != nil {
			c.t.Fatal(err)
		}
		defer server.Close()
		go func() { _ = server.Serve() }()

		test(c.t, port)
	})
}

// bulkLoad is an import of bulkLoadBytes through pipelining connections.
type bulkLoad struct {
	disk          narrowDisk
	size, loaders int
}

const (
	bulkLoadBytes = 16 << 20
	smallWrites   = 5 // concurrently with the load
)

// forEachBulkLoad runs a subtest per load, each with a new node.
func forEachBulkLoad(t *testing.T, test func(*testing.T, *clientPort, bulkLoad)) {
	for name, disk := range map[string]narrowDisk{
		"2 MB/s":             {perByte: 500},
		"5 MB/s, slow fsync": {perByte: 200, fsync: 100 * time.Millisecond},
	} {
		for _, size := range []int{16 << 10, 256 << 10} {
			for _, loaders := range []int{1, 4} {
				t.Run(fmt.Sprintf("%s, %d B, %d loaders", name, size, loaders), func(t *testing.T) {
					withClientPort(t, disk, func(t *testing.T, port *clientPort) {
						test(t, port, bulkLoad{disk, size, loaders})
					})
				})
			}
		}
	}
}

// run sends the load and a few small writes. It fails the test if a write fails, or if the load takes longer than the
// disk needs for its bytes and the given number of fsyncs. Pacing must therefore never leave the disk idle.
func (b bulkLoad) run(t *testing.T, port *clientPort, fsyncs int) {
	began := time.Now()
	var loads sync.WaitGroup
	for range b.loaders {
		loads.Go(func() { port.pipe(t, b.size, bulkLoadBytes/b.size/b.loaders) })
	}
	loads.Go(func() {
		for range smallWrites {
			port.pipe(t, 1, 1)
		}
	})
	loads.Wait()

	const headers = 20 * time.Millisecond // for writing the entries' headers
	want := bulkLoadBytes*b.disk.perByte + time.Duration(fsyncs)*b.disk.fsync + headers
	if took := time.Since(began); took > want {
		t.Errorf("the load took %v, want at most %v", took, want)
	}
}

func TestBulkLoadsAreSlowedDownButNotRejected(t *testing.T) {
	forEachBulkLoad(t, func(t *testing.T, port *clientPort, load bulkLoad) {
		port.turn = make(chan struct{}, 1)

		// The target latency covers two fsyncs, and what the disk writes in an eighth of the timeout. The window may
		// average a tenth less, and holds only whole writes. Two consecutive fsyncs commit a whole window.
		window := int(resp.DefaultRequestTimeout / 8 / load.disk.perByte)
		writesPerWindow := window * 9 / 10 / load.size
		writes := bulkLoadBytes / load.size
		load.run(t, port, (2*writes+writesPerWindow-1)/writesPerWindow)
	})
}

// Without turns, new writes race with the writer and the applier. At worst, each one then has its own fsync.
func TestBulkLoadsAreNotRejectedInAnySchedule(t *testing.T) {
	forEachBulkLoad(t, func(t *testing.T, port *clientPort, load bulkLoad) {
		load.run(t, port, bulkLoadBytes/load.size+smallWrites)
	})
}

func TestAdmittedProposalsAreNotRejectedByTheWindow(t *testing.T) {
	withClientPort(t, narrowDisk{perByte: 500}, func(t *testing.T, port *clientPort) {
		var pending sync.WaitGroup
		for range 16 {
			pending.Add(1)
			port.leader.Propose(&replica.Proposal{
				Data:     make([]byte, 256<<10),
				Admitted: true,
				Done: func(p *replica.Proposal) {
					defer pending.Done()
					if p.Err != nil {
						t.Errorf("got %v, want no error", p.Err)
					}
				},
			})
		}
		pending.Wait()
	})
}

// A former leader proposes its backlog if it wins the next election, so the window must limit that backlog.
func TestWindowLastsWhileAFormerLeaderKeepsProposals(t *testing.T) {
	var lifted atomic.Bool // only a former leader announces 0
	options := replica.Options{
		ProposalTimeout: resp.DefaultRequestTimeout,
		OnAdmissionWindow: func(bytes int) {
			if bytes == 0 {
				lifted.Store(true)
			}
		},
	}

	withClusterOptions(t, 3, logmem.Options{SyncDelay: time.Millisecond}, options, func(c *cluster) {
		id, leader := c.leader()
		lifted.Store(false)

		var transfer sync.WaitGroup
		defer transfer.Wait()
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()

		transfer.Go(func() { _ = leader.Transfer(ctx, id%3+1) }) // its outcome stays unknown

		for leader.Status().Role == raft.Leader {
			time.Sleep(100 * time.Microsecond)
		}
		c.setLinksUp(id, false)
		synctest.Wait()
		if lifted.Load() {
			c.t.Error("the window was lifted while proposals wait for the next leader")
		}

		if _, err := leader.ProposeWait(ctx, []byte("during")); !errors.Is(err, raft.ErrNotLeader) {
			c.t.Errorf("got %v, want ErrNotLeader", err)
		}
		if !lifted.Load() {
			c.t.Error("a node that rejects proposals still has a window")
		}
	})
}

func TestRefillBeforeTheApplierReportsDoesNotInflateTheWindow(t *testing.T) {
	const initialWindow = 1 << 20
	const want = 1_500_000 // what the disk commits in half of the timeout
	var window atomic.Int64
	options := replica.Options{
		ProposalTimeout:   resp.DefaultRequestTimeout,
		OnAdmissionWindow: func(bytes int) { window.Store(int64(bytes)) },
	}

	withClusterOptions(t, 1, logmem.Options{}, options, func(c *cluster) {
		disk := narrowDisk{Log: c.crash(1), perByte: 500}
		c.options.Log = disk
		c.start(1, disk.Log)
		_, leader := c.leader()
		c.mustPropose(leader, "first")

		refilled := make(chan struct{})
		refill := &replica.Proposal{
			Data:     make([]byte, 16<<10),
			Admitted: true,
			Done:     func(*replica.Proposal) { close(refilled) },
		}

		leader.Propose(&replica.Proposal{
			Data:     make([]byte, initialWindow),
			Admitted: true,
			Done: func(*replica.Proposal) {
				leader.Propose(refill)
				time.Sleep(time.Millisecond) // the loop appends the refill before the applier reports
			},
		})

		<-refilled
		synctest.Wait()

		if got := window.Load(); got > want {
			c.t.Errorf("at 2 MB/s: got a window of %d B, want at most %d", got, want)
		}
	})
}
