package chronicle

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// Size limits of a Record.
const (
	MessagesMax = 1 << 20
	StepsMax    = 1 << 20
)

// Fate is the delivery status of a message.
type Fate uint8

// The delivery statuses. A message that is still in flight when the run ends remains InFlight.
const (
	InFlight Fate = iota
	Received
	Lost
)

// Message is one message from one server to another.
type Message struct {
	From, To raft.NodeID
	Kind     raft.MessageKind
	Term     raft.Term
	Entries  int  // number of entries carried
	Reject   bool // the message is a rejection
	Copy     bool // a duplicate made by the network
	Sent     time.Duration
	Ended    time.Duration // when it was received or lost
	Fate     Fate
}

// StepKind is the type of a Step.
type StepKind uint8

// The kinds of steps.
const (
	StepRole   StepKind = iota // the server changed to Role in Term
	StepCommit                 // the server's commit index advanced to Index
	StepDown                   // the server stopped
	StepUp                     // the server restarted as Role in Term
	StepAnswer                 // a client request ended: Text is ok, failed, or unknown if the client gave up
	StepNote                   // free text; Node is raft.None if it concerns no particular server
)

// Step is an event on one server, or outside the servers.
type Step struct {
	At    time.Duration
	Kind  StepKind
	Node  raft.NodeID
	Role  raft.Role
	Term  raft.Term
	Index raft.Index
	Text  string
}

// Row labels one step of a rafttest script: either a command or one of its effects.
type Row struct {
	At      time.Duration
	Text    string
	Command bool
}

// Log is the state of a server's log from At on.
type Log struct {
	At       time.Duration
	Node     raft.NodeID
	First    raft.Index     // the log is compacted up to this index
	TermEnds []raft.EntryID // the last entry of each term after First
	Commit   raft.Index
}

// Record is the data that a Recorder has collected.
type Record struct {
	Messages []Message
	Steps    []Step
	Rows     []Row
	Logs     []Log // recorded only for scripts
	Left     int   // number of messages, steps and logs dropped at the limits
	End      time.Duration
}

// Recorder collects a Record. Its zero value is ready to use. It is not safe for concurrent use.
type Recorder struct {
	record Record
	now    time.Duration
	latest map[raft.NodeID]int // the position of each server's last state in record.Logs
}

// Record returns the data collected so far.
func (r *Recorder) Record() Record {
	if r == nil {
		return Record{}
	}
	r.record.End = r.now
	return r.record
}

// At sets the current time. It ignores a time in the past.
func (r *Recorder) At(now time.Duration) {
	if r != nil {
		r.now = max(r.now, now)
	}
}

// Row begins the next row of a script.
func (r *Recorder) Row(text string, command bool) {
	if r != nil {
		r.now++
		r.record.Rows = append(r.record.Rows, Row{At: r.now, Text: text, Command: command})
	}
}

// Send records an outgoing message, and returns its ID for Receive, Lose and Copy.
func (r *Recorder) Send(m *raft.Message) int {
	if r == nil {
		return 0
	}
	return r.add(Message{
		From:    m.From,
		To:      m.To,
		Kind:    m.Kind,
		Term:    m.Term,
		Entries: len(m.Span.Entries),
		Reject:  m.Reject,
	})
}

// Copy records a duplicate of a message, sent now, and returns its ID.
func (r *Recorder) Copy(id int) int {
	if r == nil || id == 0 {
		return 0
	}
	again := r.record.Messages[id-1]
	again.Copy = true
	again.Fate = InFlight
	again.Ended = 0
	return r.add(again)
}

func (r *Recorder) add(m Message) int {
	if len(r.record.Messages) == MessagesMax {
		r.record.Left++
		return 0
	}
	m.Sent = r.now
	r.record.Messages = append(r.record.Messages, m)
	return len(r.record.Messages)
}

// Receive records that a message arrived.
func (r *Recorder) Receive(id int) { r.end(id, Received) }

// Lose records that a message was lost.
func (r *Recorder) Lose(id int) { r.end(id, Lost) }

func (r *Recorder) end(id int, fate Fate) {
	if r == nil || id == 0 {
		return
	}
	m := &r.record.Messages[id-1]
	m.Ended = r.now
	m.Fate = fate
}

// Role records a server's new role and term.
func (r *Recorder) Role(id raft.NodeID, role raft.Role, term raft.Term) {
	r.step(Step{Kind: StepRole, Node: id, Role: role, Term: term})
}

// Commit records a server's commit index.
func (r *Recorder) Commit(id raft.NodeID, upto raft.Index) {
	r.step(Step{Kind: StepCommit, Node: id, Index: upto})
}

// Log records a server's log entries and commit index, if they have changed. first is the last compacted index.
func (r *Recorder) Log(id raft.NodeID, first raft.Index, entries []raft.Entry, commit raft.Index) {
	if r == nil {
		return
	}

	now := Log{At: r.now, Node: id, First: first, Commit: commit}
	for i, e := range entries {
		if i+1 == len(entries) || entries[i+1].Term != e.Term {
			now.TermEnds = append(now.TermEnds, raft.EntryID{Term: e.Term, Index: first + raft.Index(i) + 1})
		}
	}

	logs := r.record.Logs
	switch i, seen := r.latest[id]; {
	case seen && logs[i].First == first && logs[i].Commit == commit && slices.Equal(logs[i].TermEnds, now.TermEnds):
	case seen && logs[i].At == r.now:
		logs[i] = now
	case len(logs) == StepsMax:
		r.record.Left++
	default:
		if r.latest == nil {
			r.latest = map[raft.NodeID]int{}
		}
		r.latest[id], r.record.Logs = len(logs), append(logs, now)
	}
}

// Down records that a server stopped.
func (r *Recorder) Down(id raft.NodeID) { r.step(Step{Kind: StepDown, Node: id}) }

// Up records that a server started.
func (r *Recorder) Up(id raft.NodeID, role raft.Role, term raft.Term) {
	r.step(Step{Kind: StepUp, Node: id, Role: role, Term: term})
}

// Answer records the outcome of a client request.
func (r *Recorder) Answer(outcome string) { r.step(Step{Kind: StepAnswer, Text: outcome}) }

// Note records free text.
func (r *Recorder) Note(id raft.NodeID, text string) {
	r.step(Step{Kind: StepNote, Node: id, Text: text})
}

func (r *Recorder) step(s Step) {
	if r == nil {
		return
	}
	if len(r.record.Steps) == StepsMax {
		r.record.Left++
		return
	}
	s.At = r.now
	r.record.Steps = append(r.record.Steps, s)
}
