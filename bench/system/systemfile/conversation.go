package systemfile

import (
	"context"
	"errors"
	"fmt"

	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// conversation is one attempt of an operation: its request, and then the follow-up ("then") requests that apply.
// It implements [driver.Conversation].
type conversation struct {
	exchange  // the current one
	conn      *conn
	op        *loadgen.Op
	operation *operation
	firstVerb string
	followUps int // the number of follow-up requests that were sent or skipped
}

// begin renders the first request of op.
func (v *conversation) begin(ctx context.Context, c *conn, op *loadgen.Op) error {
	err := c.prepare(ctx, op, &v.exchange)
	v.conn = c
	v.op = op
	v.operation = c.scope.operations[op.Kind]
	v.firstVerb = v.sent.Verb()
	v.followUps = 0
	return err
}

// pooledConversation is reused when it ends. Garbage collection would otherwise take CPU time from the servers.
type pooledConversation struct{ conversation }

// Next implements [driver.Conversation].
func (v *pooledConversation) Next(got driver.Reply, err error) (*driver.Request, error) {
	next, err := v.conversation.Next(got, err)
	if next == nil {
		v.conn.conversations.Put(v)
	}
	return next, err
}

// Do implements [product.Conn].
func (c *conn) Do(ctx context.Context, op *loadgen.Op) error {
	var v conversation
	err := v.begin(ctx, c, op)
	if err != nil {
		return err
	}

	if v.sent.RPC == nil { // the gRPC driver waits after it has encoded the message
		product.AwaitDue(op)
	}
	unsent := c.With(ctx, op, func(to driver.Sender) error {
		for next := &v.sent; next != nil; {
			next, err = v.Next(to.Send(ctx, *next))
		}
		return nil
	})
	if unsent != nil {
		return v.conclude(unsent)
	}
	return err
}

// CanStart implements [product.Starter]. A login would block.
func (c *conn) CanStart() bool {
	_, ok := c.Client.(driver.Starter)
	return ok && c.scope.login == nil
}

// Start implements [product.Starter].
func (c *conn) Start(op *loadgen.Op, call product.Call) {
	v, ok := c.conversations.Get().(*pooledConversation)
	if !ok {
		v = new(pooledConversation)
	}

	if err := v.begin(context.Background(), c, op); err != nil {
		call.Done(err)
		return
	}
	c.Client.(driver.Starter).Start(op, v.sent, v, call)
}

// Next implements [driver.Conversation].
func (v *conversation) Next(got driver.Reply, err error) (*driver.Request, error) {
	if err == nil {
		err = v.interpret(got)
	}

	for err == nil && v.followUps < len(v.operation.then) {
		var applies bool
		applies, err = v.prepareFollowUp()
		if applies {
			return &v.sent, nil
		}
	}
	return nil, v.conclude(err)
}

// interpret checks the reply to the current request. The first reply has the operation's result.
func (v *conversation) interpret(got driver.Reply) error {
	if err := v.receive(got); err != nil || v.conn.unchecked {
		return err
	}
	if v.followUps > 0 {
		return v.check()
	}
	return v.operation.apply(&v.exchange, v.op)
}

// prepareFollowUp makes the next follow-up request the current one, if its condition holds.
func (v *conversation) prepareFollowUp() (applies bool, err error) {
	r := v.operation.then[v.followUps]
	v.followUps++

	if applies, err := r.applies(&v.scope); !applies {
		return false, err
	}

	err = v.prepare(r)
	return err == nil, err
}

// conclude returns the result of the attempt, given that of its last request.
func (v *conversation) conclude(err error) error {
	if err == nil {
		if v.conn.see != nil {
			v.conn.see(v.sent.String(), v.reply.String())
		}
		return nil
	}

	v.op.NoteLimit(err)
	if v.followUps > 0 {
		v.op.Swapped = false
		err = unconfirmed(v.firstVerb, v.sent.Verb(), err)
	}
	if v.reply != nil {
		err = driver.WithStatus(err, v.reply.Status)
	}
	return v.failure(err)
}

// unconfirmed returns the error for a failed follow-up ("then") request. The error is never marked as refused, because
// the first request has already succeeded.
func unconfirmed(first, then string, err error) error {
	if product.IsFatal(err) {
		return product.Fatal(errors.New(err.Error()))
	}
	return fmt.Errorf("%s succeeded, but %s failed: %s", first, then, err.Error())
}
