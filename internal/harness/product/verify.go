package product

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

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
// ignores the key. ctx must have a deadline.
//
// Unless exact is set, Verify accepts text after the value and an error for a missing key, as a benchmark does.
func Verify(ctx context.Context, p Product, c Cluster, nodes []Node, exact bool) error {
	id := strings.ToLower(rand.Text()[:12])
	v := &verifier{Product: p, cluster: c, exact: exact, id: id, within: firstAttempt}
	deadline, _ := ctx.Deadline()
	grace := time.Until(deadline) / graceShare
	var wrongSince time.Time
	var last error
	return Until(ctx, func() error {
		began := time.Now()
		written, err := v.round(ctx, nodes)
		if err == nil || last == nil || ctx.Err() == nil { // an interrupted round is less informative
			last = err
		}
		switch {
		case !written || err == nil || errors.Is(err, context.DeadlineExceeded):
		case wrongSince.IsZero():
			wrongSince = time.Now()
		case began.Sub(wrongSince) > grace:
			return Fatal(last)
		}
		return last
	})
}

type verifier struct {
	Product
	cluster Cluster
	exact   bool
	id      string
	within  time.Duration // the timeout of a request
	seen    ExchangeError // the request and the reply of the last successful operation
}

func (v *verifier) key(name string) []byte { return []byte("raftmark:check:" + v.id + ":" + name) }

// value returns a value that all drivers send unchanged.
func (v *verifier) value(name string) []byte { return []byte(name + "-" + v.id + "-raftmark.check") }

// round writes the keys at the first node that accepts them, and reads them at that node or another.
func (v *verifier) round(ctx context.Context, nodes []Node) (written bool, err error) {
	for i, n := range nodes {
		failed := v.on(ctx, n, func(do func(*loadgen.Op) error) (err error) {
			for _, name := range []string{"a", "b"} {
				if err == nil {
					err = do(&loadgen.Op{Kind: loadgen.Set, Key: v.key(name), Value: v.value(name)})
				}
			}
			return err
		})
		if failed == nil {
			return true, v.read(ctx, append(nodes[i:len(nodes):len(nodes)], nodes[:i]...), v.seen.Reply)
		}
		if err == nil || IsRefused(err) || IsFatal(failed) { // followers are expected to refuse
			err = Locate(v.Product, v.field("write"), failed)
		}
		if IsFatal(err) {
			break
		}
	}
	return false, err
}

// read returns nil if any node reads correctly, and otherwise the error of the first.
func (v *verifier) read(ctx context.Context, nodes []Node, acknowledgement string) (first error) {
	for _, n := range nodes {
		err := v.on(ctx, n, func(do func(*loadgen.Op) error) error {
			for _, name := range []string{"a", "b"} {
				op, want := &loadgen.Op{Kind: loadgen.Get, Key: v.key(name)}, v.value(name)
				if err := do(op); err != nil {
					return fmt.Errorf("%w, after %s", err, v.write(acknowledgement))
				}
				if !bytes.HasPrefix(op.Value, want) || v.exact && len(op.Value) > len(want) {
					return v.wrong(op, fmt.Sprintf("want %q after %s", want, v.write(acknowledgement)))
				}
			}
			op := &loadgen.Op{Kind: loadgen.Get, Key: v.key("absent")}
			if err := do(op); err != nil && (v.exact || IsFatal(err)) {
				return err
			} else if err == nil && op.Value != nil {
				return v.wrong(op, "but it was never written: set missing")
			}
			return nil
		})
		if err = Locate(v.Product, v.field("read"), err); err == nil || IsFatal(err) {
			return err
		}
		first = cmp.Or(first, err)
	}
	return first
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
	if v.Position == nil {
		return "an acknowledged write"
	}
	return fmt.Sprintf("the write (%s) got %.100s", v.Position(v.field("write")), oneLine(reply))
}

func (v *verifier) wrong(op *loadgen.Op, want string) error {
	e, got := v.seen, fmt.Sprintf("the value %.80q", op.Value)
	if op.Value == nil {
		got = fmt.Sprintf("no value in %.100s", oneLine(e.Reply))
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
		if err != nil && attempt.Err() != nil && ctx.Err() == nil {
			v.within *= 2
		}
		return err
	})
}
