package experiment

import (
	"fmt"
	"math"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/storage"
)

// FreeBytes returns the free disk space of the result directory. It is infinite if it is unknown.
func (e *Experiment) FreeBytes() float64 {
	space, err := storage.MeasureSpace(e.Dir)
	if err != nil {
		return math.Inf(1)
	}
	return float64(space.FreeBytes)
}

// lacksSpace explains why the data of arms that run at once may not fit into freeBytes, or returns "".
func lacksSpace(freeBytes float64, arms ...*Arm) string {
	var data, reserve float64
	for _, arm := range arms {
		data += scenario.PlannedData(arm.Scenario)
		reserve = max(reserve, scenario.DiskReserve(arm.Scenario))
	}

	if data == 0 || data+reserve <= freeBytes {
		return ""
	}
	return fmt.Sprintf("the nodes may need %.0f MB of disk space, and %.0f MB are free",
		(data+reserve)/1e6, freeBytes/1e6)
}

// rowsLackSpace explains why the rows of all_ops may not fit into freeBytes next to the nodes' data, or returns "".
func rowsLackSpace(freeBytes float64, arms []*Arm) string {
	var rows, nodes float64
	for _, arm := range arms {
		s := arm.Scenario
		rows += scenario.AllOpsBytes(s, scenario.RoughOperations(s)*float64(s.Runs))
		if scenario.UsesLocalDisk(s) {
			nodes = max(nodes, scenario.PlannedData(s)+scenario.DiskReserve(s))
		}
	}

	if rows == 0 || rows+nodes <= freeBytes {
		return ""
	}
	return fmt.Sprintf("all_ops may need %.0f MB of disk space and the nodes %.0f MB, and %.0f MB are free",
		rows/1e6, nodes/1e6, freeBytes/1e6)
}

// warnOfDiskSpace warns of the first arm whose data may not fit. The estimate is too rough to refuse the experiment.
func (e *Experiment) warnOfDiskSpace() {
	free := e.FreeBytes()
	if why := rowsLackSpace(free, e.Arms); why != "" {
		e.Progress.Warn(why + " in " + e.Dir)
	}
	for _, arm := range e.Arms {
		if why := lacksSpace(free, arm); why != "" {
			e.Progress.Warn(why + " in " + e.Dir)
			return
		}
	}
}

// reportFullDisk adds a finding if a run has left a disk of its nodes full. The run's data must still exist.
func (e *Experiment) reportFullDisk(arm *Arm) {
	values := finding.Values{}
	free := math.Inf(1)
	switch {
	case scenario.UsesLocalDisk(arm.Scenario):
		free = e.FreeBytes()
	case e.Hosts != nil && arm.Product != nil: // raftmark's own nodes report their disks
		values[finding.Host], free = e.Hosts.FullestDisk()
	}

	if reserve := scenario.DiskReserve(arm.Scenario); free < reserve {
		values["free_mb"], values["reserve_mb"] = free/1e6, reserve/1e6
		arm.ReportOnce(finding.DiskFull, values)
	}
}
