package server

import (
	"context"
	"fmt"
	"net/http"
)

// ElectionDrawRequest is the body of POST /election/draw, with which a benchmark gives the followers of several
// clusters the same random election timeouts. It replaces only the node's current draw, by one that chance could have
// chosen. The route does not need [Config.EnableFaults], because that adds work to the measured disk and links.
type ElectionDrawRequest struct {
	// Quantile selects a timeout between [Config.ElectionMin] and [Config.ElectionMax]. It is in [0, 1).
	Quantile float64 `json:"quantile"`
}

func (n *Node) serveElectionDraw(w http.ResponseWriter, r *http.Request) {
	var asked ElectionDrawRequest
	if !n.decodeRequest(w, r, &asked) {
		return
	}
	if asked.Quantile < 0 || asked.Quantile >= 1 {
		err := fmt.Errorf("quantile: %v, want at least 0 and below 1", asked.Quantile)
		n.refuse(w, codeBadRequest, http.StatusBadRequest, err)
		return
	}

	set := func(context.Context) error { return n.replica.SetElectionDraw(asked.Quantile) }
	n.answer(w, r, set, func() any { return asked })
}
