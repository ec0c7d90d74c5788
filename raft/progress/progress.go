package progress

import "github.com/raftmark/raftmark/internal/invariant"

// State is the mode in which the leader replicates to a follower.
type State uint8

// The replication modes; see the package comment.
const (
	Probe State = iota
	Replicate
	Snapshot
)

// String returns the state's name.
func (s State) String() string { return [...]string{"probe", "replicate", "snapshot"}[s] }

// Progress is the leader's view of one follower. Create it with [New].
type Progress struct {
	// Match is matchIndex: the highest index up to which the follower's durable log is known to match the leader's.
	Match uint64
	// Next is nextIndex: the next entry to send.
	Next  uint64
	State State
	// Window holds the messages in flight in the Replicate state.
	Window Window
	// Probing is set while a message is in flight in the Probe state.
	Probing bool
	// Fetching is set while the entries from Next on are being read from storage.
	Fetching bool
	// Ask is set if the leader should send an empty AppendEntries, to detect whether the messages in flight were lost.
	Ask bool
	// Active is set if the follower was heard from since the last quorum check (thesis §6.2). WasActive is its value at
	// that check.
	Active, WasActive bool

	askedAtMatch uint64 // Match at the last call of Heard
}

// New returns a follower's progress at the start of a term: Match is zero, and Next is last+1.
func New(last uint64, messagesMax, bytesMax int) Progress {
	return Progress{Next: last + 1, State: Probe, Window: NewWindow(messagesMax, bytesMax)}
}

// Sent records a sent message. last is the index of its last entry; if last < Next, the message has no entries.
func (p *Progress) Sent(last uint64, bytes int) {
	switch p.State {
	case Probe:
		p.Probing = true
	case Replicate:
		if last >= p.Next {
			p.Window.Add(last, bytes)
			p.Next = last + 1
		}
	case Snapshot:
	}
	p.Ask = false
	p.check()
}

// CanSend reports whether a message with entries may be sent now.
func (p *Progress) CanSend() bool {
	switch {
	case p.Fetching || p.State == Snapshot:
		return false
	case p.State == Probe:
		return !p.Probing
	default:
		return !p.Window.Full()
	}
}

// Accepted handles an acknowledgement up to match and reports whether Match increased. A stale acknowledgement affects
// only the window.
func (p *Progress) Accepted(match uint64) bool {
	rose := match > p.Match
	if rose {
		p.Match = match
	}

	next := p.Next
	if p.State == Probe && match >= p.Match {
		p.becomeReplicate()
	}

	p.Next = max(p.Next, p.Match+1)
	if p.Next != next {
		p.Fetching = false // the fetch in progress is obsolete
	}

	p.Window.FreeUpto(p.Match)
	p.check()
	return rose
}

// Rejected handles a failed AppendEntries consistency check. The first argument is the index that was checked, and hint
// is the highest index at which the logs may match. Rejected reports false, and changes nothing, if the rejection is
// stale.
func (p *Progress) Rejected(rejected, hint uint64) bool {
	switch p.State {
	case Replicate:
		if rejected <= p.Match || rejected >= p.Next {
			return false
		}
	case Probe:
		if rejected != p.Next-1 {
			return false
		}
	case Snapshot:
		return false
	}

	next := max(min(rejected, hint+1), p.Match+1)
	p.becomeProbe(next)
	p.check()
	return true
}

// Heard handles a reply that is not an acknowledgement, such as a heartbeat reply. If messages are in flight but none
// was acknowledged since the last call, Heard sets Ask, so that lost messages cannot stall replication. The follower
// answers the resulting empty message only after its earlier writes are durable, so a slow disk causes no
// retransmission.
func (p *Progress) Heard() {
	p.Active = true
	stuck := p.Match == p.askedAtMatch
	p.askedAtMatch = p.Match
	switch p.State {
	case Probe:
		p.Ask = p.Probing
	case Replicate:
		p.Ask = p.Ask || (stuck && !p.Window.Empty())
	case Snapshot:
	}
}

// CheckActive reports whether the follower was heard from since the last call.
func (p *Progress) CheckActive() bool {
	p.WasActive = p.Active
	p.Active = false
	return p.WasActive
}

// RecentlyActive reports whether the follower was heard from in the current or the previous quorum check interval.
func (p *Progress) RecentlyActive() bool { return p.Active || p.WasActive }

// BecomeSnapshot records that the follower needs compacted entries. It is sent no entries until it has a snapshot.
func (p *Progress) BecomeSnapshot() {
	p.becomeProbe(p.Match + 1)
	p.State = Snapshot
	p.check()
}

// Adapt resizes an adaptive window after an acknowledgement. fastest is the highest match index of any follower. The
// window grows if this follower lags behind that index, and otherwise shrinks to produce larger batches.
func (p *Progress) Adapt(fastest uint64) {
	if p.Match < fastest {
		p.Window.Widen()
	} else {
		p.Window.shrink()
	}
}

// FallBack discards the messages in flight and probes again from Match+1. In the Probe state it keeps Next instead,
// because Match may still be 0 and the start of the log would be the worst guess.
func (p *Progress) FallBack() {
	next := p.Match + 1
	if p.State == Probe {
		next = p.Next
	}
	p.becomeProbe(next)
	p.check()
}

func (p *Progress) becomeReplicate() {
	p.State = Replicate
	p.Probing = false
	p.Ask = false
	p.Next = p.Match + 1
	p.Window.Reset()
}

func (p *Progress) becomeProbe(next uint64) {
	p.State = Probe
	p.Probing = false
	p.Fetching = false
	p.Ask = false
	p.Next = next
	p.Window.Reset()
	p.Window.Narrow()
}

func (p *Progress) check() {
	invariant.Check2(p.Match < p.Next, "match %d, next %d", p.Match, p.Next)
	invariant.Check2(p.Window.Empty() || p.Window.Last() < p.Next, "in flight %d, next %d", p.Window.Last(), p.Next)
	invariant.Check1(p.State == Replicate || p.Window.Empty(), "messages in flight in state %v", p.State)
}
