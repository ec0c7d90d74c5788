package kv

import (
	"cmp"
	"container/list"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// Prefixes of the Error replies to session commands.
const (
	// SessionExpired: the session was evicted or never existed. The outcome of its commands in flight is unknown, so
	// the client must not resend them as new commands.
	SessionExpired = "SESSIONEXPIRED"
	// SessionStale: the client has already acknowledged this sequence number. This attempt was not executed.
	SessionStale = "SESSIONSTALE"
	// SessionFull: too many replies are unacknowledged, and the command was not executed. The client may retry it with
	// the same sequence number after acknowledging some.
	SessionFull = "SESSIONFULL"
	// SessionReplyLost: an earlier attempt was executed, but its reply was too large to keep.
	SessionReplyLost = "SESSIONREPLYLOST"
)

// session is the deduplication state for one client (thesis §6.3). It is also stored as records; see layout.go.
type session struct {
	id     uint64 // the index of the entry that opened it
	active uint64 // index of the last entry that used the session
	ack    uint64 // lowest unacknowledged sequence number; no stored reply has a lower one
	// replies holds the kept replies, sorted by seq. Invariant: len(replies) <= SessionRepliesMax.
	replies []sessionReply
	bytes   int // total size of the replies
	place   *list.Element
}

// sessionReply is the stored reply for sequence number seq. reply is nil if it was too large to keep.
type sessionReply struct {
	seq   uint64
	reply []byte
}

// sessionTable holds the sessions.
type sessionTable struct {
	byID  map[uint64]*session
	order *list.List // *session values, least recently used first
	bytes int        // total size of all sessions' replies
}

func newSessionTable() *sessionTable {
	return &sessionTable{byID: map[uint64]*session{}, order: list.New()}
}

func sessionKey(id uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{prefixSession}, id)
}

func replyKey(id, seq uint64) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64([]byte{prefixReply}, id), seq)
}

func (s *session) record() []byte {
	return binary.AppendUvarint(binary.AppendUvarint(nil, s.active), s.ack)
}

// open opens the session id. At SessionsMax, it first evicts the least recently used session.
func (t *sessionTable) open(id uint64, st state) error {
	if len(t.byID) >= SessionsMax {
		if err := t.end(t.order.Front().Value.(*session), st); err != nil {
			return err
		}
	}
	s := &session{id: id, active: id}
	t.add(s)
	return st.setRecord(sessionKey(id), s.record())
}

// add adds s as the most recently used session.
func (t *sessionTable) add(s *session) {
	t.byID[s.id], s.place = s, t.order.PushBack(s)
}

func (t *sessionTable) end(s *session, st state) error {
	if err := t.forget(s, len(s.replies), st); err != nil {
		return err
	}
	t.order.Remove(s.place)
	delete(t.byID, s.id)
	return st.delRecord(sessionKey(s.id))
}

// forget drops the first n replies of s.
func (t *sessionTable) forget(s *session, n int, st state) error {
	for _, r := range s.replies[:n] {
		s.bytes -= len(r.reply)
		t.bytes -= len(r.reply)
		if err := st.delRecord(replyKey(s.id, r.seq)); err != nil {
			return err
		}
	}
	s.replies = slices.Delete(s.replies, 0, n)
	return nil
}

// touch records that s was used by the entry at index, and drops its replies below ack.
func (t *sessionTable) touch(s *session, index raft.Index, ack uint64, st state) error {
	s.active = uint64(index)
	s.ack = max(s.ack, ack)
	t.order.MoveToBack(s.place)
	n, _ := s.find(s.ack)
	if err := t.forget(s, n, st); err != nil {
		return err
	}
	return st.setRecord(sessionKey(s.id), s.record())
}

// find returns the position of the reply to seq, or where it would be inserted.
func (s *session) find(seq uint64) (at int, found bool) {
	return slices.BinarySearchFunc(s.replies, seq, func(r sessionReply, seq uint64) int { return cmp.Compare(r.seq, seq) })
}

// keep stores a copy of the reply to seq. If the reply is too large, it records only that the command was executed.
func (t *sessionTable) keep(s *session, seq uint64, reply []byte, st state) error {
	r := sessionReply{seq: seq, reply: slices.Clone(reply)}
	if s.bytes+len(reply) > SessionReplyBytesMax || t.bytes+len(reply) > SessionsBytesMax {
		r.reply = nil
	}
	t.insert(s, r)
	return st.setRecord(replyKey(s.id, seq), r.reply)
}

// insert adds r to the replies of s, which must not have one for r.seq.
func (t *sessionTable) insert(s *session, r sessionReply) {
	at, _ := s.find(r.seq)
	s.replies = slices.Insert(s.replies, at, r)
	s.bytes += len(r.reply)
	t.bytes += len(r.reply)
}

// executeInSession executes the session command c at most once, and appends its reply.
func (x *executor) executeInSession(index raft.Index, c *Command) error {
	// Hide the operation unless it is actually executed. Otherwise [executor.share] could cache an error or a stored reply
	// as the result of a Get.
	op := c.Op
	c.Op = OpSession
	t := x.sessions
	s := t.byID[c.Session]
	if s == nil {
		x.refuse(SessionExpired, "session "+strconv.FormatUint(c.Session, 10)+" is unknown or has ended")
		return nil
	}
	if err := t.touch(s, index, c.Ack, x.state); err != nil {
		return err
	}

	at, found := s.find(c.Seq)
	switch {
	case c.Seq < s.ack:
		x.refuse(SessionStale, fmt.Sprintf("sequence %d is below the acknowledged %d", c.Seq, s.ack))
		return nil
	case found && s.replies[at].reply == nil:
		x.refuse(SessionReplyLost, "the command was executed, its reply was too large to keep")
		return nil
	case found:
		x.replies = append(x.replies, s.replies[at].reply...)
		return nil
	case readOnly(op):
		// Keep no reply: it may be large, and repeating a read is harmless.
		if x.silent {
			return nil
		}
		c.Op = op
		return x.executeCommand(c)
	case len(s.replies) >= SessionRepliesMax:
		x.refuse(SessionFull, strconv.Itoa(SessionRepliesMax)+" replies are not acknowledged")
		return nil
	}

	c.Op = op
	from := len(x.replies)
	if err := x.executeCommand(c); err != nil {
		return err
	}
	return t.keep(s, c.Seq, x.replies[from:], x.state)
}

// refuse appends an Error reply. Clients interpret only its first word.
func (x *executor) refuse(word, text string) { x.replies = appendError(x.replies, word+" "+text) }

// sessionLoader builds a session table from records in key order.
type sessionLoader struct {
	table *sessionTable
	// sessions is sorted by ID.
	sessions []*session
	index    raft.Index // last applied index
}

func corruptRecord(key []byte, what string) error {
	return fmt.Errorf("session record %x: %s: %w", key, what, storage.ErrCorrupt)
}

func newSessionLoader(index raft.Index) *sessionLoader {
	return &sessionLoader{table: newSessionTable(), index: index}
}

// add adds a record. It retains neither key nor value.
func (l *sessionLoader) add(key, value []byte) error {
	switch {
	case key[0] == prefixSession && len(key) == 1+8:
		return l.addSession(key, value)
	case key[0] == prefixReply && len(key) == 1+16:
		return l.addReply(key, value)
	}
	return corruptRecord(key, "no such key")
}

func (l *sessionLoader) addSession(key, value []byte) error {
	s := &session{id: binary.BigEndian.Uint64(key[1:])}
	d := decoder{rest: value}
	s.active, s.ack = d.uvarint("active"), d.uvarint("acknowledgement")
	if d.err != nil || len(d.rest) > 0 {
		return corruptRecord(key, "malformed value")
	}
	if s.id == 0 || s.id > s.active || s.active > uint64(l.index) {
		return corruptRecord(key, "impossible index")
	}
	if len(l.sessions) == SessionsMax {
		return corruptRecord(key, "too many sessions")
	}
	l.sessions = append(l.sessions, s)
	return nil
}

func (l *sessionLoader) addReply(key, value []byte) error {
	id := binary.BigEndian.Uint64(key[1:])
	seq := binary.BigEndian.Uint64(key[9:])
	at, found := slices.BinarySearchFunc(l.sessions, id, func(s *session, id uint64) int { return cmp.Compare(s.id, id) })
	if !found {
		return corruptRecord(key, "no such session")
	}

	s := l.sessions[at]
	r := sessionReply{seq: seq}
	if len(value) > 0 {
		if _, err := DecodeReply(value); err != nil {
			return corruptRecord(key, err.Error())
		}
		r.reply = slices.Clone(value)
	}
	if seq < s.ack || len(s.replies) == SessionRepliesMax || s.bytes+len(r.reply) > SessionReplyBytesMax ||
		l.table.bytes+len(r.reply) > SessionsBytesMax {
		return corruptRecord(key, "a reply that would not have been kept")
	}

	l.table.insert(s, r)
	return nil
}

// finish orders the sessions by last use and returns the session table.
func (l *sessionLoader) finish() (*sessionTable, error) {
	slices.SortFunc(l.sessions, func(a, b *session) int { return cmp.Compare(a.active, b.active) })
	for i, s := range l.sessions {
		if i > 0 && s.active == l.sessions[i-1].active {
			return nil, corruptRecord(sessionKey(s.id), "two sessions active at one index")
		}
		l.table.add(s)
	}
	return l.table, nil
}
