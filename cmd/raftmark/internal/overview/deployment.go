package overview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// deploymentBudget is the default time for the comparison of a deployment's transports.
const deploymentBudget = 3 * time.Minute

// stacks returns the transports that a deployment compares by default. The first is kept unless another is better.
func (p Plan) stacks() []string {
	tls := "tls/bbr"
	if p.NoBBR {
		tls = "tls"
	}

	rto := p.value("retransmit_min") // a stack replaces that key
	if own := p.File.Scenario.RetransmitMin; rto == "" && own != 0 {
		rto = own.String()
	}
	if rto != "" && p.Compared != "retransmit_min" {
		tls += "/rto=" + rto
	}
	return []string{tls, "quic", "quic/fec"}
}

// LacksBBR reports whether a deployment measures TLS with the kernel's congestion control, although it would use BBR.
func (p Plan) LacksBBR() bool {
	return p.NoBBR && !p.Foreign() && (p.comparesStacks() || !p.setsTransport())
}

// IsDeployment reports whether the user's file describes a network.
func (p Plan) IsDeployment() bool { return p.File != nil && scenario.InLab(p.File.Scenario) }

// BuiltInParts returns the parts that run unless a file replaces them.
func (p Plan) BuiltInParts() []string {
	if p.IsDeployment() {
		return overview.DeploymentParts()
	}
	return overview.BuiltInParts()
}

// Compare sets p.Compared from p.Axes. If several axes have several values, it returns the second of them.
func (p *Plan) Compare() (second string) {
	for _, setting := range p.Axes {
		axis, values, _ := strings.Cut(setting, "=")
		switch {
		case !strings.Contains(values, ","), p.IsDeployment() && namesPlaces(axis):
		case p.Compared != "":
			return setting
		default:
			p.Compared = axis
		}
	}
	return ""
}

// ComparedAxis returns the axis whose values the page compares, or "" if those are the usual transports.
func (p Plan) ComparedAxis() string {
	if p.comparesStacks() {
		return "stack"
	}
	return p.Compared
}

func (p Plan) comparesStacks() bool { return p.IsDeployment() && p.Compared == "" && !p.Foreign() }

// namesPlaces reports whether an axis is one that a part of a deployment varies by itself.
func namesPlaces(axis string) bool {
	return axis == scenario.AxisLeader || axis == scenario.AxisLostRegion
}

// setsTransport reports whether the user has chosen the transport or its tuning.
func (p Plan) setsTransport() bool {
	keys := append(transportkind.StackKeys(), "stack", "transport")
	return p.File.Sets(keys...) || slices.ContainsFunc(keys, func(axis string) bool { return p.value(axis) != "" })
}

// adopts reports whether a built-in part measures only the chosen value of the compared axis. Compared systems all
// remain, and so does a transport that the user has set. The leader is killed under each value of an axis other than
// the transport, because such a setting may matter only in a failure.
func (p Plan) adopts(part string) bool {
	switch axis := p.ComparedAxis(); {
	case !p.IsDeployment() || part == overview.Latency || axis == "" || axis == "system":
		return false
	case p.comparesStacks():
		return !p.setsTransport()
	default:
		return part != overview.Standard || axis == "stack" || axis == "transport"
	}
}

// WhyNot explains why a deployment has no use for a part, or returns "".
func (p Plan) WhyNot(part string) string {
	if !p.IsDeployment() {
		return ""
	}

	switch s := p.File.Scenario; {
	case part == overview.Regions && len(scenario.LeaderPlaces(s)) < 2:
		return "All nodes have the same links, so the place of the leader does not matter."
	case part == overview.Standard && s.Nodes < 3 && p.value("nodes") == "":
		return "With fewer than three nodes, no quorum remains without the leader."
	case part == overview.RegionLoss && len(s.Regions) == 0:
		return "The file has no regions."
	case part == overview.RegionLoss && len(scenario.DispensableRegions(s)) == 0:
		return "No quorum remains without " + strings.Join(scenario.LeaderPlaces(s), " or ") + "."
	}
	return ""
}

// shapeForDeployment replaces a built-in scenario, so that all parts have the same cluster, network and load.
func (p Plan) shapeForDeployment(s *scenario.Scenario) {
	name := s.Name
	*s = scenario.Default()
	s.Name = name
	s.Load.Rate = 1000
	if p.value("keys") == "" {
		s.Load.KeyDist = "sequential" // every acknowledged write is read back, and no run has to preload its keys
	}
	s.Warmup = scenario.Duration(time.Second)
	s.Steady = scenario.Duration(2 * time.Second) // see sizeBaseline
	s.Axes = map[string][]string{}
	if !p.Foreign() && !p.setsTransport() {
		_ = s.Set("stack", p.stacks()[0]) // only its timeout can be invalid, which the flag then reports
	}

	file := p.File.Scenario
	settle := scenario.Duration(300 * time.Millisecond)
	switch name {
	case overview.Latency:
		s.Steady = scenario.Duration(4 * time.Second)
		p.planComparison(s)

	case overview.Regions:
		s.Runs = 3
		s.Interleave = scenario.InterleaveRuns
		s.Axes[scenario.AxisLeader] = scenario.LeaderPlaces(file)

	case overview.Standard:
		s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 8}}
		s.Trial.Settle = settle
		s.Trial.Watch = settle

	case overview.RegionLoss:
		s.Faults = []scenario.FaultPlan{{Kind: faultkind.RegionLoss, Trials: 3}}
		s.Trial.Settle = settle
		s.Trial.Watch = scenario.Duration(3 * time.Second)
		s.Axes[scenario.AxisLostRegion] = scenario.DispensableRegions(file)
	}

	p.File.ApplyTo(s)
	if s.Leader == "" && scenario.HasPlaces(*s) && s.Nodes > 1 {
		s.Leader = scenario.PlaceOf(*s, scenario.NodesByWriteTrip(*s)[0])
	}
}

// planComparison gives the part latency its arms and its budget. A single arm gets a few runs instead.
func (p Plan) planComparison(s *scenario.Scenario) {
	if p.comparesStacks() {
		s.Axes["stack"] = p.stacks()
	}
	if p.ComparedAxis() == "" {
		s.Runs = 3
		return
	}
	s.Budget = scenario.Duration(cmp.Or(p.Budget, deploymentBudget))
}
