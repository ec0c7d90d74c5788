package layout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// ClientsFact names the condition that states the connections and the pipeline depth.
const ClientsFact = "Clients"

// connections describes how the load reached the servers. It lists the arms if they differ in their client, or by a
// factor of two in their pipeline depth. Results of earlier releases do not record it.
func connections(s *model.Study) string {
	var all connpool.Usage
	var depths []float64
	var each, clients []string
	for _, a := range s.Arms {
		if a.Connections.N == 0 {
			continue
		}
		all.Add(a.Connections)
		depths = append(depths, a.Connections.DepthMean)
		each = append(each, fmt.Sprintf("%s: %s", a.Plain(), a.Connections))
		clients = append(clients, a.System()+"/"+a.Settings()["load.conns"])
	}
	if slices.ContainsFunc(s.Manifest.Systems, func(o result.System) bool { return o.Driver == "process" }) {
		return strings.Join(append(each, "a client process manages its own connections"), "; ")
	}
	if len(each) == 0 {
		return ""
	}

	text := all.String()
	if len(each) < len(s.Arms) || len(format.Distinct(clients...)) > 1 || slices.Max(depths) >= 2*slices.Min(depths) {
		text = strings.Join(each, "; ")
	}
	switch first := s.Arms[0]; {
	case first.Saturation != nil:
		text += " (at the knee)"
	case len(first.Closed) > 1:
		text += " (over all numbers of clients)"
	}
	return text
}
