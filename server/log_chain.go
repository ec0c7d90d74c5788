package server

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/raftmark/raftmark/raft"
)

// LogChain is the response to GET /log/chain: a chained hash of the node's committed entries in the index range (After,
// Upto]. See replica.LogChain.
type LogChain struct {
	Node  raft.NodeID `json:"node"`
	First raft.Index  `json:"first"` // the log is compacted up to this index
	After raft.Index  `json:"after"`
	Upto  raft.Index  `json:"upto"`
	Sum   string      `json:"sum"`
}

// serveLogChain hashes the range ?after=A&upto=B. The default range is from the start of the log to the last entry that
// is applied and durable. Uncommitted entries are never hashed, because they may differ between nodes.
func (n *Node) serveLogChain(w http.ResponseWriter, r *http.Request) {
	now := n.replica.Status()
	answer := LogChain{Node: n.config.Node, First: now.FirstIndex, After: now.FirstIndex}
	answer.Upto = min(now.LastApplied, now.DurableIndex)
	query := r.URL.Query()
	if err := errors.Join(indexParam(query, "after", &answer.After), indexParam(query, "upto", &answer.Upto)); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	if answer.Upto > now.CommitIndex {
		http.Error(w, fmt.Sprintf("upto = %d: want at most the commit index %d", answer.Upto, now.CommitIndex),
			http.StatusRequestedRangeNotSatisfiable)
		return
	}

	sum, err := n.replica.LogChain(r.Context(), answer.After, answer.Upto)
	switch {
	case errors.Is(err, raft.ErrCompacted), errors.Is(err, raft.ErrOutOfRange):
		http.Error(w, err.Error(), http.StatusRequestedRangeNotSatisfiable)
		return
	case err != nil:
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}

	answer.Sum = sum.String()
	writeJSON(w, answer)
}

// indexParam parses an optional query parameter.
func indexParam(query url.Values, name string, to *raft.Index) error {
	if !query.Has(name) {
		return nil
	}
	v, err := strconv.ParseUint(query.Get(name), 10, 64)
	if err != nil {
		return fmt.Errorf("%s = %.40q: want an index", name, query.Get(name))
	}
	*to = raft.Index(v)
	return nil
}
