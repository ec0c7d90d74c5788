package replica

import (
	"errors"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

func TestInboxRejectsProposalsAtEntryLimit(t *testing.T) {
	in := newInbox(2, 1<<20)
	for i := range 2 {
		if _, err := in.propose([]*Proposal{{}}); err != nil {
			t.Fatalf("proposal %d, within the limit of 2: %v", i, err)
		}
	}
	if _, err := in.propose([]*Proposal{{}}); !errors.Is(err, ErrBusy) {
		t.Errorf("third proposal with a limit of 2: got %v, want ErrBusy", err)
	}
}

// The inbox is the bounded input queue of the event loop. If a batch of proposals does not fit, the inbox accepts as
// many proposals as fit, in order.
func TestInboxAcceptsPrefixOfBatch(t *testing.T) {
	in := newInbox(3, 1<<20)
	batch := []*Proposal{{}, {}, {}, {}, {}}
	if acceptedCount, err := in.propose(batch); acceptedCount != 3 || !errors.Is(err, ErrBusy) {
		t.Errorf("propose accepted %d of 5 proposals with error %v, want 3 and ErrBusy", acceptedCount, err)
	}
	var w work
	in.take(&w)
	if len(w.proposals) != 3 || w.proposals[0] != batch[0] || w.proposals[2] != batch[2] {
		t.Errorf("take returned the proposals %v, want the first 3 of %v", w.proposals, batch)
	}
}

func TestInboxRejectsProposalsAtByteLimit(t *testing.T) {
	in := newInbox(1000, 100)
	if _, err := in.propose([]*Proposal{{Data: make([]byte, 100)}}); err != nil {
		t.Fatal(err)
	}
	if _, err := in.propose([]*Proposal{{}}); !errors.Is(err, ErrBusy) {
		t.Errorf("got %v, want ErrBusy", err)
	}
	var w work
	in.take(&w)
	if _, err := in.propose([]*Proposal{{}}); err != nil {
		t.Errorf("after the inbox was drained: %v", err)
	}
}

func TestInboxDropsAndCountsMessagesAtEntryLimit(t *testing.T) {
	in := newInbox(3, 1<<20)
	for range 5 {
		in.deliver(raft.Message{Kind: raft.MsgHeartbeat})
	}
	var w work
	in.take(&w)
	if len(w.messages) != 3 || in.droppedMessages() != 2 {
		t.Errorf("got %d delivered and %d dropped messages, want 3 and 2", len(w.messages), in.droppedMessages())
	}
}

func TestInboxDropsMessagesAtByteLimit(t *testing.T) {
	in := newInbox(1000, 1000)
	in.deliver(raft.Message{Kind: raft.MsgAppend, Span: raft.Span{Encoded: make([]byte, 600)}})
	in.deliver(raft.Message{Kind: raft.MsgSnapshot, Chunk: &raft.Chunk{Data: make([]byte, 400)}})
	in.deliver(raft.Message{Kind: raft.MsgHeartbeat})
	var w work
	in.take(&w)
	if len(w.messages) != 2 || in.droppedMessages() != 1 {
		t.Errorf("got %d delivered and %d dropped messages, want 2 and 1", len(w.messages), in.droppedMessages())
	}
}

func TestClosedInboxRefusesEverything(t *testing.T) {
	in := newInbox(3, 1<<20)
	in.close()
	if _, err := in.propose([]*Proposal{{}}); !errors.Is(err, raft.ErrClosed) || !Definite(err) {
		t.Errorf("got %v, want ErrClosed, marked as a definite failure", err)
	}
	if in.post(func(*work) { t.Error("a closed inbox ran the posted function") }) {
		t.Error("post on a closed inbox returned true")
	}
}

func TestInboxTakeReleasesPreviousBatch(t *testing.T) {
	in := newInbox(10, 1<<20)
	proposal := &Proposal{}
	_, _ = in.propose([]*Proposal{proposal})
	var w work
	in.take(&w)
	if len(w.proposals) != 1 || w.proposals[0] != proposal {
		t.Fatalf("take returned the proposals %v, want only the queued one", w.proposals)
	}
	previousBatch := w.proposals[:1]
	in.take(&w)
	if len(w.proposals) != 0 || previousBatch[0] != nil {
		t.Errorf("got the previous batch %v after the next take, want its elements set to nil", previousBatch)
	}
}
