package product

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	// firstAttempt is the timeout of a request in the first round of Verify. It doubles after each timeout.
	firstAttempt = 2 * time.Second
	// graceShare is the fraction of the time limit for which Verify tolerates wrong reads, which may be merely stale.
	graceShare = 20
)

// Verify checks that a cluster reads what it has written, and finds no value for another key. Otherwise, a mistake in
// a system file would be reported as lost writes. It writes two new keys, so that it also detects a request that
// ignores the key. It does so at every node that acknowledges writes, because a follower's rejection may look like a
// success. ctx must have a deadline.
//
// Unless exact is set, Verify accepts text after the value and an error for a missing key, as a benchmark does.
func Verify(ctx context.Context, p Product, c Cluster, nodes []Node, exact bool) error {
	v := &verifier{Product: p, cluster: c, exact: exact, id: newID(), within: firstAttempt, suspects: map[int]bool{}}
	deadline, _ := ctx.Deadline()
	grace := time.Until(deadline) / graceShare
	var wrongSince time.Time
	var last error
	return Until(ctx, func() error {
		began := time.Now()
		written, err := v.round(ctx, nodes)

		// An interrupted round is not a success, because it skips nodes. An earlier error is more informative.
		err = cmp.Or(err, ctx.Err())
		if err == nil || last == nil || (!errors.Is(err, context.DeadlineExceeded) && !await.Expired(ctx)) {
			last = err
		}

		switch {
		case !written:
			v.id = newID() // a sharded server may have assigned the keys to different nodes
		case err == nil || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, errApart):
		case wrongSince.IsZero():
			wrongSince = time.Now()
		case began.Sub(wrongSince) > grace:
			return Fatal(last)
		}
		return last
	})
}

func newID() string { return strings.ToLower(rand.Text()[:12]) }

// errApart marks a node that does not find a write that another node finds. It may only be lagging.
var errApart = errors.New("another node finds the value")

type verifier struct {
	Product
	cluster  Cluster
	exact    bool
	id       string
	writer   int           // the node that acknowledged the current keys
	suspects map[int]bool  // the nodes that returned a wrong value, and have not read correctly since
	absent   string        // the last reply for a key that was never written
	within   time.Duration // the timeout of a request
	seen     ExchangeError // the request and the reply of the last successful operation
}

func (v *verifier) key(name string) []byte {
	return fmt.Appendf(nil, "raftmark:check:%s:%d%s", v.id, v.writer, name)
}

// value returns a value that all drivers send unchanged.
func (v *verifier) value(name string) []byte { return []byte(name + "-" + v.id + "-raftmark.check") }

// round writes the keys at each node that accepts them, and reads them back.
func (v *verifier) round(ctx context.Context, nodes []Node) (written bool, err error) {
	for i, n := range nodes {
		v.writer = n.ID
		failed := v.on(ctx, n, func(do func(*loadgen.Op) error) (err error) {
			for _, name := range []string{"a", "b"} {
				if err == nil {
					err = do(&loadgen.Op{Kind: loadgen.Set, Key: v.key(name), Value: v.value(name)})
				}
			}
			return err
		})

		switch {
		case failed == nil:
			everywhere := !written && n.Dir != "" // running servers may have replicas that are delayed on purpose
			if err = v.read(ctx, slices.Concat(nodes[i:], nodes[:i]), v.seen.Reply, everywhere); err != nil {
				return true, err
			}
			written = true
		case written && errors.Is(failed, context.DeadlineExceeded):
			return true, v.skip(failed)
		case written:
		case IsFatal(failed):
			return false, Locate(v.Product, v.field("write"), failed)
		case err == nil || IsRefused(err): // followers are expected to refuse
			err = Locate(v.Product, v.field("write"), failed)
		}
	}

	return written, err
}

// read returns the error of the first node, unless any node reads correctly. If everywhere is set, the other nodes must
// also read correctly, reject the read, or be on standby.
func (v *verifier) read(ctx context.Context, nodes []Node, acknowledgement string, everywhere bool) error {
	var first, apart error
	found := false
	for _, n := range nodes {
		err := v.on(ctx, n, func(do func(*loadgen.Op) error) error {
			for _, name := range []string{"a", "b"} {
				op, want := &loadgen.Op{Kind: loadgen.Get, Key: v.key(name)}, v.value(name)
				if err := do(op); err != nil {
					return fmt.Errorf("%w, after %s", err, v.write(acknowledgement))
				}

				if !bytes.HasPrefix(op.Value, want) || (v.exact && len(op.Value) > len(want)) {
					err := v.wrong(op, fmt.Sprintf("want %q after %s", want, v.write(acknowledgement)))
					if everywhere && op.Value == nil && n.ID != v.writer && v.standby(do) {
						delete(v.suspects, n.ID)
						return err
					}
					v.suspects[n.ID] = true
					apart = fmt.Errorf("node %d: %w; %w: check that the read has ok, and that start%s forms one cluster",
						n.ID, err, errApart, v.at("start"))
					return err
				}
			}

			op := &loadgen.Op{Kind: loadgen.Get, Key: v.key("absent")}
			if err := do(op); err != nil && (v.exact || IsFatal(err)) {
				return err
			} else if err == nil && op.Value != nil {
				v.suspects[n.ID] = true
				return v.wrong(op, "but it was never written: set missing")
			}

			v.absent = v.seen.Reply
			delete(v.suspects, n.ID)
			return nil
		})

		if err = Locate(v.Product, v.field("read"), err); (err == nil && !everywhere) || (!found && IsFatal(err)) {
			return err
		}
		if found && errors.Is(err, context.DeadlineExceeded) {
			return cmp.Or(Locate(v.Product, v.field("read"), apart), v.skip(err))
		}

		first = cmp.Or(first, err)
		found = found || err == nil
	}

	if found {
		return Locate(v.Product, v.field("read"), apart)
	}
	return first
}

// standby reports whether a node that has just found no value does so by design, as a witness does. Such a node rejects
// writes. If it rejects a write with its reply to the read, and that reply differs from the one for a missing key, then
// the system file mistakes a rejection for a missing key.
func (v *verifier) standby(do func(*loadgen.Op) error) bool {
	if v.LeaderUnknown {
		return false
	}
	reply := v.seen.Reply
	err := do(&loadgen.Op{Kind: loadgen.Set, Key: v.key("c"), Value: v.value("c")})
	var rejection *ExchangeError
	return err != nil && (reply == v.absent || !errors.As(err, &rejection) || rejection.Reply != reply)
}

// skip returns nil if the remaining nodes can be skipped after a timeout, as for followers that never reply.
func (v *verifier) skip(timeout error) error {
	if len(v.suspects) > 0 {
		return timeout
	}
	return nil
}

// at returns the position of a key in parentheses, or "" if it is unknown.
func (v *verifier) at(key string) string {
	if v.Position == nil || v.Position(key) == v.Position("") {
		return ""
	}
	return " (" + v.Position(key) + ")"
}

// field returns the key of the system file that implements an operation.
func (v *verifier) field(operation string) string {
	if v.Position != nil && v.Position(operation) == v.Position("") {
		return "client"
	}
	return operation
}

// write describes the write, because the mistake may be there.
func (v *verifier) write(reply string) string {
	return fmt.Sprintf("the write%s got %.100s, which counts as ok%s", v.at(v.field("write")), oneLine(reply),
		v.at("write.ok"))
}

func (v *verifier) wrong(op *loadgen.Op, want string) error {
	e, got := v.seen, fmt.Sprintf("the value%s %.80q", v.at("read.value"), op.Value)
	if op.Value == nil {
		got = fmt.Sprintf("no value%s in %.100s", v.at("read.value"), oneLine(e.Reply))
	}
	e.Err = fmt.Errorf("the read of key %s found %s, %s", op.Key, got, want)
	return &e
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// on connects to a node, and passes a function that executes an operation there.
func (v *verifier) on(ctx context.Context, n Node, use func(do func(*loadgen.Op) error) error) error {
	conn, err := v.cluster.Dial(ctx, n)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // the outcome is already known

	if o, ok := conn.(Observable); ok {
		o.Observe(func(request, reply string) { v.seen = ExchangeError{Request: request, Reply: reply} })
	}

	return use(func(op *loadgen.Op) error {
		attempt, cancel := context.WithTimeout(ctx, v.within)
		defer cancel()
		err := conn.Do(attempt, op)
		if err != nil && await.Expired(attempt) && !await.Expired(ctx) {
			v.within *= 2
		}
		return err
	})
}
