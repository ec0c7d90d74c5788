package run

import (
	"slices"

	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
)

// nearReserves is the multiple of the reserve below which the event disk_full is attributed to the disk. A node records
// the same event if its log reaches log_bytes_max.
const nearReserves = 3

// nodeDisk is the disk space that a node has reported.
type nodeDisk struct {
	server.DiskStatus
	node uint64
}

// noteDiskSpace keeps the report with the minimum of free space.
func (r *Run) noteDiskSpace(statuses []sut.NodeStatus) {
	for _, s := range statuses {
		fullest := r.fullestDisk.Load()
		if s.Disk.TotalBytes > 0 && (fullest == nil || s.Disk.FreeBytes < fullest.FreeBytes) {
			r.fullestDisk.Store(&nodeDisk{s.Disk, s.Node})
		}
	}
}

// DiskFull reports whether a node has said that it rejects writes for lack of disk space.
func (r *Run) DiskFull() bool {
	disk := r.fullestDisk.Load()
	return disk != nil && disk.Low
}

// judgeDiskSpace reports a disk that was full at some time of the run, even if a compaction has freed space since.
func (r *Run) judgeDiskSpace() {
	disk := r.fullestDisk.Load()
	if disk == nil {
		return
	}

	rejected := slices.ContainsFunc(r.observed.Events, func(e observe.Event) bool {
		return e.Event.Kind == replica.EventDiskFull
	})
	if disk.Low || (rejected && disk.FreeBytes < nearReserves*disk.ReserveBytes) {
		values := finding.Values{"free_mb": float64(disk.FreeBytes) / 1e6, "reserve_mb": float64(disk.ReserveBytes) / 1e6}
		if r.hosts != nil {
			values[finding.Host] = r.hosts.NameOf(disk.node)
		}
		r.Report(finding.DiskFull, values)
	}
}
