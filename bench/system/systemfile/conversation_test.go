package systemfile

import (
	"bufio"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
)

// dialogue is a client of orderedFile with one connection, whose server side the test plays.
type dialogue struct {
	t      *testing.T
	clock  loadgen.Clock
	target *failover.Target
	server net.Conn
	lines  *bufio.Scanner
}

// newDialogue returns after a first write, so that later operations start without a goroutine.
func newDialogue(t *testing.T) *dialogue {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))(t)
	defer listener.Close()
	cluster, nodes, err := parse(t, orderedFile+"connections: 1\n").Attach(nil, []string{listener.Addr().String()})
	must(0, err)(t)
	t.Cleanup(func() { _ = cluster.Close() })

	d := &dialogue{t: t, clock: clock.New()}
	d.target = failover.New(nodes, cluster.Dial, d.clock)
	t.Cleanup(func() { _ = d.target.Close() })

	first := d.submit(loadgen.Set, "first", "v", time.Hour)
	d.server = must(listener.Accept())(t)
	t.Cleanup(func() { _ = d.server.Close() })
	d.lines = bufio.NewScanner(d.server)
	d.answer("SET first v", "+OK\r\n")
	d.answer("WAIT 1 0", ":1\r\n")
	d.expect(first, loadgen.OK, 1)
	return d
}

func (d *dialogue) submit(kind loadgen.OpKind, key, value string, timeout time.Duration) chan *loadgen.Op {
	done := make(chan *loadgen.Op, 1)
	op := &loadgen.Op{Kind: kind, Key: []byte(key), Value: []byte(value), Deadline: d.clock.Now() + timeout}
	d.target.Hold()
	d.target.Submit(op, func(op *loadgen.Op) {
		done <- op
		close(done) // a second completion panics
	})
	d.target.Flush()
	return done
}

// answer reads one command, and writes the reply.
func (d *dialogue) answer(command, reply string) {
	d.t.Helper()
	d.lines.Scan() // the number of arguments
	for want := range strings.FieldsSeq(command) {
		d.lines.Scan() // the length
		if !d.lines.Scan() || d.lines.Text() != want {
			d.t.Fatalf("got argument %.40q, want %.40q", d.lines.Text(), want)
		}
	}
	must(io.WriteString(d.server, reply))(d.t)
}

func (d *dialogue) expect(done chan *loadgen.Op, outcome loadgen.Outcome, attempts int) *loadgen.Op {
	d.t.Helper()
	op := <-done
	if op.Outcome != outcome || int(op.Attempts) != attempts {
		d.t.Fatalf("%s: got %v after %d attempts (%v), want %v after %d",
			op.Key, op.Outcome, op.Attempts, op.Err, outcome, attempts)
	}
	return op
}

func TestStartedWriteIsRepeatedOnlyAfterARefusal(t *testing.T) {
	d := newDialogue(t)

	// The node serves another write in the meantime, so the client sends no probe after the refusal.
	other := d.submit(loadgen.Set, "other", "v", time.Hour)
	d.answer("SET other v", "+OK\r\n")
	d.answer("WAIT 1 0", "")
	refused := d.submit(loadgen.Set, "a", "v", time.Hour)
	d.answer("SET a v", ":1\r\n-MOVED 0 other\r\n")
	d.expect(other, loadgen.OK, 1)

	d.answer("SET a v", "+OK\r\n")
	d.answer("WAIT 1 0", ":1\r\n")
	d.expect(refused, loadgen.OK, 2)

	unconfirmed := d.submit(loadgen.Set, "b", "v", time.Hour)
	d.answer("SET b v", "+OK\r\n")
	d.answer("WAIT 1 0", "-MOVED 0 other\r\n")
	d.expect(unconfirmed, loadgen.Unknown, 1)
}

func TestLateReplyReachesNoOtherOperation(t *testing.T) {
	d := newDialogue(t)
	before := d.submit(loadgen.Get, "before", "", time.Hour)
	d.expect(d.submit(loadgen.Set, "late", "v", time.Millisecond), loadgen.Unknown, 1)
	after := d.submit(loadgen.Get, "after", "", time.Hour)

	d.answer("GET before", "+before\r\n")
	d.answer("SET late v", "+OK\r\n")
	d.answer("GET after", "+after\r\n")
	for _, read := range []chan *loadgen.Op{before, after} {
		if op := d.expect(read, loadgen.OK, 1); string(op.Value) != string(op.Key) {
			t.Errorf("GET %s returned %q", op.Key, op.Value)
		}
	}
}

func TestServiceTimeRunsFromTheFirstRequestToTheLastReply(t *testing.T) {
	d := newDialogue(t)
	done := make(chan *loadgen.Op, 1)
	op := &loadgen.Op{Kind: loadgen.Set, Key: []byte("a"), Value: []byte("v"), Deadline: d.clock.Now() + time.Hour}
	submitted := d.clock.Now()
	d.target.Submit(op, func(op *loadgen.Op) { done <- op })

	d.answer("SET a v", "")
	received := d.clock.Now()
	must(io.WriteString(d.server, "+OK\r\n"))(t)
	d.answer("WAIT 1 0", "")
	confirmed := d.clock.Now()
	must(io.WriteString(d.server, ":1\r\n"))(t)

	d.expect(done, loadgen.OK, 1)
	if times := []time.Duration{submitted, op.Sent, received, confirmed, op.Done}; !slices.IsSorted(times) {
		t.Errorf("submitted, sent, received, confirmed and done at %v, want that order", times)
	}
}

func TestFollowUpDoesNotWaitForAPartialReply(t *testing.T) {
	d := newDialogue(t)
	write := d.submit(loadgen.Set, "a", "v", time.Hour)
	d.answer("SET a v", "")
	read := d.submit(loadgen.Get, "a", "", time.Hour)
	d.answer("GET a", "+OK\r\n$1\r\n")
	d.answer("WAIT 1 0", "v\r\n:1\r\n")
	d.expect(write, loadgen.OK, 1)
	d.expect(read, loadgen.OK, 1)
}

func TestFullSocketNeitherBlocksNorCorruptsRequests(t *testing.T) {
	d := newDialogue(t)
	value := strings.Repeat("v", 15_000)
	writes := make([]chan *loadgen.Op, 1000) // more than the socket buffers hold
	for i := range writes {
		writes[i] = d.submit(loadgen.Set, "k", value, time.Hour)
	}
	for range writes {
		d.answer("SET k "+value, "")
	}

	must(0, d.target.Close())(t)
	for _, write := range writes {
		d.expect(write, loadgen.Unknown, 1)
	}
}

// A large value is sent by Do, and a small one by Start.
func TestEarlyWriteIsSentWhenDue(t *testing.T) {
	d := newDialogue(t)
	for _, value := range []string{"v", strings.Repeat("v", 20<<10)} {
		due := d.clock.Now() + 20*time.Millisecond
		op := &loadgen.Op{Kind: loadgen.Set, Key: []byte("k"), Value: []byte(value), Intended: due}
		op.Deadline = due + time.Hour
		done := make(chan *loadgen.Op, 1)
		go d.target.Submit(op, func(op *loadgen.Op) { done <- op })

		d.answer("SET k "+value, "+OK\r\n")
		arrived := d.clock.Now()
		d.answer("WAIT 1 0", ":1\r\n")
		if d.expect(done, loadgen.OK, 1); min(arrived, op.Sent) < due {
			t.Errorf("%d bytes: sent at %v and received at %v, want both from %v on", len(value), op.Sent, arrived, due)
		}
	}
}
