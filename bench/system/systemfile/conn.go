package systemfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
	"github.com/raftmark/raftmark/loadgen"
)

// operation holds the requests that implement a write, a read or a compare-and-set.
type operation struct {
	request *request
	then    []*request
	missing *expr.Expr // for reads: true if the key does not exist
	rawKey  bool       // an HTTP or gRPC request has {{key}} without a filter
	result  *expr.Expr // the value of a read, or whether a compare-and-set swapped
}

// conn executes operations over HTTP, gRPC or RESP. It implements [product.Conn], and reconnects automatically.
type conn struct {
	driver.Client
	spare driver.Client // the second connection of Pipelines if Client has only one; otherwise nil
	scope scope
	login func(context.Context, *request, product.Node) error
	// unchecked disables the validation of replies, for calibration.
	unchecked bool
	see       func(request, reply string) // may be nil

	conversations sync.Pool // of *pooledConversation
}

var _ interface {
	product.Observable
	product.Starter
	product.Pipeliner
} = (*conn)(nil)

// Close implements [product.Conn].
func (c *conn) Close() error {
	if c.spare == nil {
		return c.Client.Close()
	}
	return errors.Join(c.Client.Close(), c.spare.Close())
}

// Observe implements [product.Observable].
func (c *conn) Observe(see func(request, reply string)) { c.see = c.scope.sanitized(see) }

// prepare renders the first request of an operation into x.
func (c *conn) prepare(ctx context.Context, op *loadgen.Op, x *exchange) error {
	o := c.scope.operations[op.Kind]
	s := c.scope
	if o == nil {
		return product.Fatal(product.Refused(fmt.Errorf("%s has no request for %v operations", s.source, op.Kind)))
	}
	s.key = string(op.Key)
	if o.rawKey && strings.ContainsFunc(s.key, needsEscape) {
		return product.Fatal(product.Refused(fmt.Errorf("%s: %s: the key %.60q needs escaping: use a key prefix of "+
			"letters, digits and -_.:/, or the filter url, json or base64", s.source, o.request.field, s.key)))
	}
	if op.Kind.Writes() && s.textValues {
		s.value, s.old = driver.Text(op.Value), driver.Text(op.Old)
	} else if op.Kind.Writes() {
		s.value, s.old = string(op.Value), string(op.Old)
	}

	if err := c.login(ctx, o.request, s.node); err != nil {
		return err
	}
	x.scope = s
	return x.prepare(o.request)
}

// Pipelines implements [product.Pipeliner] for RESP. It omits the follow-up ("then") requests, because waiting for
// their replies would serialize the pipeline.
func (c *conn) Pipelines(ctx context.Context, a, b []*loadgen.Op) {
	for _, op := range slices.Concat(a, b) {
		op.Outcome = loadgen.Failed // unless it is sent
	}

	// A pool gives a write and another request different connections.
	write := &loadgen.Op{Kind: loadgen.Set, Closed: true}
	_ = c.With(ctx, write, func(first driver.Sender) error { // an error means that nothing was sent
		return cmp.Or(c.spare, c.Client).With(ctx, nil, func(second driver.Sender) error {
			var both sync.WaitGroup
			both.Go(func() { c.pipeline(ctx, first.(driver.Pipeliner), a) })
			both.Go(func() { c.pipeline(ctx, second.(driver.Pipeliner), b) })
			both.Wait()
			return nil
		})
	})
}

// pipeline sends the operations, and updates their outcomes.
func (c *conn) pipeline(ctx context.Context, to driver.Pipeliner, ops []*loadgen.Op) {
	exchanges := make([]exchange, len(ops))
	requests := make([]driver.Request, len(ops))
	for i, op := range ops {
		if err := c.prepare(ctx, op, &exchanges[i]); err != nil {
			return
		}
		requests[i] = exchanges[i].sent
	}

	replies, unanswered := to.Pipeline(ctx, requests)
	for i, op := range ops {
		err := unanswered
		if i < len(replies) {
			if err = exchanges[i].receive(replies[i]); err == nil {
				err = c.scope.operations[op.Kind].apply(&exchanges[i], op)
			}
		}
		if err == nil {
			op.Outcome = loadgen.OK
		} else if op.Kind.Writes() && !product.IsRefused(err) {
			op.Outcome = loadgen.Unknown
		}
	}
}

func needsEscape(r rune) bool {
	return r > unicode.MaxASCII || (!unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("-_.:/", r))
}

// apply interprets the reply, and stores the result in op.
func (o *operation) apply(x *exchange, op *loadgen.Op) error {
	err := x.check()
	mayMiss := err == nil || (x.reply.Failed && (x.reply.Status == http.StatusNotFound || x.mayMeet(o.missing)))
	if mayMiss && x.is(o.missing) {
		op.Value = nil
		return nil
	}
	if err != nil {
		err = x.explain(err)
		if x.is(x.permanent) {
			return product.Permanent(err)
		}
		if x.is(x.definite) {
			return product.Refused(err)
		}
		return err
	}

	if op.Kind == loadgen.CAS {
		op.Swapped, err = o.result.True(&x.scope)
		return err
	}

	if op.Kind == loadgen.Get {
		value, ok, err := o.result.Value(&x.scope)
		if err != nil {
			return err
		}
		if !ok && o.missing != nil && !x.reply.Null {
			return x.unexpected(", which neither has a value nor meets missing")
		}
		op.Value = nil
		if ok {
			op.Value = append([]byte{}, value...)
		}
	}

	return nil
}

// processConn executes operations through a client process. The cluster owns the process.
type processConn struct {
	process *driver.Process
	binding *binding
	open    context.Context
	close   context.CancelFunc
	see     func(request, reply string) // may be nil
}

var _ product.Observable = (*processConn)(nil)

// Observe implements [product.Observable].
func (c *processConn) Observe(see func(request, reply string)) { c.see = c.binding.sanitized(see) }

func (c *processConn) Do(ctx context.Context, op *loadgen.Op) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.open, cancel)()
	return c.binding.sanitize(c.process.DoObserved(ctx, op, c.see))
}

func (c *processConn) Close() error {
	c.close()
	return nil
}
