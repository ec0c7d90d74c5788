package scenario

import "slices"

// The placements, which determine where the nodes run.
const (
	PlacementProcess = "process" // one operating system process per node
	PlacementInproc  = "inproc"  // all nodes in this process, with commands proposed directly to Raft
	PlacementNetns   = "netns"   // the network lab: one network namespace per node, with emulated links
	PlacementRemote  = "remote"  // one process per node, each on its own host
	PlacementService = "service" // an existing cluster that the benchmark does not start or configure
	PlacementTestbed = "testbed" // a cluster that the benchmark starts from a system file, once per run
)

// Placement describes the capabilities of a placement.
type Placement struct {
	// Local is set if the nodes are processes on this host, which compete with the load generator for its CPUs.
	Local bool

	name      string
	processes bool // the benchmark starts and configures one raftmark process per node
	foreign   bool // an external system, which can be observed only through its clients
	lab       bool // the network lab emulates the links, instead of the nodes' fault injection
	exposed   bool // the nodes' plaintext ports must listen on addresses other than loopback

	keys []string // the keys and sections that apply; nil for all
}

func placements() []Placement {
	// clientKeys are the keys that configure the clients and the faults. All other keys configure the nodes or their
	// network.
	clientKeys := []string{
		"name", "description", "placement", "nodes", "load", "warmup", "steady", "faults", "trial", "runs", "seed", "axes",
		"vars", "budget", "precision", "interleave", AxisRouting, SectionCapacity, "open", "thresholds", "all_ops",
	}
	testbedKeys := slices.Concat(clientKeys,
		[]string{"system", "link", "links", "client_link", "retransmit_min", "disk_delay", SectionSaturation,
			SectionSafety, "sync_delay", "allow_volatile", "regions", "round_trips", "clients", AxisLostRegion, AxisLeader,
			"host_bandwidth"})
	return []Placement{
		{name: PlacementProcess, processes: true, Local: true},
		{name: PlacementInproc},
		{name: PlacementNetns, processes: true, Local: true, lab: true, exposed: true}, // the lab is isolated
		{name: PlacementRemote, processes: true, exposed: true},
		{name: PlacementService, foreign: true, keys: clientKeys},
		{name: PlacementTestbed, foreign: true, Local: true, lab: true, keys: testbedKeys},
	}
}

// PlacementOf returns the capabilities of the scenario's placement. They are derived on each call and never stored. An
// invalid placement is treated as the default, so that Validate reports it without cascading errors.
func PlacementOf(s Scenario) Placement {
	p := placementNamed(s.Placement)
	p.Local = p.Local && !Remote(s)
	return p
}

func placementNamed(name string) Placement {
	all := placements()
	return all[max(0, slices.IndexFunc(all, func(p Placement) bool { return p.name == name }))]
}

func placementNames() (names []string) {
	for _, p := range placements() {
		names = append(names, p.name)
	}
	return names
}

// applies reports whether a key of a scenario file applies to the placement.
func (p Placement) applies(key string) bool { return p.keys == nil || within(key, p.keys...) }

// Foreign reports whether the scenario measures an external system, which can be observed only through its clients.
func Foreign(s Scenario) bool { return PlacementOf(s).foreign }

// MeasuresUsage reports whether the benchmark can measure the memory and the disk space of the nodes.
func MeasuresUsage(s Scenario) bool { return PlacementOf(s).Local || s.Placement == PlacementTestbed }

// NodeProcesses reports whether the experiment runs a cluster of raftmark's own node processes, on any host.
func NodeProcesses(s Scenario) bool { return PlacementOf(s).processes && KindOf(s).replicates }
