package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

const (
	// adminBodyBytesMax bounds the body of an admin request.
	adminBodyBytesMax = 64 << 10
	// adminRequestTimeout bounds the duration of an admin request. The outcome of a request that times out is unknown.
	adminRequestTimeout = time.Minute
)

// MembersAnswer is the response to GET and POST /members.
type MembersAnswer struct {
	Node raft.NodeID `json:"node"` // the responding node
	// Cluster and ClusterID identify the node's cluster. ClusterID is zero until it is known.
	Cluster     string      `json:"cluster,omitempty"`
	ClusterID   ClusterID   `json:"cluster_id,omitzero"`
	Role        string      `json:"role"`
	Term        raft.Term   `json:"term"`
	Leader      raft.NodeID `json:"leader"`
	CommitIndex raft.Index  `json:"commit_index"`
	// ClientTLS is set if the node's client port uses TLS.
	ClientTLS bool `json:"client_tls,omitempty"`
	Membership
}

// MembersRequest is the body of POST /members. Its changes are applied atomically.
type MembersRequest struct {
	Changes []MemberChange `json:"changes"`
	// ClusterID, if not zero, makes a node of another cluster reject the request.
	ClusterID ClusterID `json:"cluster_id,omitzero"`
}

// TransferRequest is the body of POST /transfer. If To is 0, the caught-up voter with the highest priority is chosen.
// The response is a [MembersAnswer].
type TransferRequest struct {
	To raft.NodeID `json:"to"`
	// ClusterID, if not zero, makes a node of another cluster reject the request.
	ClusterID ClusterID `json:"cluster_id,omitzero"`
}

// SnapshotAnswer is the response to POST /snapshot. The log is compacted up to FirstIndex.
type SnapshotAnswer struct {
	Node       raft.NodeID `json:"node"`
	FirstIndex raft.Index  `json:"first_index"`
	LastIndex  raft.Index  `json:"last_index"`
}

// AdminError is the response to a failed admin request.
type AdminError struct {
	// Code identifies the error: one of the Code constants, or another stable word such as "not_member".
	Code string `json:"code"`
	Err  string `json:"error"`
	// Leader and LeaderAdmin are the leader's ID and admin address, if known.
	Leader      raft.NodeID `json:"leader,omitempty"`
	LeaderAdmin string      `json:"leader_admin,omitempty"`
}

// Error implements error.
func (e AdminError) Error() string { return e.Err }

// The values of [AdminError.Code] that a client can act on.
const (
	CodeNotLeader        = "not_leader"
	CodeTermNotCommitted = "term_not_committed"
	CodeTransferring     = "transferring"
	CodeNotCaughtUp      = "not_caught_up"
	CodeNoQuorum         = "no_quorum"
	CodeUnknown          = "unknown"
	CodeOtherCluster     = "other_cluster"
	codeBadRequest       = "bad_request"
)

// codeOf returns the error code and the HTTP status for a replica error.
func codeOf(err error) (string, int) {
	for _, c := range []struct {
		err    error
		code   string
		status int
	}{
		{replica.ErrUnknown, CodeUnknown, http.StatusGatewayTimeout}, // must be first: it may wrap the others
		{raft.ErrNotLeader, CodeNotLeader, http.StatusMisdirectedRequest},
		{raft.ErrTermNotCommitted, CodeTermNotCommitted, http.StatusServiceUnavailable},
		{raft.ErrTransferring, CodeTransferring, http.StatusServiceUnavailable},
		{raft.ErrClosed, "closed", http.StatusServiceUnavailable},
		{raft.ErrNotCaughtUp, CodeNotCaughtUp, http.StatusConflict},
		{raft.ErrNoQuorum, CodeNoQuorum, http.StatusConflict},
		{raft.ErrChangePending, "change_pending", http.StatusConflict},
		{raft.ErrNotMember, "not_member", http.StatusConflict},
		{raft.ErrMember, "member", http.StatusConflict},
		{raft.ErrIDUsed, "id_used", http.StatusConflict},
		{raft.ErrNotVoter, "not_voter", http.StatusConflict},
		{raft.ErrBadChange, "bad_change", http.StatusConflict},
		{replica.ErrDiskFull, "disk_full", http.StatusInsufficientStorage},
		{replica.ErrRolledBack, "rolled_back", http.StatusConflict},
		{replica.ErrNotTransferred, "not_transferred", http.StatusConflict},
	} {
		if errors.Is(err, c.err) {
			return c.code, c.status
		}
	}

	return "failed", http.StatusInternalServerError
}

func (n *Node) serveMembers(w http.ResponseWriter, _ *http.Request) { writeJSON(w, n.membersAnswer()) }

func (n *Node) membersAnswer() MembersAnswer {
	s := n.replica.Status()
	return MembersAnswer{
		Node:        s.ID,
		Cluster:     n.config.Cluster,
		ClusterID:   n.ClusterID(),
		Role:        n.roleName(&s),
		Term:        s.Term,
		Leader:      s.Leader,
		CommitIndex: s.CommitIndex,
		ClientTLS:   n.config.ClientTLS,
		Membership:  n.membership(&s),
	}
}

func (n *Node) serveChange(w http.ResponseWriter, r *http.Request) {
	var asked MembersRequest
	if !n.decodeRequest(w, r, &asked) {
		return
	}
	if !n.checkClusterID(w, asked.ClusterID) {
		return
	}

	changes := make([]raft.Change, len(asked.Changes))
	for i, c := range asked.Changes {
		var err error
		if changes[i], err = c.change(); err == nil && changes[i].Kind == raft.Readdress {
			if !n.isLeader() { // only the leader's settings decide
				n.refuse(w, CodeNotLeader, http.StatusMisdirectedRequest, errors.New("this node is not the leader"))
				return
			}
			changes[i], err = n.setAddresses(c)
		}
		if err != nil {
			n.refuse(w, codeBadRequest, http.StatusBadRequest, fmt.Errorf("changes[%d].%w", i, err))
			return
		}
	}

	if err := n.checkAdded(asked.Changes); err != nil {
		n.refuse(w, codeBadRequest, http.StatusBadRequest, err)
		return
	}

	n.answer(w, r, func(ctx context.Context) error {
		n.changing.RLock()
		defer n.changing.RUnlock()
		if err := n.checkPromotions(changes); err != nil {
			return err
		}
		return n.replica.ChangeConfig(ctx, changes)
	}, func() any { return n.membersAnswer() })
}

func (n *Node) serveTransfer(w http.ResponseWriter, r *http.Request) {
	var asked TransferRequest
	if !n.decodeRequest(w, r, &asked) {
		return
	}
	if !n.checkClusterID(w, asked.ClusterID) {
		return
	}
	n.answer(w, r, func(ctx context.Context) error { return n.replica.Transfer(ctx, asked.To) },
		func() any { return n.membersAnswer() })
}

func (n *Node) serveSnapshot(w http.ResponseWriter, r *http.Request) {
	if !n.decodeRequest(w, r, &struct{}{}) {
		return
	}
	n.answer(w, r, n.replica.Compact, func() any {
		s := n.replica.Status()
		return SnapshotAnswer{Node: s.ID, FirstIndex: s.FirstIndex, LastIndex: s.LastIndex}
	})
}

// decodeRequest decodes the request body, or writes the error response and returns false. It requires the JSON content
// type, which a web page cannot send cross-origin without a CORS preflight.
func (n *Node) decodeRequest(w http.ResponseWriter, r *http.Request, into any) bool {
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if err != nil || kind != "application/json" {
		n.refuse(w, codeBadRequest, http.StatusUnsupportedMediaType, errors.New("content type: want application/json"))
		return false
	}
	d := json.NewDecoder(http.MaxBytesReader(w, r.Body, adminBodyBytesMax))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		n.refuse(w, codeBadRequest, http.StatusBadRequest, fmt.Errorf("request: %w", err))
		return false
	}
	return true
}

// checkClusterID reports whether a request is for this cluster. If it is not, it writes the error response.
func (n *Node) checkClusterID(w http.ResponseWriter, id ClusterID) bool {
	own := n.ClusterID()
	if id == 0 || own == 0 || id == own {
		return true
	}
	n.refuse(w, CodeOtherCluster, http.StatusMisdirectedRequest,
		fmt.Errorf("node %d belongs to cluster %v, but the request is for cluster %v", n.config.Node, own, id))
	return false
}

// answer runs do with a timeout, and responds with the result or the error.
func (n *Node) answer(w http.ResponseWriter, r *http.Request, do func(context.Context) error, result func() any) {
	ctx, cancel := context.WithTimeout(r.Context(), adminRequestTimeout)
	defer cancel()
	if err := do(ctx); err != nil {
		code, status := codeOf(err)
		n.refuse(w, code, status, err)
		return
	}
	writeJSON(w, result())
}

func (n *Node) refuse(w http.ResponseWriter, code string, status int, err error) {
	leader := raft.NodeID(n.leader.Load())
	e := AdminError{Code: code, Err: err.Error(), Leader: leader, LeaderAdmin: n.peerOf(leader).Admin}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(e) // fails only if the client has disconnected
}
