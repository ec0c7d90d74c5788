package server

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

// Limits of the admin HTTP server.
const (
	adminHeaderBytesMax = 16 << 10
	adminHeaderTimeout  = 5 * time.Second
	adminIdleTimeout    = time.Minute
)

// newAdmin returns the HTTP server of the admin port.
func newAdmin(n *Node) *http.Server {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ok") })
	mux.HandleFunc("GET /readyz", n.serveReady)
	mux.HandleFunc("GET /status", n.serveStatus)
	mux.HandleFunc("GET /stages", n.serveStages)
	mux.HandleFunc("GET /telemetry", n.telemetryHandler())
	mux.HandleFunc("GET /log/chain", n.serveLogChain)
	mux.HandleFunc("GET /members", n.serveMembers)
	mux.HandleFunc("POST /members", n.serveChange)
	mux.HandleFunc("POST /transfer", n.serveTransfer)
	mux.HandleFunc("POST /snapshot", n.serveSnapshot)
	mux.HandleFunc("POST /backup", n.backupHandler())
	mux.HandleFunc("POST /reclaim", n.serveReclaim)
	mux.HandleFunc("POST /election/draw", n.serveElectionDraw)
	mux.HandleFunc("GET /faults", n.serveFaults)
	mux.HandleFunc("POST /faults/disk", n.serveAddFaults)
	mux.HandleFunc("DELETE /faults/disk", n.serveClearFaults)
	mux.HandleFunc("POST /faults/links", n.serveAddLinkFaults)
	mux.HandleFunc("DELETE /faults/links", n.serveClearLinkFaults)
	mux.Handle("GET /metrics", promhttp.HandlerFor(newRegistry(n), promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	return &http.Server{
		Handler:           n.guardAdmin(n.unlessFailed(mux)),
		ReadHeaderTimeout: adminHeaderTimeout,
		IdleTimeout:       adminIdleTimeout,
		MaxHeaderBytes:    adminHeaderBytesMax,
		ErrorLog:          slog.NewLogLogger(n.config.Logger.Handler(), slog.LevelDebug),
	}
}

func (n *Node) serveReady(w http.ResponseWriter, _ *http.Request) {
	if s := n.Status(); !s.Ready {
		http.Error(w, "not ready: "+s.NotReady, http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ok")
}

func (n *Node) serveStatus(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Get("cpu") == "1" { // cheap enough to poll an idle node
		writeJSON(w, map[string]time.Duration{"cpu_ns": processCPU()})
		return
	}

	var hash stateHash
	if r.URL.Query().Get("hash") == "1" {
		var err error
		if hash, err = n.stateHash(); err != nil {
			http.Error(w, "hash the state: "+err.Error(), http.StatusInternalServerError)
			return
		}
	}

	status := n.Status() // after the hash, whose flush can let the node compact its log
	status.StateIndex = hash.index
	status.StateHash = hash.sum
	writeJSON(w, status)
}

// StagesAnswer is the response to GET /stages: this node's traces of sampled entries, oldest first.
type StagesAnswer struct {
	Node raft.NodeID `json:"node"`
	// StartedNs is the time to which trace timestamps are relative, on the host's monotonic clock. All processes of a host
	// share that clock. ClockErrorNs is the maximum error of StartedNs.
	StartedNs    int64 `json:"started_ns"`
	ClockErrorNs int64 `json:"clock_error_ns"`
	// TraceOneIn is the sampling interval in entries; -1 if sampling is off.
	TraceOneIn int `json:"trace_one_in"`
	// KeptAfter is the index above which all traces since the node started are still available.
	KeptAfter raft.Index `json:"kept_after"`
	// Voters form the quorum for the entries after VotersFrom. Voters is empty during joint consensus.
	Voters     []raft.NodeID   `json:"voters,omitempty"`
	VotersFrom raft.Index      `json:"voters_from"`
	Traces     []replica.Trace `json:"traces"`
}

func (n *Node) serveStages(w http.ResponseWriter, _ *http.Request) {
	clock, status := n.recorder.clock, n.replica.Status()
	traces, after := n.replica.Traces()
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(StagesAnswer{ // not indented, because the response can be large
		Node:         n.config.Node,
		StartedNs:    clock.At(n.replica.Started()).Nanoseconds(),
		ClockErrorNs: clock.Error().Nanoseconds(),
		TraceOneIn:   n.replica.TraceOneIn(),
		KeptAfter:    after,
		Voters:       votersOf(status.Configuration),
		VotersFrom:   status.ConfigurationIndex,
		Traces:       traces,
	})
}

// votersOf returns the voters that form the quorum. It returns nil for a joint configuration, which needs two
// majorities.
func votersOf(c raft.Configuration) (voters []raft.NodeID) {
	for i := range c.Members {
		if c.Members[i].Voter && !c.Joint() {
			voters = append(voters, c.Members[i].ID)
		}
	}
	return voters
}

func writeJSON(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	_ = e.Encode(v) // fails only if the client has disconnected
}
