package resulttest

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
)

// nameServers records the servers of o.Service in the manifest.
func (o Options) nameServers(m *result.Manifest) {
	if len(o.Service) == 0 {
		return
	}
	m.Environment.Placement = "service"
	m.Command = append(m.Command, "--targets", strings.Join(o.Service, ","))
	for i, address := range o.Service {
		m.Service = append(m.Service, result.Server{Node: uint64(i + 1), Address: address, Program: "redis 7.2.4"})
	}
}

// serve removes the data that is unavailable if the benchmark measures externally managed servers.
func (o Options) serve(s *result.Summary, all *arm) {
	if len(o.Service) == 0 {
		return
	}

	s.Calibration = result.Calibration{
		TimerLateUs:      s.Calibration.TimerLateUs,
		GeneratorMaxPerS: s.Calibration.GeneratorMaxPerS,
	}
	all.stages = nil
	all.events = slices.DeleteFunc(all.events, func(e result.Event) bool {
		return !slices.Contains([]string{result.EventKill, result.EventRestart, result.EventPhase}, e.Kind)
	})

	for i := range all.trials {
		t := &all.trials[i]
		t.DetectUs = -1
		t.ElectUs = -1
		t.CommitUs = -1
		t.LeaderlessMs = -1
	}

	for i := range s.Arms {
		a := &s.Arms[i]
		a.Durability = ""
		a.FloorUs = nil
		a.StageClock = nil
		a.StagesUs = map[string]result.Quantiles{}
		a.StageGroups = nil
		a.Safety.Logs = ""
		a.Safety.LogEntries = 0
		a.Config = map[string]any{"placement": "service", "nodes": len(o.Service)}
	}
}
