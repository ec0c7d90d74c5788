package clusterview

import (
	"embed"

	"github.com/raftmark/raftmark/raft"
)

//go:embed web
var files embed.FS

// Files returns the embedded script and style sheet, which are in the directory "web".
func Files() embed.FS { return files }

// Values of Node.Role for a node that does not report a Raft role.
const (
	Down    = "down"
	Paused  = "paused"
	NoReply = "no reply"
)

// View is a cluster at one instant. The types in web/view.js mirror it.
type View struct {
	Nodes    []Node    `json:"nodes"`
	Links    []Link    `json:"links,omitempty"`
	Messages []Message `json:"messages,omitempty"`
	// The logs are drawn in the index range (After, Upto].
	After raft.Index `json:"after"`
	Upto  raft.Index `json:"upto"`
}

// Node is one node and its log.
type Node struct {
	ID   raft.NodeID `json:"id"`
	Role string      `json:"role"`
	Term raft.Term   `json:"term"`
	Vote raft.NodeID `json:"vote,omitempty"`
	// Timer is the fraction of the election timeout that is left, or 0 if it is unknown.
	Timer float64 `json:"timer,omitempty"`
	// Fault describes an injected fault that is not apparent from Role.
	Fault string `json:"fault,omitempty"`
	// Facts are short additional lines, such as the state machine's contents.
	Facts []string `json:"facts,omitempty"`

	Log     []Run      `json:"log,omitempty"`
	Last    raft.Index `json:"last"`
	Durable raft.Index `json:"durable"`
	Commit  raft.Index `json:"commit"`
	Applied raft.Index `json:"applied"`
	// Progress is the leader's replication state for this node. It is nil if there is no leader.
	Progress *Progress `json:"progress,omitempty"`
}

// Run is a range (After, Upto] of log entries with the same term. Term is 0 if it is unknown.
type Run struct {
	After raft.Index `json:"after"`
	Upto  raft.Index `json:"upto"`
	Term  raft.Term  `json:"term"`
	Label string     `json:"label,omitempty"`
}

// Progress is a leader's replication state for one follower.
type Progress struct {
	State    string     `json:"state"`
	Match    raft.Index `json:"match"`
	Next     raft.Index `json:"next"`
	Lag      raft.Index `json:"lag"`
	Inflight int        `json:"inflight"`
	Window   int        `json:"window"`
}

// ProgressOf converts a peer's status to a Progress. last is the leader's last log index.
func ProgressOf(p raft.PeerStatus, last raft.Index) *Progress {
	return &Progress{
		State:    p.State,
		Match:    p.Match,
		Next:     p.Next,
		Lag:      last - min(last, p.Match),
		Inflight: p.InflightMessages,
		Window:   p.Window,
	}
}

// The states of a Link.
const (
	LinkCut  = "cut"
	LinkFlow = "flow" // replicating too many entries to draw individual messages
)

// Link is a connection between two nodes that is partitioned or busy.
type Link struct {
	From  raft.NodeID `json:"from"`
	To    raft.NodeID `json:"to"`
	State string      `json:"state"`
}

// Message is a message that is sent at simulation step Sent and delivered at step Due.
type Message struct {
	ID   int         `json:"id"`
	From raft.NodeID `json:"from"`
	To   raft.NodeID `json:"to"`
	Sent int         `json:"sent"`
	Due  int         `json:"due"`
	// Kind is "ask", "yes", "no", "entries" or "heartbeat". Label is drawn on the message, and Text describes it in full.
	Kind  string      `json:"kind"`
	Label string      `json:"label,omitempty"`
	Text  string      `json:"text"`
	Terms []raft.Term `json:"terms,omitempty"` // terms of the message's entries
	Lost  bool        `json:"lost,omitempty"`
}
