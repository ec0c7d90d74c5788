package ab

import (
	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/system/turns"
)

// processCounts sums the kernel's counters over the processes. It omits a counter that is unreadable for any process.
func processCounts(pids []int) map[string]float64 {
	counts := map[string]float64{}
	for _, pid := range pids {
		process, err := procfs.NewProc(pid)
		var io procfs.ProcIO
		if err == nil {
			io, err = process.IO()
		}
		if err != nil {
			clear(counts)
			break
		}
		counts[metric.Syscalls] += float64(io.SyscR + io.SyscW)
		counts[metric.WrittenBytes] += float64(io.WChar)
	}

	if used, ok := turns.CPUTime(pids); ok {
		counts[metric.CPU] = float64(used.Microseconds())
	}
	return counts
}

// peakMemory returns the metric Memory: the sum of the processes' peak resident sizes. It omits an unreadable one.
//
// Mapped files do not count. How much of an executable is resident depends on how the page cache holds it, and differed
// by 10 MiB between two builds with the same behavior.
func peakMemory(pids []int) map[string]float64 {
	values := map[string]float64{}
	for _, pid := range pids {
		process, err := procfs.NewProc(pid)
		var status procfs.ProcStatus
		if err == nil {
			status, err = process.NewStatus()
		}
		if err != nil {
			return map[string]float64{}
		}
		values[metric.Memory] += (float64(status.VmHWM) - float64(status.RssFile+status.RssShmem)) / (1 << 20)
	}
	return values
}
