package rabbitmq

import (
	"context"
	"errors"
	"net"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// closeWithin is the timeout for closing a connection, in case the node is unresponsive.
const closeWithin = time.Second

func dial(ctx context.Context, n product.Node) (*amqp.Connection, error) {
	return amqp.DialConfig("amqp://guest:guest@"+n.Address(0)+"/", amqp.Config{
		Dial: func(network, address string) (net.Conn, error) {
			conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
			if end, ok := ctx.Deadline(); ok && err == nil {
				err = conn.SetDeadline(end) // for the handshake; the library clears it afterwards
			}
			return conn, err
		},
	})
}

// Dial connects to a node and publishes one message, waiting for its confirmation. In RabbitMQ 3.10, if a channel's
// first publish happens after the leader's node has failed, its messages can be rejected until that node returns. A
// channel that has already published fails over to the new leader.
func (c *cluster) Dial(ctx context.Context, n product.Node) (product.Conn, error) {
	connection, err := dial(ctx, n)
	if err != nil {
		return nil, err
	}
	channel, err := connection.Channel()
	if err == nil {
		err = channel.Confirm(false)
	}
	if err == nil {
		err = publish(ctx, channel, "raftmark:connected", nil)
	}
	if err != nil {
		return nil, errors.Join(err, connection.CloseDeadline(time.Now().Add(closeWithin)))
	}
	return &conn{Connection: connection, channel: channel, cluster: c, node: n}, nil
}

// conn is a client's connection to a node.
type conn struct {
	*amqp.Connection
	channel *amqp.Channel
	cluster *cluster
	node    product.Node
}

// Close closes the connection.
func (c *conn) Close() error { return c.CloseDeadline(time.Now().Add(closeWithin)) }

func (c *conn) Do(ctx context.Context, op *loadgen.Op) (err error) {
	if !op.Kind.Writes() {
		op.Value, err = c.cluster.value(ctx, c.node, string(op.Key))
		return err
	}
	if err := publish(ctx, c.channel, string(op.Key), op.Value); err != nil {
		return err
	}
	c.cluster.messages.acknowledged.Add(1)
	return nil
}

// publish sends a message and waits for the publisher confirm. If ctx is done first, it returns a product.Gone error.
func publish(ctx context.Context, channel *amqp.Channel, id string, body []byte) error {
	confirmation, err := channel.PublishWithDeferredConfirm("", queue, false, false,
		amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: id, Body: body})
	if err != nil {
		return product.Gone(err, !errors.Is(err, amqp.ErrClosed))
	}
	confirmed, err := confirmation.WaitContext(ctx)
	switch {
	case err != nil:
		return product.Gone(err, true)
	case confirmed:
		return nil
	case channel.IsClosed():
		return product.Gone(errors.New("the connection closed before the publisher confirm"), true)
	default: // the node may also reject all later messages
		return product.Gone(errors.New("the node rejected the message"), true)
	}
}
