package wholetest

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/loadgen"
)

// history records the clients' operations across all restarts. Its logical clock counts calls and returns, because
// virtual time does not advance while nodes compute, and would make all operations look concurrent.
type history struct {
	mu         sync.Mutex
	clock      time.Duration
	ops        []check.Op
	valueCount uint64
	acked      int
}

// call returns the logical start time of a new operation.
func (h *history) call() time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.clock++
	return h.clock
}

// done records the end of an operation. stillAcknowledged returns false after a power loss, when a successful reply no
// longer counts as an acknowledgement. It is called with h.mu held.
func (h *history) done(op check.Op, stillAcknowledged func() bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.clock++
	op.Done = h.clock
	op.Seq = uint64(len(h.ops))
	if op.Outcome == loadgen.OK && !stillAcknowledged() {
		if op.Kind == loadgen.Get {
			return // discard the read, which may have seen a write that the power loss destroyed
		}
		op.Outcome = loadgen.Unknown
	}
	if op.Outcome == loadgen.OK && op.Kind == loadgen.Set {
		h.acked++
	}
	h.ops = append(h.ops, op)
}

// newValue returns a unique value of about size bytes, and its ID.
func (h *history) newValue(size int) (id, value string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.valueCount++
	id = fmt.Sprintf("%d.%d", h.valueCount, size)
	return id, valueOf(id, size)
}

// valueOf returns the value for the given ID. The ID determines every byte, so that a reader can detect corruption.
func valueOf(id string, size int) string { return id + ":" + strings.Repeat(id[:1], size) }

// idOf returns the ID of a value that was read: "" for nil, and check.ForeignValue if no client wrote that value.
func idOf(value []byte) string {
	if value == nil {
		return ""
	}
	id, _, _ := strings.Cut(string(value), ":")
	_, digits, _ := strings.Cut(id, ".")
	if size, err := strconv.Atoi(digits); err == nil && valueOf(id, size) == string(value) {
		return id
	}
	return check.ForeignValue
}

// snapshot returns a copy of the history so far.
func (h *history) snapshot() *check.History {
	h.mu.Lock()
	defer h.mu.Unlock()
	return &check.History{Ops: append([]check.Op(nil), h.ops...)}
}

// writtenKeys returns the keys that may have a value.
func (h *history) writtenKeys() []string { return h.snapshot().WrittenKeys() }
