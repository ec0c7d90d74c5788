package equalize

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/reports/format"
)

// Systems changes a scenario that compares the systems of files. It lengthens the runs only if mayLengthen is set.
// It returns a note with the flags that are equivalent to its changes, or "" if it made none.
func Systems(s *scenario.Scenario, files []*systemfile.File, mayLengthen bool) string {
	if !compares(s, files) {
		return ""
	}

	flags := []string{setElectionTimeout(s, files), setConnections(s, files)}
	if mayLengthen {
		flags = append(flags, lengthenRuns(s, files))
	}

	flags = format.Distinct(flags...)
	if len(flags) == 0 {
		return ""
	}
	return "for equal conditions, the systems run with " + format.Listed(flags)
}

// AddSilentFailure adds as many pauses of the leader as there are kills, if a scenario compares raftmark with another
// system and has no silent failure. Disconnect hints shorten only the outage after a kill. It reports whether it did.
func AddSilentFailure(s *scenario.Scenario, files []*systemfile.File) bool {
	isOwn := func(f *systemfile.File) bool {
		return f.Name == scenario.SystemRaftmark || f.Vars()["disconnect_hints"] != ""
	}
	isSilent := func(p scenario.FaultPlan) bool { return faultkind.SilencesLeader(p.Kind) }
	kill := slices.IndexFunc(s.Faults, func(p scenario.FaultPlan) bool { return p.Kind == faultkind.LeaderKill })
	if !compares(s, files) || !slices.ContainsFunc(files, isOwn) || kill < 0 || slices.ContainsFunc(s.Faults, isSilent) {
		return false
	}

	pause := scenario.FaultPlan{Kind: faultkind.LeaderPause, Trials: s.Faults[kill].Trials}
	s.Faults = slices.Insert(slices.Clone(s.Faults), kill+1, pause)
	return true
}

// UseWholeRuns keeps compared systems from running at once, unless the user's own scenario sets the key interleave.
// In slices, the system whose idle cluster uses more CPU time would slow its rival down more than the rival slows it.
// Call it before the flags apply, because a budget sizes the runs differently for slices. budget is the one that
// the flags will set. A scenario that would not use slices stays as it is, so its runs remain independent samples.
func UseWholeRuns(s *scenario.Scenario, files []*systemfile.File, builtin bool, budget time.Duration) {
	sliced := s.Interleave == "slices" || s.Budget > 0 || budget > 0
	if sliced && compares(s, files) && (builtin || s.Interleave == "") {
		s.Interleave = "rounds"
	}
}

func compares(s *scenario.Scenario, files []*systemfile.File) bool {
	return len(files) > 1 && s.Placement == scenario.PlacementTestbed && s.Safety == nil
}

// imposedTimeoutMaxMs is the longest election timeout that is imposed on other systems, whose every start it delays.
const imposedTimeoutMaxMs = 5000

// setElectionTimeout selects the longest default, so that no system runs with a shorter timeout than its own.
func setElectionTimeout(s *scenario.Scenario, files []*systemfile.File) (flag string) {
	const name = systemfile.ElectionVar
	if s.Vars[name] != "" || s.Axes[name] != nil || s.Axes["vars."+name] != nil {
		return ""
	}

	tunable := slices.DeleteFunc(slices.Clone(files), func(f *systemfile.File) bool { return f.Vars()[name] == "" })
	var defaults []int
	for _, f := range tunable {
		ms, err := strconv.Atoi(f.Vars()[name])
		if err != nil {
			return ""
		}
		defaults = append(defaults, ms)
	}
	if len(defaults) < 2 {
		return ""
	}

	longest := slices.Max(defaults)
	if longest == slices.Min(defaults) || longest > imposedTimeoutMaxMs {
		return ""
	}

	vars := map[string]string{name: strconv.Itoa(longest)}
	for _, f := range tunable {
		if _, err := f.Product(vars); err != nil || !f.Uses(name) {
			return ""
		}
	}

	maps.Copy(vars, s.Vars)
	s.Vars = vars
	return fmt.Sprintf("--set %s=%d", name, longest)
}

// setConnections gives each request of a throughput measurement its own connection, which every protocol supports. If
// the clients shared a few connections, a protocol with cheap pipelining would save most of its system calls.
//
// Note: a fixed rate keeps each driver's default, under which a request rarely waits for another. Connections that
// open on demand would put their handshakes into the tail latency, and those of HTTP/2 cost the most.
func setConnections(s *scenario.Scenario, files []*systemfile.File) (flag string) {
	if s.Load.Conns != "" || s.Axes["load.conns"] != nil || (s.Capacity == nil && s.Saturation == nil) {
		return ""
	}

	drivers := driversOf(s, files)
	if slices.Contains(drivers, "process") { // it manages its own connections
		return ""
	}

	var limits []int
	for _, f := range files {
		if n := f.Connections(); n > 0 {
			limits = append(limits, n)
		}
	}

	// An overloaded step of a search would open thousands of connections. Only HTTP/1.1 needs them.
	if s.Saturation != nil && !slices.Contains(drivers, "http") {
		limits = append(limits, connpool.DefaultMax)
	}

	s.Load.Conns = connpool.PerClient
	if len(limits) > 0 {
		s.Load.Conns = strconv.Itoa(min(slices.Min(limits), connpool.ConnsMax))
	}
	return "--conns " + s.Load.Conns
}

// driversOf returns the drivers that the files select with the variables of any arm.
func driversOf(s *scenario.Scenario, files []*systemfile.File) (drivers []string) {
	arms, _ := scenario.Arms(*s) // the caller reports the error
	for _, arm := range arms {
		for _, f := range files {
			vars := f.Vars()
			for name, value := range vars {
				vars[name] = cmp.Or(arm.Scenario.Vars[name], value)
			}
			drivers = append(drivers, f.Driver(vars))
		}
	}
	return drivers
}

const (
	// A run is sized for a host that takes writeCost per write, plus byteCost per byte of its value. If the host is
	// slower, the report warns that the run was too short.
	writeCost = 100 * time.Microsecond
	byteCost  = 50 * time.Nanosecond

	lengthMax = 30 * time.Second
	// A budget must allow roundsMin rounds. A run takes runOverhead times its measured time, with its start and checks.
	roundsMin   = 5
	runOverhead = 2
)

// lengthenRuns lets a closed loop write as much new data as any of the systems buffers.
func lengthenRuns(s *scenario.Scenario, files []*systemfile.File) (flag string) {
	arms, err := scenario.Arms(*s)
	if err != nil || s.Capacity == nil { // the caller reports the error
		return ""
	}

	var buffered int64
	for _, f := range files {
		buffered = max(buffered, f.Disclosure().FlushBytes)
	}

	var seconds float64
	for _, arm := range arms {
		load := arm.Scenario.Load
		if load.ReadShare < 1 && slices.Contains([]string{"sequential", "hashed"}, load.KeyDist) {
			payload := float64(max(1, load.Payload))
			operations := float64(buffered) / payload / (1 - load.ReadShare)
			seconds = max(seconds, operations*(writeCost.Seconds()+payload*byteCost.Seconds()))
		}
	}

	length := time.Duration(min(seconds, lengthMax.Seconds()) * float64(time.Second))
	if s.Budget > 0 {
		levels := len(arms) * max(1, len(s.Capacity.Clients))
		length = min(length, time.Duration(s.Budget)/time.Duration(levels*roundsMin*runOverhead))
	}

	length = length.Round(time.Second)
	if length <= time.Duration(s.Steady) {
		return ""
	}
	s.Steady = scenario.Duration(length)
	return "--duration " + length.String()
}
