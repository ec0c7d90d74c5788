package server

import (
	"errors"
	"net/http"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/faultfs"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
)

// FaultsRequest is the body of POST /faults/disk. Its rules are added atomically.
type FaultsRequest struct {
	Rules []faultfs.Rule `json:"rules"`
}

// FaultsAnswer is the response of all /faults routes: the active fault injection rules in order, with their counters.
type FaultsAnswer struct {
	Node raft.NodeID `json:"node"`
	// Rules are the disk rules.
	Rules []faultfs.RuleState `json:"rules"`
	// Links are the link rules.
	Links []linkfaults.RuleState `json:"links"`
}

var errNoRules = errors.New("rules: none, want at least one")

var errFaultsOff = errors.New(
	"fault injection is disabled: start the node with --enable-faults (enable_faults in its configuration)")

// faultsEnabled reports whether fault injection is enabled. If it is not, it writes the error response.
func (n *Node) faultsEnabled(w http.ResponseWriter) bool {
	if n.faults == nil {
		n.refuse(w, "faults_off", http.StatusNotFound, errFaultsOff)
	}
	return n.faults != nil
}

// releaseFaults releases the operations that injected faults are blocking, so that the node can stop.
func (n *Node) releaseFaults() {
	_ = n.links.Close() // neither Close can fail
	if n.faults != nil {
		_ = n.faults.Close()
	}
}

func (n *Node) serveFaults(w http.ResponseWriter, _ *http.Request) {
	if n.faultsEnabled(w) {
		n.answerFaults(w)
	}
}

func (n *Node) answerFaults(w http.ResponseWriter) {
	writeJSON(w, FaultsAnswer{Node: n.config.Node, Rules: n.faults.Rules(), Links: n.links.Rules()})
}

func (n *Node) serveAddFaults(w http.ResponseWriter, r *http.Request) {
	if n.faultsEnabled(w) {
		addRules(n, w, r, "disk faults added", n.faults.Add)
	}
}

// addRules atomically adds the rules in the request, and responds with the active rules.
func addRules[R any](n *Node, w http.ResponseWriter, r *http.Request, done string, add func(...R) error) {
	var asked struct {
		Rules []R `json:"rules"`
	}
	if !n.decodeRequest(w, r, &asked) {
		return
	}

	err := errNoRules
	if len(asked.Rules) > 0 {
		err = add(asked.Rules...)
	}
	if err != nil {
		n.refuse(w, codeBadRequest, http.StatusBadRequest, err)
		return
	}

	n.config.Logger.Warn(done, "node", uint64(n.config.Node), "rules", asked.Rules)
	n.answerFaults(w)
}

func (n *Node) serveClearFaults(w http.ResponseWriter, _ *http.Request) {
	if !n.faultsEnabled(w) {
		return
	}
	n.faults.Clear()
	n.config.Logger.Warn("disk faults cleared", "node", uint64(n.config.Node))
	n.answerFaults(w)
}
