package link

import (
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// Messages that were taken from the queue count against its limits until they are released.
func TestQueueLimitsIncludeUnreleasedMessages(t *testing.T) {
	q := NewQueue(3, 100)
	put := func(size int) bool {
		reason, ok := q.Put(&raft.Message{}, size)
		if !ok && reason != transport.DropQueueFull {
			t.Errorf("Put dropped a message with reason %v, want DropQueueFull", reason)
		}
		return ok
	}
	if !put(60) || put(41) || !put(40) || put(1) {
		t.Error("the queue does not enforce its limit of exactly 100 bytes")
	}

	batch := q.Take(Batch{})
	if len(batch.Messages) != 2 || put(1) {
		t.Errorf("Take returned %d messages, want 2, and want Put to fail until they are released", len(batch.Messages))
	}

	q.Release(1, 60)
	if first, second, third := put(1), put(1), put(1); !first || !second || third {
		t.Error("the queue does not enforce its limit of exactly 3 messages")
	}
	if n := q.Drop(); n != 2 {
		t.Errorf("Drop() = %d, want 2", n)
	}

	q.Release(1, 40)
	if messages, bytes := q.Held(); messages != 0 || bytes != 0 {
		t.Errorf("after all messages were released: Held() = %d messages, %d bytes, want 0, 0", messages, bytes)
	}

	q.Close()
	if reason, ok := q.Put(&raft.Message{}, 1); ok || reason != transport.DropClosed {
		t.Errorf("Put on a closed queue = %v, %v, want DropClosed, false", reason, ok)
	}
}

func TestQueueLosesNothingBetweenManyProducersAndOneConsumer(t *testing.T) {
	const producers, messagesPerProducer = 4, 5000
	q := NewQueue(128, 1<<20)
	var producerGroup sync.WaitGroup
	for p := range producers {
		producerGroup.Go(func() {
			for seq := uint64(1); seq <= messagesPerProducer; {
				if _, ok := q.Put(&raft.Message{From: raft.NodeID(p), Seq: seq}, 1); ok {
					seq++
				} else {
					time.Sleep(10 * time.Microsecond)
				}
			}
		})
	}

	var lastSeq [producers]uint64
	var batch Batch
	for total := 0; total < producers*messagesPerProducer; {
		batch = q.Take(batch)
		if len(batch.Messages) == 0 {
			<-q.Wake()
			continue
		}
		for _, m := range batch.Messages {
			if m.Seq != lastSeq[m.From]+1 {
				t.Fatalf("producer %d: got message %d after message %d, want consecutive numbers", m.From, m.Seq, lastSeq[m.From])
			}
			lastSeq[m.From] = m.Seq
		}
		total += len(batch.Messages)
		q.Release(len(batch.Messages), len(batch.Messages))
	}
	producerGroup.Wait()
}

func TestBackoffDoublesUpToMaximum(t *testing.T) {
	b := backoff{minimum: 10 * time.Millisecond, maximum: 100 * time.Millisecond}
	for _, nominalPause := range []time.Duration{10, 20, 40, 80, 100, 100} {
		nominalPause *= time.Millisecond
		if got := b.pause(); got > nominalPause || got < nominalPause*4/5 {
			t.Errorf("got pause %v, want 80 to 100 percent of %v", got, nominalPause)
		}
	}
	b.reset()
	if got := b.pause(); got > 10*time.Millisecond {
		t.Errorf("after reset: got pause %v, want at most 10ms", got)
	}
}
