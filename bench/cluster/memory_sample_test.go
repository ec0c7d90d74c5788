//go:build !race

package cluster

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// memorySample is the resource usage of one node at one time. Sizes are in bytes. For a paused node, the fields that
// come from /metrics are zero. On systems without /proc, the RSS is zero.
type memorySample struct {
	at         time.Duration
	phase      string
	node       raft.NodeID
	role       string
	writesPerS float64 // cluster-wide writes per second since the previous sample

	rss, rssFile                          int64 // RSS, and its file-backed part (the binary)
	nonGoRSS                              int64 // RSS outside the Go runtime
	goRuntimeBytes, heapInuse, goroutines int64 // goRuntimeBytes counts toward GOMEMLIMIT
	logBytes                              int64 // total size of the log entries
	logDisk, stateMachineDisk             int64
	snapshotDisk                          int64
}

// sample records one sample per node. It skips the metrics of the paused node.
func (m *memoryTrial) sample(phase string) {
	m.t.Helper()
	now := time.Now()
	ops := m.load.acknowledged.Load()
	rate := float64(ops-m.lastOps) / now.Sub(m.lastSampleTime).Seconds()
	m.lastOps = ops
	m.lastSampleTime = now

	for _, n := range m.c.Nodes() {
		s := memorySample{at: now.Sub(m.start), phase: phase, node: n.ID(), role: "follower", writesPerS: rate}
		switch n {
		case m.leader:
			s.role = "leader"
		case m.follower:
			s.role = "paused follower"
		}

		s.rss, s.rssFile = readRSS(n.Pid())
		dir := n.DataDir()
		s.logDisk, s.stateMachineDisk = diskBytes(storage.LogDir(dir)), diskBytes(storage.MachineDir(dir))
		s.snapshotDisk = diskBytes(storage.SnapshotDir(dir))
		if n != m.follower || !m.paused {
			values, err := metricsOf(n)
			if err != nil {
				m.t.Fatalf("metrics of node %d: %v", n.ID(), err)
			}
			s.goRuntimeBytes = values["go_memstats_sys_bytes"] - values["go_memstats_heap_released_bytes"]
			s.heapInuse = values["go_memstats_heap_inuse_bytes"]
			s.goroutines = values["go_goroutines"]
			s.logBytes = values["raftmark_replica_log_bytes"]
			s.nonGoRSS = max(0, s.rss-s.goRuntimeBytes) // an underestimate if some runtime memory is not resident
		}
		m.samples = append(m.samples, s)
	}
}

// metricsOf returns the metrics that have no labels, as integers.
func metricsOf(n *Node) (map[string]int64, error) {
	client := http.Client{Timeout: 10 * time.Second}
	response, err := client.Get("http://" + n.AdminAddr() + "/metrics")
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()

	values := map[string]int64{}
	lines := bufio.NewScanner(io.LimitReader(response.Body, 64<<20))
	for lines.Scan() {
		name, text, found := strings.Cut(lines.Text(), " ")
		if value, err := strconv.ParseFloat(text, 64); found && err == nil {
			values[name] = int64(value)
		}
	}
	if err := lines.Err(); err != nil {
		return nil, err
	}

	for _, name := range []string{
		"go_memstats_sys_bytes", "go_memstats_heap_released_bytes", "go_memstats_heap_inuse_bytes", "go_goroutines",
		"raftmark_replica_log_bytes",
	} {
		if _, found := values[name]; !found {
			return nil, fmt.Errorf("metric %s is missing", name)
		}
	}
	return values, nil
}

// readRSS returns the RSS of a process and its file-backed part, or zeros on systems without /proc.
func readRSS(pid int) (totalBytes, fileBackedBytes int64) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, 0
	}
	for line := range strings.Lines(string(text)) {
		name, value, _ := strings.Cut(line, ":")
		kib, err := strconv.ParseInt(strings.TrimSuffix(strings.TrimSpace(value), " kB"), 10, 64)
		if err != nil {
			continue
		}
		switch name {
		case "VmRSS":
			totalBytes = kib << 10
		case "RssFile":
			fileBackedBytes = kib << 10
		}
	}
	return totalBytes, fileBackedBytes
}

// diskBytes returns the total size of the files below dir. Files created or deleted concurrently may be missed.
func diskBytes(dir string) int64 {
	var sum int64
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil
		}
		if info, err := entry.Info(); err == nil && info.Mode().IsRegular() {
			sum += info.Size()
		} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	})
	return sum
}

// peakUsageOf returns the maximum of each measurement of a node.
func peakUsageOf(samples []memorySample, node raft.NodeID) memorySample {
	var peak memorySample
	for _, s := range samples {
		if s.node != node {
			continue
		}
		peak.node = s.node
		peak.role = s.role
		peak.writesPerS = max(peak.writesPerS, s.writesPerS)
		peak.rss = max(peak.rss, s.rss)
		peak.rssFile = max(peak.rssFile, s.rssFile)
		peak.nonGoRSS = max(peak.nonGoRSS, s.nonGoRSS)
		peak.goRuntimeBytes = max(peak.goRuntimeBytes, s.goRuntimeBytes)
		peak.heapInuse = max(peak.heapInuse, s.heapInuse)
		peak.goroutines = max(peak.goroutines, s.goroutines)
		peak.logBytes = max(peak.logBytes, s.logBytes)
		peak.logDisk = max(peak.logDisk, s.logDisk)
		peak.stateMachineDisk = max(peak.stateMachineDisk, s.stateMachineDisk)
		peak.snapshotDisk = max(peak.snapshotDisk, s.snapshotDisk)
	}
	return peak
}

func csvOf(samples []memorySample) string {
	var b strings.Builder
	b.WriteString("seconds,phase,node,role,ops_per_second,rss,rss_file,rss_outside_go,go_runtime,go_heap_inuse," +
		"goroutines,log_entries_bytes,log_disk,kv_disk,snapshot_disk\n")
	for _, s := range samples {
		fmt.Fprintf(&b, "%.1f,%s,%d,%s,%.0f,%d,%d,%d,%d,%d,%d,%d,%d,%d,%d\n", s.at.Seconds(), s.phase, s.node, s.role,
			s.writesPerS, s.rss, s.rssFile, s.nonGoRSS, s.goRuntimeBytes, s.heapInuse, s.goroutines, s.logBytes,
			s.logDisk, s.stateMachineDisk, s.snapshotDisk)
	}
	return b.String()
}

// table formats the peak usage of each node, and the leader's resource limits, as Markdown.
func (m *memoryTrial) table() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d clients, each with %d writes of %d B in flight; GOMEMLIMIT %d MiB. Peak values, in MiB:\n\n",
		memoryClients, memoryDepth, m.load.valueBytes, memoryLimit/mib)
	b.WriteString("| node | RSS | file-backed RSS | non-Go RSS | Go runtime | Go heap | goroutines | log entries | " +
		"log on disk | state on disk | snapshots on disk |\n|---|---|---|---|---|---|---|---|---|---|---|\n")
	for _, n := range m.c.Nodes() {
		s := peakUsageOf(m.samples, n.ID())
		fmt.Fprintf(&b, "| %d, %s | %s | %s | %s | %s | %s | %d | %s | %s | %s | %s |\n", s.node, s.role, inMiB(s.rss),
			inMiB(s.rssFile), inMiB(s.nonGoRSS), inMiB(s.goRuntimeBytes), inMiB(s.heapInuse), s.goroutines, inMiB(s.logBytes),
			inMiB(s.logDisk), inMiB(s.stateMachineDisk), inMiB(s.snapshotDisk))
	}

	b.WriteString("\n| leader's resource | measured | limit | derivation |\n|---|---|---|---|\n")
	for _, l := range m.bounds() {
		peakValue := inMiB(l.peakValue)
		limit := inMiB(l.limit)
		if l.name == "goroutines" {
			peakValue, limit = strconv.FormatInt(l.peakValue, 10), strconv.FormatInt(l.limit, 10)
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", l.name, peakValue, limit, l.derivation)
	}

	fmt.Fprintf(&b, "\nThe follower was %d entries behind when it resumed, and caught up in %.1f s; %d writes were "+
		"acknowledged, %s.\n", m.lagAtResume, m.catchUpTime.Seconds(), m.load.acknowledged.Load(), m.load.errorReplySummary())
	return b.String()
}

func inMiB(bytes int64) string { return strconv.FormatFloat(float64(bytes)/mib, 'f', 1, 64) }
