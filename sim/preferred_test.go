package sim

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
)

// startPreferring starts three servers with a return delay of 3 s, and waits until server 1, the preferred one, leads.
func startPreferring(t *testing.T) (w *world, preferred *node) {
	t.Helper()
	race.SkipSequential(t)
	p := scriptedPlan(1)
	p.classes, p.opsPerSecond, p.tick = 0, 1, 50*time.Millisecond
	p.core.ElectionTicksMin, p.core.ElectionTicksMax, p.core.ReturnTicks = 6, 12, 60
	w = startSteady(p)
	w.runUntil(2 * time.Second)
	if err := w.leader().Core.ChangeConfig([]raft.Change{{Kind: raft.Reprioritize, ID: 1, Priority: 1}}); err != nil {
		t.Fatal(err)
	}
	wantLeads(t, w, 4*time.Second, true)
	return w, w.node(1)
}

// wantLeads advances the time, and checks whether server 1 then leads.
func wantLeads(t *testing.T, w *world, after time.Duration, want bool) {
	t.Helper()
	w.runUntil(w.now + after)
	if w.Check.Violation != nil || w.node(1).Leads() != want {
		t.Fatalf("at %v: got %s and the violation %v; want that server 1 leads: %v",
			w.now, w.state(), w.Check.Violation, want)
	}
}

func TestLeadershipReturnsAfterCatchingUp(t *testing.T) {
	w, preferred := startPreferring(t)
	w.crash(preferred, 0, false)
	wantLeads(t, w, 5*time.Second, false)

	w.start(preferred)
	preferred.disk.stalled = w.now + 20*time.Second
	term := w.leader().Core.Term()
	wantLeads(t, w, 22*time.Second, false)
	wantLeads(t, w, 5*time.Second, true)
	if got := preferred.Core.Term(); got != term+1 {
		t.Errorf("got the term %d, want %d", got, term+1)
	}
}

func TestRequestedTransferIsHeld(t *testing.T) {
	w, preferred := startPreferring(t)
	transfer := func() {
		if err := preferred.Core.Transfer(2); err != nil {
			t.Fatal(err)
		}
	}

	transfer()
	wantLeads(t, w, 10*time.Minute, false)
	wantLeads(t, w, 8*time.Second, true)

	transfer()
	wantLeads(t, w, time.Minute, false)
	w.crash(preferred, 0, false)
	w.start(preferred)
	wantLeads(t, w, 14*time.Second, true)
}

// The preferred server fails each time that it leads. The manual states the bound.
func TestFlappingServerCausesFewTransfers(t *testing.T) {
	w, preferred := startPreferring(t)
	before := w.cov.TransfersDone
	for end := w.now + time.Hour; w.now < end && w.Check.Violation == nil; w.runUntil(w.now + time.Second) {
		if preferred.Leads() {
			w.crash(preferred, 0, false)
			w.after(2*time.Second, func() { w.start(preferred) })
		}
	}

	if got := w.cov.TransfersDone - before; w.Check.Violation != nil || got < 10 || got > 13 {
		t.Errorf("got %d transfers in an hour and the violation %v, want 10 to 13 and none", got, w.Check.Violation)
	}
}
