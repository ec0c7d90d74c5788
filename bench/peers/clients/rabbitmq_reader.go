package clients

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

const (
	prefetch = 2000
	// ackEvery is the number of messages after which the reader acknowledges a backlog, to keep the prefetch filled.
	ackEvery = prefetch / 4
	// silenceMax is how long the reader waits for a node before it tries the next one.
	silenceMax = 5 * time.Second
)

// queueReader answers reads by key, which a queue does not offer. A read publishes a marker, and consumes the queue up
// to it. The reader has then seen every write that was confirmed before the read began, unless the queue has lost it.
//
// The reader acknowledges messages only during a read, so the queue must keep all others. It must be the queue's only
// consumer. The queue has a single active consumer, so that the marker cannot overtake the messages that a broken
// connection of the reader still holds.
type queueReader struct {
	login Login
	nodes []string
	reads barrier

	// Only the barrier's rounds use these fields.
	node       int      // the index in nodes
	channel    *channel // nil if there is no connection
	deliveries <-chan amqp.Delivery

	mu     sync.Mutex
	latest map[string]write // by key
}

type write struct {
	value string
	sent  int64
}

func newQueueReader(login Login, nodes []string) *queueReader {
	return &queueReader{login: login, nodes: nodes, latest: map[string]write{}}
}

// read returns nil if the key does not exist.
func (q *queueReader) read(key string) (*string, error) {
	if err := q.reads.pass(q.catchUp); err != nil {
		return nil, err
	}

	q.mu.Lock()
	defer q.mu.Unlock()
	if w, ok := q.latest[key]; ok {
		return &w.value, nil
	}
	return nil, nil
}

// catchUp consumes the queue. After an error, the next call uses the next node.
func (q *queueReader) catchUp() (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), silenceMax)
	defer cancel()

	if q.channel == nil {
		err = q.subscribe(ctx)
	}
	marker := rand.Text()
	if err == nil {
		err = q.channel.publish(ctx, amqp.Publishing{MessageId: marker})
	}
	if err == nil {
		err = q.consumeUntil(marker)
	}
	if err == nil {
		return nil
	}

	if q.channel != nil {
		q.channel.close()
		q.channel = nil
	}
	q.node = (q.node + 1) % len(q.nodes)
	return fmt.Errorf("consume the queue: %w", err)
}

func (q *queueReader) subscribe(ctx context.Context) (err error) {
	if q.channel, err = openChannel(ctx, q.login, q.nodes[q.node]); err != nil {
		return err
	}
	if err := q.channel.Qos(prefetch, 0, false); err != nil {
		return err
	}
	q.deliveries, err = q.channel.Consume(queue, "", false, false, false, false, nil)
	return err
}

func (q *queueReader) consumeUntil(marker string) error {
	for count := 1; ; count++ {
		select {
		case <-time.After(silenceMax):
			return errors.New("the marker did not arrive")
		case d, open := <-q.deliveries:
			if !open {
				return errClosed
			}
			q.apply(d)

			const withEarlier = true
			if d.MessageId == marker {
				return d.Ack(withEarlier)
			}
			if count%ackEvery == 0 {
				_ = d.Ack(withEarlier) // after an error, deliveries is closed
			}
		}
	}
}

// apply keeps the write that was sent last, because a failover can deliver an older one again.
func (q *queueReader) apply(d amqp.Delivery) {
	sent, isWrite := d.Headers[sentHeader].(int64)

	q.mu.Lock()
	defer q.mu.Unlock()
	if isWrite && sent >= q.latest[d.MessageId].sent {
		q.latest[d.MessageId] = write{value: string(d.Body), sent: sent}
	}
}
