package testbed

import (
	"context"
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
)

// Limits of the log excerpt in a NodeError.
const (
	tailBytes = 8 << 10
	tailLines = 10
	headLines = 5
)

// NodeError is the failure of one node.
type NodeError struct {
	Node string   // see [product.Node.Label]
	Err  error    `json:"-"`
	Log  string   // the path of the node's log
	Tail []string // the log's last lines at the time of the failure
	Head []string // the log's first lines, excluding Tail; set only if a process has exited
}

// Error implements error.
func (e *NodeError) Error() string { return fmt.Sprintf("%s: %v", e.Node, e.Err) }

// Unwrap returns the cause.
func (e *NodeError) Unwrap() error { return e.Err }

// failure wraps err with the tail of the node's log. The log is omitted for fatal errors, which are caused by the
// system file or the client process rather than the server.
func (m *member) failure(err error) error {
	if product.IsFatal(err) {
		return fmt.Errorf("node %d: %w", m.at.ID, err)
	}
	_, tail := m.excerpt()
	return &NodeError{Node: m.at.Label(), Err: err, Log: m.log, Tail: tail}
}

// exit wraps err with the head and tail of the node's log. The head is included because servers often print a long
// usage message after the actual error.
func (m *member) exit(err error) error {
	head, tail := m.excerpt()
	return &NodeError{Node: m.at.Label(), Err: err, Log: m.log, Head: head, Tail: tail}
}

// excerpt returns the first and the last lines of the log, without overlap, or nothing if it is unreadable.
func (m *member) excerpt() (head, tail []string) {
	log, err := nodehost.ReadLog(context.Background(), m.at.On, m.ownLog(), tailBytes)
	if err != nil {
		return nil, nil
	}

	lines := func(text []byte) []string {
		if m.hide != nil {
			text = []byte(m.hide(string(text)))
		}
		return strings.FieldsFunc(string(text), func(c rune) bool { return c == '\n' || c == '\r' })
	}
	tail = lines(log.Tail)

	cut := max(0, len(tail)-tailLines)
	head = tail[:cut]
	if log.Size > tailBytes {
		head = lines(log.Head)
	}
	return head[:min(len(head), headLines)], tail[cut:]
}
