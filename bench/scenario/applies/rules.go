package applies

import (
	"slices"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
)

// The placements, as features.
const (
	Process = "placement process"
	Inproc  = "placement inproc"
	Netns   = "placement netns"
	Remote  = "placement remote (--hosts)"
	Service = "placement service (--targets)"
	Testbed = "a system file (--system)"
)

// The other features that are not flags.
const (
	Lab          = "the network lab"
	FUSE         = "the FUSE disks of a system file's nodes"
	Pods         = "hosts in Kubernetes"
	Arms         = "arms to compare"
	OpenLoop     = "a steady open loop"
	MovingRate   = "a search, an operational scenario or a changing rate"
	LongRun      = "a run of a minute or more"
	SpacedFaults = "faults a minute or more apart"
	Shortened    = "a built-in scenario"
	Program      = "the axis program"
	Loss         = "packet loss"
	Overview     = "the overview"
	Comparison   = "a compared axis"
)

// Placement returns the feature for the value of a scenario's key placement.
func Placement(name string) string {
	return map[string]string{
		"process": Process,
		"inproc":  Inproc,
		"netns":   Netns,
		"remote":  Remote,
		"service": Service,
		"testbed": Testbed,
	}[name]
}

// OfFault returns the feature that a kind of fault needs with a system file: Lab, FUSE or "".
func OfFault(kind string) string {
	switch traits := faultkind.TraitsOf(kind); {
	case traits.Links || traits.Lab:
		return Lab
	case traits.Disk || traits.Power || kind == faultkind.PowerLoss:
		return FUSE
	}
	return ""
}

// Section returns the feature for a section that selects a kind of scenario.
func Section(name string) string { return "the section " + name }

// Part returns the feature for a part of the overview.
func Part(name string) string { return "the part " + name }

// Rules returns the table. For each subject and effect, the first matching rule counts.
func Rules() []Rule {
	return slices.Concat(kindRules(), flagRules(), overviewRules())
}

func of(features ...string) []string { return features }

func kindRules() []Rule {
	closed := Section("closed")
	course := Section("course")
	exchange := Section("exchange")
	return []Rule{
		{Subjects: of(closed), With: of(Testbed, Service), Why: "it calls the Raft library in one process; use capacity"},
		{Subjects: of(closed), Without: of(Inproc), Why: "it runs all nodes in one process"},
		{
			Subjects: of(course),
			With:     of(Testbed, Service, Netns),
			Why:      "it changes members and reads log indexes; use the faults follower-kill and rolling-restart",
		},
		{
			Subjects: of(exchange),
			With:     of(Testbed, Service, Netns, Remote, Inproc),
			Why:      "it measures raftmark's transports between two local processes",
		},
		{
			Subjects: of(Section("saturation"), Section("safety")),
			With:     of(Service),
			Why:      "a running cluster gets only a load and faults",
		},
		{
			Subjects: of(Program),
			With:     of(Testbed, Service, Remote, Inproc, exchange),
			Why:      "it names the executable of raftmark's nodes on this host",
		},
		{Subjects: of(Lab), With: of(Remote), Why: "another system's links are emulated and cut only on one host"},
		{Subjects: of(FUSE), With: of(Remote), Why: "another system's disks are emulated only on one host"},
		{Subjects: of(Pods), With: of(Testbed), Why: "its nodes need ssh destinations, or local"},
		{Subjects: of("--all-ops"), With: of(closed, exchange), Why: "it keeps only histograms; use capacity or quick"},
		{Subjects: of("--budget"), With: of(Section("safety")), Why: "a safety search compares nothing"},
	}
}

func flagRules() []Rule {
	return []Rule{
		{
			AllFlagsBut: true,
			With:        of("--resume"),
			Why:         "the result supplies the settings",
			Subjects: append(of("--budget", "--threshold", "--live", "--progress", "--summary", "--quiet", "--dry-run",
				"--json", "--insecure"), PlaceFlags()...),
		},
		{Subjects: of("--hosts"), With: of(Service), Why: "it places the nodes that raftmark starts"},
		{
			Subjects: of("--hosts", "--load-host", "--host-program"),
			Without:  of(Remote),
			Why:      "only placement process and system files move to hosts, but not the network lab, which regions need",
		},
		{
			Subjects: of("--kill", "--start", "--stop", "--leader-of", "--max-data", "--user", "--password-file", "--cacert"),
			Without:  of(Service),
			Why:      "it is for running servers",
		},
		{
			Subjects: of("--user", "--password-file", "--cacert"),
			With:     of("--system"),
			Why:      "the system file has the credentials",
		},
		{Subjects: of("--set"), Without: of("--system"), Why: "-L changes a setting of raftmark's own nodes"},
		{
			Subjects: of("--pprof"),
			With:     of(Testbed, Service, Inproc, Section("exchange"), "--load-host"),
			Why:      "it profiles raftmark's node processes under a load from this host",
		},
		{
			Subjects: of("--pprof"),
			With:     of(Section("capacity")),
			Why:      "profile an open loop, such as quick with a high --rate",
		},
		{Subjects: of("--live"), With: of(Lab), Why: "a browser cannot reach it"},
		{Subjects: of("--clients"), With: of(MovingRate), Why: "for a closed loop, use the scenario capacity"},
		{Subjects: of("--profile"), With: of("--no-faults"), Why: "it sets the number of fault trials"},
		{Subjects: of("--precision"), Without: of("--budget"), Why: "it needs a time limit, such as 10m"},
		{Subjects: of("--budget"), Without: of(Arms), Why: "add an axis, such as -L transport=tcp,quic or --system A,B"},
		{Subjects: of("--resume"), With: of(Overview), Why: "resume a part, and then run raftmark report on the overview"},

		{
			Effect:   Noted,
			Subjects: of("--progress"),
			With:     of("--quiet"),
			Why:      "has no effect, because --quiet disables progress",
		},
		{
			Effect:   Noted,
			Subjects: of("--trials"),
			With:     of("--no-faults"),
			Why:      "has no effect, because --no-faults removes the trials",
		},
		{
			Effect:   Noted,
			Subjects: of("--clients"),
			With:     of(OpenLoop),
			Why:      "replaces the open loop with a closed one, which has no fault trials",
		},
		{
			Effect:   Noted,
			Subjects: of("--budget"),
			With:     of(LongRun),
			Why:      "leaves out the report's section Over time, because its rounds record no intervals",
		},
		{
			Effect:   Noted,
			Subjects: of("--interleave slices"),
			With:     of(LongRun),
			Why:      "leaves out the report's section Over time; --interleave runs keeps it",
		},
		{
			Effect:   Noted,
			Subjects: of("--no-faults"),
			With:     of(SpacedFaults),
			Why:      "also removes the time between the faults, so only the steady phase remains; --duration sets its length",
		},
		{
			Effect:   Noted,
			Subjects: of("--budget"),
			With:     of(Shortened),
			Why:      "chooses the length of a run, unless --warmup and --duration set it",
		},
	}
}

// PlaceFlags returns the flags that --resume needs again. A result does not supply them, because they run commands.
func PlaceFlags() []string { return of("--system", "--hosts", "--host-program", "--ssh", "--kubectl") }

func overviewRules() []Rule {
	latency := Part("latency")
	capacity := Part("capacity")
	sustained := Part("sustained")
	batching := Part("batching-pipelining")
	standard := Part("standard")
	loaded := Part("failover-loaded")
	regions := Part("regions")
	regionLoss := Part("region-loss")
	return []Rule{
		{
			Effect:   Omitted,
			Subjects: of(standard, loaded),
			With:     of("--no-faults"),
			Why:      "Leader failures are left out, because of `--no-faults`.",
		},
		{
			Effect:   Omitted,
			Subjects: of(regionLoss),
			With:     of("--no-faults"),
			Why:      "The loss of a region is left out, because of `--no-faults`.",
		},
		{
			Effect:   Omitted,
			Subjects: of(batching),
			With:     of(Testbed, Service, Remote, Program),
			Why:      "This question is left out, because it is measured with this program's Raft library, in one process.",
		},
		{
			Effect:   Omitted,
			Subjects: of(batching),
			With:     of(Loss),
			Why:      "This question is left out, because it is measured in one process, where packet loss is only modeled.",
		},
		{
			Effect:   Omitted,
			Subjects: of(sustained),
			With:     of(Service),
			Why:      "The sustained throughput is left out, because 30 s at full load would overload a running cluster.",
		},

		{Effect: Skipped, Subjects: of("--clients"), Without: of(sustained, capacity)},
		{Effect: Skipped, Subjects: of("--duration"), With: of(sustained)},
		{Effect: Skipped, Subjects: of("--rate"), Without: of(latency, regions, standard, regionLoss)},
		{Effect: Skipped, Subjects: of("--trials", "--profile"), Without: of(standard, regionLoss, loaded)},
		{Effect: Skipped, Subjects: of("--precision"), Without: of(latency, capacity)},
		{Effect: Skipped, Subjects: of("--pprof"), With: of(sustained, capacity, batching)},
		{Effect: Skipped, Subjects: of("--all-ops"), With: of(batching)},
	}
}
