package rabbitmq

import (
	"context"
	"crypto/rand"
	"errors"
	"math"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/raftmark/raftmark/bench/system/product"
)

const takeWithin = time.Minute

// messages caches the result of the last scan of the queue. Any acknowledged write invalidates it.
type messages struct {
	acknowledged atomic.Int64

	mu     sync.Mutex
	values map[string][]byte // by key
	taken  int64             // number of acknowledged writes at the start of the scan
}

// value returns a key's value, scanning the queue if necessary. The scan ignores the caller's deadline, because other
// readers need its result too.
func (c *cluster) value(ctx context.Context, from product.Node, key string) ([]byte, error) {
	m := &c.messages
	m.mu.Lock()
	defer m.mu.Unlock()
	if acknowledged := m.acknowledged.Load(); m.values == nil || m.taken != acknowledged {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), takeWithin)
		defer cancel()
		values, err := take(ctx, from)
		if err != nil {
			return nil, product.Gone(err, true)
		}
		m.values, m.taken = values, acknowledged
	}
	return m.values[key], nil
}

// take publishes a marker and scans the queue up to it. Closing the connection requeues all messages.
func take(ctx context.Context, from product.Node) (map[string][]byte, error) {
	connection, err := dial(ctx, from)
	if err != nil {
		return nil, err
	}
	defer func() { _ = connection.CloseDeadline(time.Now().Add(closeWithin)) }() // it may already be closed
	last, values := rand.Text(), map[string][]byte{}
	channel, err := connection.Channel()
	if err == nil {
		err = channel.Confirm(false)
	}
	if err == nil {
		err = publish(ctx, channel, last, nil)
	}
	for err == nil {
		if channel, err = connection.Channel(); err != nil { // prefetch is limited per channel
			break
		}
		if err = channel.Qos(math.MaxUint16, 0, false); err != nil {
			break
		}
		var deliveries <-chan amqp.Delivery
		if deliveries, err = channel.Consume(queue, "", false, false, false, false, nil); err != nil {
			break
		}
		var found bool
		if found, err = collect(ctx, deliveries, last, values); found {
			return values, nil
		}
	}
	return nil, err
}

// collect stores one channel's deliveries in a map. It reports whether it found the marker message, whose ID is given
// by the last parameter.
func collect(ctx context.Context, from <-chan amqp.Delivery, last string, to map[string][]byte) (found bool, err error) {
	for range math.MaxUint16 {
		select {
		case d, ok := <-from:
			if !ok {
				return false, errors.New("the connection closed while the queue was read")
			}
			if d.MessageId == last {
				return true, nil
			}
			to[d.MessageId] = d.Body
		case <-ctx.Done():
			return false, context.Cause(ctx)
		}
	}
	return false, nil
}
