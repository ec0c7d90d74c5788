package scenario

import (
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
)

// The disk space of a node. It describes raftmark's defaults, and stands in for other systems too.
const (
	// entryBytes is the size of a write in the state or in the log, in addition to its value.
	entryBytes = 40
	// logBytesMax is the size at which compaction keeps the log, in addition to its prefilled files.
	logBytesMax = 128 << 20
	// reserveMin is the free space below which a disk counts as full, if the nodes keep no reserve.
	reserveMin = 16 << 20
	// closedLoopPerS and closedLoopBytesPerS stand in for the rate of a closed loop, which is unknown before the run.
	closedLoopPerS, closedLoopBytesPerS = 50_000, 50e6
)

// UsesLocalDisk reports whether an arm's nodes store their data in the result directory.
func UsesLocalDisk(s Scenario) bool {
	return KindOf(s).replicates && s.Log != server.StorageMem && (PlacementOf(s).Local || s.Placement == PlacementInproc)
}

// DiskReserve returns the free space in bytes below which an arm's nodes cannot accept writes.
func DiskReserve(s Scenario) float64 {
	if s.System != SystemRaftmark {
		return reserveMin
	}
	c, _ := s.processConfig() // Validate reports the error
	return max(reserveMin, float64(c.WithDefaults().DiskReserve))
}

// DataGrowth estimates the bytes that the nodes add to the local disk for a load of the given number of operations,
// after other loads with earlier operations.
func DataGrowth(s Scenario, earlier, operations float64) float64 {
	if !UsesLocalDisk(s) {
		return 0
	}

	each := float64(s.payload() + entryBytes)
	writeShare := 1 - s.Load.ReadShare
	log := func(operations float64) float64 { return min(operations*writeShare*each, logBytesMax) }

	keys := operations * writeShare
	switch {
	case s.Machine == "null" || s.Closed != nil:
		keys = 0
	case !loadgen.KeyDist(s.Load.KeyDist).Inserts():
		keys = min(keys, float64(s.Load.Keys)+operations*s.Load.InsertShare)
	}
	return float64(s.Nodes) * (keys*each + log(earlier+operations) - log(earlier))
}

// PlannedData estimates the bytes that the nodes of one run store on the local disk. For a search, which stays within
// the free space, it counts only the first rate.
func PlannedData(s Scenario) float64 {
	if !UsesLocalDisk(s) {
		return 0
	}

	initial := float64(storage.WALPrimeBytesDefault)
	if KindOf(s).clientPort && Preloads(s) {
		initial += float64(LoadOptions(s).Workload.Keys) * float64(s.payload()+entryBytes)
	}
	if s.Course != nil {
		initial += float64(s.Course.Backlog.Entries) * float64(s.payload()+entryBytes)
	}
	return float64(s.Nodes)*initial + DataGrowth(s, 0, RoughOperations(s))
}

// RoughOperations is like [PlannedOperations], but also guesses those of a closed loop, and counts the first rate of a
// search.
func RoughOperations(s Scenario) float64 {
	operations := PlannedOperations(s)
	closedPerS := min(closedLoopPerS, closedLoopBytesPerS/float64(max(1, s.payload())))
	switch {
	case s.Saturation != nil:
		o := s.Saturation
		operations = float64(o.From) * time.Duration(o.Warmup+o.Hold+o.Confirm).Seconds()
	case s.Capacity != nil:
		operations = closedPerS * float64(len(Levels(s.Capacity))) * time.Duration(s.Warmup+s.Steady).Seconds()
		operations += closedPerS * s.Open.planned().Seconds()
	case s.Closed != nil:
		operations = closedPerS * PlannedRun(s).Seconds()
	}
	return operations
}

// AllOpsBytes estimates the disk space that all_ops takes for the given number of operations. It is 0 without that key.
func AllOpsBytes(s Scenario, operations float64) float64 {
	if !s.AllOps {
		return 0
	}
	return operations * result.OpRowBytes
}
