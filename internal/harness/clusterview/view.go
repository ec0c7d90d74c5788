package clusterview

import (
	"embed"

	"github.com/raftmark/raftmark/raft"
)

//go:embed web
var files embed.FS

// Files returns the script and the style sheet, in the directory web.
func Files() embed.FS { return files }

// The roles of a node that does not report a Raft role.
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
	// Fault names a fault that the role does not show.
	Fault string `json:"fault,omitempty"`
	// Facts are short additional lines, such as the state machine's contents.
	Facts []string `json:"facts,omitempty"`

	Log     []Run      `json:"log,omitempty"`
	Last    raft.Index `json:"last"`
	Durable raft.Index `json:"durable"`
	Commit  raft.Index `json:"commit"`
	Applied raft.Index `json:"applied"`
	// Progress is the leader's record of this node, if there is a leader.
	Progress *Progress `json:"progress,omitempty"`
}

// Run is the entries (After, Upto] of one term. Term 0 means that their term is unknown.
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

// ProgressOf converts a leader's record of a peer. last is the leader's last index, and window its in-flight limit.
func ProgressOf(p raft.PeerStatus, last raft.Index, window int) *Progress {
	return &Progress{
		State: p.State, Match: p.Match, Next: p.Next, Lag: last - min(last, p.Match), Inflight: p.InflightMessages,
		Window: window,
	}
}

// The states of a Link.
const (
	LinkCut  = "cut"
	LinkFlow = "flow" // entries are being replicated, too many to draw as messages
)

// Link is a connection that is not idle.
type Link struct {
	From  raft.NodeID `json:"from"`
	To    raft.NodeID `json:"to"`
	State string      `json:"state"`
}

// Message is a message in flight from step Sent to step Due.
type Message struct {
	ID   int         `json:"id"`
	From raft.NodeID `json:"from"`
	To   raft.NodeID `json:"to"`
	Sent int         `json:"sent"`
	Due  int         `json:"due"`
	// Kind is ask, yes, no, entries or heartbeat. Label is drawn on the message, and Text describes it in full.
	Kind  string      `json:"kind"`
	Label string      `json:"label,omitempty"`
	Text  string      `json:"text"`
	Terms []raft.Term `json:"terms,omitempty"` // of its entries
	Lost  bool        `json:"lost,omitempty"`
}
