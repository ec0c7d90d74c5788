package nodehost

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/bench/host/usage"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/scrape"
	"github.com/raftmark/raftmark/bench/system/turns"
)

type usageRequest struct {
	PIDs []int
	Dir  string
}

// Usage measures the memory of the processes, and the files below dir.
func Usage(ctx context.Context, h *product.Host, pids []int, dir string) (usage.Node, error) {
	return on(ctx, h, opUsage, measureUsage, usageRequest{PIDs: pids, Dir: dir})
}

func measureUsage(_ context.Context, r usageRequest) (usage.Node, error) {
	return usage.Of(r.PIDs, r.Dir), nil
}

// CPUTimes returns the CPU time of each of the processes that still exists, by PID.
func CPUTimes(ctx context.Context, h *product.Host, pids []int) (map[int]time.Duration, error) {
	return on(ctx, h, opCPU, cpuTimes, pids)
}

func cpuTimes(_ context.Context, pids []int) (map[int]time.Duration, error) {
	times := map[int]time.Duration{}
	for _, pid := range pids {
		if used, ok := turns.CPUTime([]int{pid}); ok {
			times[pid] = used
		}
	}
	return times, nil
}

// ProcMetrics returns the quantities that /proc has for the processes and their host.
func ProcMetrics(ctx context.Context, h *product.Host, pids []int) (scrape.Values, error) {
	return on(ctx, h, opProc, procMetrics, pids)
}

func procMetrics(_ context.Context, pids []int) (scrape.Values, error) {
	return scrape.ReadProc(pids), nil
}

// Socket is a listening or established TCP socket.
type Socket struct {
	Own           bool // one of the given processes has it open
	Listening     bool
	Local, Remote net.TCPAddr
}

// Sockets lists the sockets in the network namespaces of the processes. The sockets of a process that cannot be
// inspected, such as one of another user, do not count as its own.
func Sockets(ctx context.Context, h *product.Host, pids []int) ([]Socket, error) {
	return on(ctx, h, opSockets, sockets, pids)
}

func sockets(_ context.Context, pids []int) (all []Socket, _ error) {
	const established, listening = 0x01, 0x0A // the states in /proc/net/tcp

	open := map[string]bool{}
	tables := map[string]procfs.NetTCP{} // by namespace
	for _, pid := range pids {
		dir := filepath.Join(procfs.DefaultMountPoint, strconv.Itoa(pid))
		descriptors, _ := filepath.Glob(filepath.Join(dir, "fd", "*")) // the pattern is valid
		for _, descriptor := range descriptors {
			file, _ := os.Readlink(descriptor)
			open[file] = true
		}

		namespace, _ := os.Readlink(filepath.Join(dir, "ns", "net"))
		proc, err := procfs.NewFS(dir)
		if err == nil && len(tables[namespace]) == 0 {
			v4, _ := proc.NetTCP()  //nolint:staticcheck // netlink, its replacement, sees only our own network namespace
			v6, _ := proc.NetTCP6() //nolint:staticcheck // likewise; absent without IPv6
			tables[namespace] = slices.Concat(v4, v6)
		}
	}

	for _, table := range tables {
		for _, line := range table {
			if line.St != established && line.St != listening {
				continue
			}
			all = append(all, Socket{
				Own:       open[fmt.Sprintf("socket:[%d]", line.Inode)],
				Listening: line.St == listening,
				Local:     net.TCPAddr{IP: line.LocalAddr, Port: int(line.LocalPort)},
				Remote:    net.TCPAddr{IP: line.RemAddr, Port: int(line.RemPort)},
			})
		}
	}
	return all, nil
}
