package clients

import (
	"context"
	"errors"
	"net"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/raftmark/raftmark/bench/system/clientprocess"
	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	queue = "raftmark"
	// sentHeader is the header with the time at which a write was published, on the clock that a host's processes share.
	sentHeader = "sent"
	// deliveriesMax keeps a returned message at the head of the queue, and is too high for it to be dropped.
	deliveriesMax = 1 << 30
)

// RabbitMQ publishes each write as a persistent message to a quorum queue, and waits for its confirm. The message's ID
// is the key. A [queueReader] serves the reads. RabbitMQ also handles the messages create_queue and connected.
type RabbitMQ struct {
	Login
	// Nodes are the addresses of all nodes, in the same order for each client of a cluster.
	Nodes []string

	address string
	clock   loadgen.Clock
	link    *link[*channel]
	reader  *sharedReader
}

// Init implements [clientprocess.Client].
func (r *RabbitMQ) Init(ctx context.Context, m driver.Message) {
	r.address = m.Address
	r.clock = loadgen.NewClock()
	r.link = newLink(ctx, r.dial)

	own := newQueueReader(r.Login, append([]string{m.Address}, r.Nodes...))
	r.reader = newSharedReader(ctx, r.Nodes, own.read)
}

// Handle implements [clientprocess.Client].
func (r *RabbitMQ) Handle(ctx context.Context, m driver.Message) (*string, error) {
	switch m.Type {
	case "write":
		return nil, r.write(ctx, m.Key, *m.Value)
	case "read":
		return r.reader.read(m.Key)
	case "create_queue":
		return nil, r.createQueue(ctx)
	case "connected":
		_, err := r.link.get()
		return nil, err
	}
	return nil, clientprocess.Unsupported(m)
}

func (r *RabbitMQ) write(ctx context.Context, key, value string) error {
	c, err := r.link.get()
	if err != nil {
		return err
	}
	sent := amqp.Table{sentHeader: int64(r.clock.Now())}
	return c.publish(ctx, amqp.Publishing{MessageId: key, Body: []byte(value), Headers: sent})
}

func (r *RabbitMQ) createQueue(ctx context.Context) error {
	c, err := openChannel(ctx, r.Login, r.address)
	if err != nil {
		return err
	}
	defer c.close()

	const durable = true
	_, err = c.QueueDeclare(queue, durable, false, false, false, amqp.Table{
		amqp.QueueTypeArg:            amqp.QueueTypeQuorum,
		amqp.SingleActiveConsumerArg: true,
		"x-delivery-limit":           deliveriesMax,
	})
	return err
}

// dial returns a channel that has already published a message. In RabbitMQ 3.10, a channel whose first message follows
// the leader's failure can get negative confirms until that node returns.
func (r *RabbitMQ) dial(ctx context.Context) (*channel, error) {
	c, err := openChannel(ctx, r.Login, r.address)
	if err != nil {
		return nil, err
	}

	// The server would confirm and drop the messages to a queue that does not exist.
	if _, err = c.QueueDeclarePassive(queue, true, false, false, false, nil); err == nil {
		err = c.publish(ctx, amqp.Publishing{})
	}
	if err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

// channel is a channel in confirm mode, on a connection of its own.
type channel struct {
	breaker
	*amqp.Channel
	conn *amqp.Connection
}

func openChannel(ctx context.Context, login Login, address string) (*channel, error) {
	dial := func(network, address string) (net.Conn, error) {
		socket, err := new(net.Dialer).DialContext(ctx, network, address)
		if err == nil {
			err = socket.SetDeadline(time.Now().Add(dialTimeout)) // the library clears it after the handshake
		}
		return socket, err
	}
	account := &amqp.PlainAuth{Username: login.User, Password: login.Password}
	conn, err := amqp.DialConfig("amqp://"+address+"/", amqp.Config{Dial: dial, SASL: []amqp.Authentication{account}})
	if err != nil {
		return nil, err
	}

	c := &channel{breaker: newBreaker(), conn: conn}
	if c.Channel, err = conn.Channel(); err == nil {
		err = c.Confirm(false)
	}
	if err != nil {
		c.close()
		return nil, err
	}

	closed := c.NotifyClose(make(chan *amqp.Error, 1))
	go func() {
		<-closed
		c.markBroken()
	}()
	return c, nil
}

func (c *channel) close() {
	go func() { _ = c.conn.CloseDeadline(time.Now().Add(time.Second)) }() // it may already be closed
}

// publish sends a persistent message, and waits for its confirm.
func (c *channel) publish(ctx context.Context, message amqp.Publishing) error {
	message.DeliveryMode = amqp.Persistent
	confirm, err := c.PublishWithDeferredConfirm("", queue, false, false, message)
	if err != nil {
		return err
	}

	confirmed, err := confirm.WaitContext(ctx)
	if err == nil && !confirmed {
		c.markBroken() // the node may reject all later messages of this channel too
		return errors.New("the node rejected the message, or the connection closed before its confirm")
	}
	return err
}
