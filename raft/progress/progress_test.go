package progress

import (
	"math/rand/v2"
	"testing"
)

func TestWindowIsBoundedInMessagesAndBytes(t *testing.T) {
	w := NewWindow(3, 100)
	w.Add(1, 10)
	w.Add(2, 10)
	if w.Full() {
		t.Fatal("the window is full with 2 of 3 messages and 20 of 100 bytes")
	}
	w.Add(3, 10)
	if !w.Full() {
		t.Error("the window is not full with 3 of 3 messages")
	}
	w.FreeUpto(3)
	w.Add(4, 100)
	if !w.Full() {
		t.Error("the window is not full with 100 of 100 bytes")
	}
}

func TestEmptyWindowAcceptsOversizedMessage(t *testing.T) {
	w := NewWindow(8, 1)
	if w.Full() {
		t.Fatal("an empty window is full, so replication would stall")
	}
	w.Add(9, 1<<20)
	if got, want := w.Last(), uint64(9); got != want {
		t.Errorf("got last index %d, want %d", got, want)
	}
}

// TestWindowMatchesSliceModel makes the same random calls on a Window and on a plain slice, and compares them.
func TestWindowMatchesSliceModel(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	for range 300 {
		w := NewWindow(1+rng.IntN(9), 1+rng.IntN(60))
		var model []flight
		last := uint64(0)
		for range 300 {
			if rng.IntN(3) > 0 && !w.Full() {
				last += 1 + rng.Uint64N(5)
				f := flight{last: last, bytes: rng.IntN(20)}
				w.Add(f.last, f.bytes)
				model = append(model, f)
			} else {
				upto := last - min(last, rng.Uint64N(12))
				w.FreeUpto(upto)
				for len(model) > 0 && model[0].last <= upto {
					model = model[1:]
				}
			}

			bytes := 0
			for _, f := range model {
				bytes += f.bytes
			}
			if w.Len() != len(model) || w.Bytes() != bytes {
				t.Fatalf("got %d messages and %d bytes, want %d messages and %d bytes", w.Len(), w.Bytes(), len(model), bytes)
			}
		}
	}
}

// newReplicating returns a Progress in state Replicate, with the given match index.
func newReplicating(match, last uint64) *Progress {
	p := New(last, 4, 1<<20)
	p.Accepted(match)
	return &p
}

func TestAcknowledgedProbeStartsPipelining(t *testing.T) {
	p := New(10, 4, 1<<20)
	p.Sent(11, 5)
	if p.CanSend() {
		t.Error("CanSend allows a second probe before the reply to the first")
	}
	if !p.Accepted(11) || p.State != Replicate || p.Match != 11 || p.Next != 12 {
		t.Errorf("got %+v, want state Replicate, match index 11 and next index 12", p)
	}
	p.Sent(12, 5)
	p.Sent(13, 5)
	if p.Next != 14 || p.Window.Len() != 2 {
		t.Errorf("got next index %d and %d messages in flight, want 14 and 2", p.Next, p.Window.Len())
	}
}

func TestMatchNeverRegresses(t *testing.T) {
	p := newReplicating(11, 10)
	if p.Accepted(5) || p.Match != 11 {
		t.Errorf("after a stale acknowledgement: got match index %d, want 11", p.Match)
	}
}

func TestRejectionFallsBackToProbe(t *testing.T) {
	p := newReplicating(11, 10)
	p.Sent(12, 5)
	p.Sent(13, 5)
	if !p.Rejected(12, 11) {
		t.Fatal("the rejection of a message in flight was treated as stale")
	}
	if p.State != Probe || p.Next != 12 || !p.Window.Empty() {
		t.Errorf("got %+v, want state Probe, next index 12 and an empty window", p)
	}
}

func TestStaleRejectionsAreIgnored(t *testing.T) {
	p := newReplicating(11, 10)
	p.Sent(12, 5)
	for _, rejectedIndex := range []uint64{3, 11, 13, 1 << 60} {
		if p.Rejected(rejectedIndex, 0) {
			t.Errorf("the stale rejection of index %d was not ignored", rejectedIndex)
		}
	}
	probe := New(10, 4, 1<<20)
	if probe.Rejected(9, 3) {
		t.Error("the rejection of an index other than the probed one was not ignored")
	}
}

func TestRejectionNeverGoesBelowMatch(t *testing.T) {
	p := newReplicating(11, 10)
	p.Sent(15, 5)
	p.Rejected(14, 2)
	if p.Next != 12 {
		t.Errorf("got next index %d, want 12, just above the match index", p.Next)
	}
}

// The Progress.Ask flag tells the leader to send an empty AppendEntries, to detect whether the messages in flight were
// lost. Each call to Heard represents a heartbeat reply.
func TestStalledWindowTriggersEmptyAppend(t *testing.T) {
	p := newReplicating(11, 10)
	p.Heard()
	for i := uint64(12); !p.Window.Full(); i++ {
		p.Sent(i, 5)
	}
	p.Heard()
	if !p.Ask {
		t.Error("Ask is not set after a heartbeat interval with a full window and no acknowledgement")
	}
	p.Sent(0, 0)
	if p.Ask {
		t.Error("Ask is still set after the empty AppendEntries was sent")
	}
	p.Accepted(13)
	p.Heard()
	if p.Ask {
		t.Error("Ask is set although acknowledgements arrive")
	}
}

func TestAcknowledgementCancelsObsoleteFetch(t *testing.T) {
	p := newReplicating(11, 20)
	p.Sent(15, 5)
	p.Rejected(14, 11)
	p.Fetching = true // a fetch of the entries from index 12 is pending
	p.Accepted(15)    // a late acknowledgement covers those entries
	if p.Fetching || !p.CanSend() {
		t.Errorf("got %+v, want the obsolete fetch canceled", p)
	}
	p.Fetching = true // a fetch of the entries from index 16 is pending
	p.Accepted(15)    // a duplicate acknowledgement
	if !p.Fetching {
		t.Error("a duplicate acknowledgement canceled a fetch")
	}
}
