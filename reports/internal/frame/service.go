package frame

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// programs are those of a service, each once; "" when no server says what it is.
func programs(s *study.Study) string {
	var names []string
	for _, server := range s.Manifest.Service {
		if server.Program != "" && !slices.Contains(names, server.Program) {
			names = append(names, server.Program)
		}
	}
	return strings.Join(names, ", ")
}

func inBrackets(text string) string {
	if text == "" {
		return ""
	}
	return "(" + text + ")"
}

// serversTable lists the servers of a service; empty without one.
func serversTable(s *study.Study) page.Block {
	t := &table.Table{Caption: "The servers, which were there before the run. Their settings are not known.",
		Columns: table.Columns("node", "address", "program")}
	t.Columns[1].Text, t.Columns[2].Text = true, true
	for _, server := range s.Manifest.Service {
		t.Add(show.Count(int64(server.Node)), table.Of(server.Address), table.Of(cmp.Or(server.Program, "unknown")))
	}
	return page.Table{Table: t}
}

// faultMethod says when a fault comes.
func faultMethod(s *study.Study) string {
	const effect = "A fault is at the instant it took effect, not when it was ordered. "
	if s.OfService() {
		return effect + "That is when the benchmark saw that the connection to the server had ended. It is ordered " +
			"at a random instant within a second, from the seed."
	}
	return effect + "It comes at a random phase of the heartbeat, from the seed."
}

const (
	serviceClock = "All instants are readings of the load generator's monotonic clock. The servers tell none of theirs: " +
		"the phases of a failover are not known."
	serviceThreat = "The servers are a service that was there before the run. What else they did meanwhile, what they " +
		"are set to, and what an acknowledged write had behind it, is not known here. Times include the network to them."
	serviceCommands = "Servers were ended and started by commands of their owner, which are below. The time that a " +
		"start takes is part of the time until a server follows again, and not of an outage that a failover ended."
)
