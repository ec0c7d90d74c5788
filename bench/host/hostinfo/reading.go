package hostinfo

import (
	"bytes"
	"math"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/cpuset"
	"github.com/raftmark/raftmark/internal/finding"
)

// stealWarning is the CPU steal, in percent, above which a result gets a warning.
const stealWarning = 1.0

// Reading is a snapshot of the host's counters and of this process's cgroup limits.
type Reading struct {
	cpu    hostwatch.CPUTimes
	counts counts
	limits Limits
}

// Read reads the Linux /proc and /sys files below root. On other systems, the values are zero.
func Read(root string) Reading {
	r := Reading{counts: readCounts(root), limits: ReadLimits(root)}
	if proc, err := procfs.NewFS(filepath.Join(root, "proc")); err == nil {
		r.cpu = hostwatch.ReadCPU(proc, cpuset.Allowed(root))
	}
	return r
}

// Changes describes the interference between two readings.
type Changes struct {
	// StealPercent is the share of CPU time that the hypervisor gave to other guests. ThrottledPercent is the share of
	// cgroup periods in which the CPU quota was exhausted.
	StealPercent, ThrottledPercent float64
	// Events holds the warnings about swapping, thermal throttling and the memory limit.
	Events []result.Finding
}

// Findings returns all warnings.
func (c Changes) Findings() (findings []result.Finding) {
	if c.StealPercent > stealWarning {
		findings = append(findings, result.NewFinding(finding.CPUSteal, 0, finding.Values{"percent": c.StealPercent}))
	}
	return slices.Concat(findings, hostwatch.Throttling(c.ThrottledPercent), c.Events)
}

// Worst combines the changes of two periods, so that the warnings of both remain.
func (c Changes) Worst(other Changes) Changes {
	return Changes{
		StealPercent:     max(c.StealPercent, other.StealPercent),
		Events:           slices.Concat(c.Events, other.Events),
		ThrottledPercent: max(c.ThrottledPercent, other.ThrottledPercent),
	}
}

// Since returns the changes from before to r.
func (r Reading) Since(before Reading) Changes {
	return Changes{
		StealPercent:     100 * r.cpu.StealSince(before.cpu),
		ThrottledPercent: r.limits.throttledSince(before.limits),
		Events:           append(r.counts.since(before.counts), r.limits.since(before.limits)...),
	}
}

// counts are host-wide event counters since boot. They are 0 if unavailable.
type counts struct {
	swapped int64 // pages swapped in or out
	slowed  int64 // thermal throttling events
}

// readCounts reads the counters from the Linux files below root.
func readCounts(root string) (c counts) {
	number := func(text []byte) int64 {
		n, _ := strconv.ParseInt(string(bytes.TrimSpace(text)), 10, 64) // 0 if malformed
		return n
	}
	memory, _ := os.ReadFile(filepath.Join(root, "proc/vmstat")) // exists only on Linux
	for line := range bytes.Lines(memory) {
		if name, value, _ := bytes.Cut(line, []byte(" ")); string(name) == "pswpin" || string(name) == "pswpout" {
			c.swapped += number(value)
		}
	}

	cores, _ := filepath.Glob(filepath.Join(root, "sys/devices/system/cpu/cpu*/thermal_throttle/core_throttle_count"))
	for _, path := range cores {
		count, _ := os.ReadFile(path)
		c.slowed += number(count)
	}
	return c
}

// since returns a warning for each counter that has increased since before.
func (c counts) since(before counts) (events []result.Finding) {
	if n := c.swapped - before.swapped; n > 0 {
		events = append(events, result.NewFinding(finding.Swapped, 0, finding.Values{"pages": n}))
	}
	if n := c.slowed - before.slowed; n > 0 {
		events = append(events, result.NewFinding(finding.ThermalThrottling, 0, finding.Values{"times": n}))
	}
	return events
}

// ProcessCPU returns the CPU time that this process has used, or 0 if it is unavailable.
func ProcessCPU() time.Duration {
	var usage unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &usage); err != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// A cgroup v1 memory limit of memoryUnlimited or more means "unlimited".
const memoryUnlimited = 1 << 60

// Limits holds the cgroup limits of this process, including those of ancestor groups, and how often they were hit.
// Values are zero if there is no limit or the OS is not Linux.
type Limits struct {
	processors float64   // CPU quota, in cores
	memory     uint64    // bytes
	quotas     []periods // one per group with a CPU quota, innermost first
	full       int64     // how often the memory limit was reached
}

// MemoryBytes returns the memory limit, or 0 if there is none.
func (l Limits) MemoryBytes() uint64 { return l.memory }

// periods counts the quota periods since a group was created, and those in which the quota was exhausted.
type periods struct{ all, throttled int64 }

// ReadLimits reads the cgroup v1 and v2 files below root. Both versions can be mounted at once.
func ReadLimits(root string) (l Limits) {
	mounts, _ := os.ReadFile(filepath.Join(root, "proc/self/mountinfo")) // exists only on Linux
	groups, _ := os.ReadFile(filepath.Join(root, "proc/self/cgroup"))
	for _, m := range mountsIn(string(mounts)) {
		controllers := map[string][]string{"cgroup2": {""}, "cgroup": m.Options}[m.Kind]
		for _, controller := range controllers {
			if controller != "" && controller != "cpu" && controller != "memory" {
				continue
			}
			group, found := strings.CutPrefix(groupOf(string(groups), controller), strings.TrimSuffix(m.root, "/"))
			if !found { // a container sees its own group as the mount's root
				group = "/"
			}
			for group = path.Clean("/" + group); ; group = path.Dir(group) {
				l.read(filepath.Join(root, m.Point, group))
				if group == "/" {
					break
				}
			}
		}
	}

	return l
}

// groupOf returns a controller's group from the text of /proc/self/cgroup. The controller "" selects cgroup v2.
func groupOf(groups, controller string) string {
	for line := range strings.Lines(groups) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(fields) == 3 && slices.Contains(strings.Split(fields[1], ","), controller) {
			return fields[2]
		}
	}
	return "/"
}

// read merges the limits and counters of the cgroup directory dir into l.
func (l *Limits) read(dir string) {
	words := func(file string) []string {
		text, _ := os.ReadFile(filepath.Join(dir, file)) // a missing file means no limit
		return append(strings.Fields(string(text)), "", "")
	}
	number := func(word string) float64 {
		n, _ := strconv.ParseFloat(word, 64) // "max" yields 0
		return n
	}
	least := func(limit *float64, found float64) {
		if found > 0 && (*limit == 0 || found < *limit) {
			*limit = found
		}
	}

	quota := words("cpu.max")
	if quota[0] == "" {
		quota = []string{words("cpu.cfs_quota_us")[0], words("cpu.cfs_period_us")[0]}
	}

	processors := 0.0
	if period := number(quota[1]); period > 0 {
		processors = max(0, number(quota[0])/period) // cgroup v1 uses -1 for no limit
	}

	least(&l.processors, processors)
	for _, file := range []string{"memory.max", "memory.limit_in_bytes"} {
		memory := float64(l.memory)
		if found := number(words(file)[0]); found < memoryUnlimited {
			least(&memory, found)
		}
		l.memory = uint64(memory)
	}

	l.full += int64(number(words("memory.failcnt")[0]))
	counts := words("memory.events")
	own := periods{}
	if processors > 0 {
		counts = append(counts, words("cpu.stat")...)
	}

	for i := 0; i+1 < len(counts); i += 2 {
		n := int64(number(counts[i+1]))
		switch counts[i] {
		case "max":
			l.full += n
		case "nr_periods":
			own.all = n
		case "nr_throttled":
			own.throttled = n
		}
	}

	if processors > 0 {
		l.quotas = append(l.quotas, own)
	}
}

// throttledSince returns the share of periods since before in which the quota was exhausted, in percent. Of nested
// quotas, such as those of a pod and its container, the one that was exhausted most often counts.
func (l Limits) throttledSince(before Limits) (percent float64) {
	for i, now := range l.quotas {
		var was periods
		if i < len(before.quotas) {
			was = before.quotas[i]
		}
		if now.all > was.all {
			percent = max(percent, 100*float64(now.throttled-was.throttled)/float64(now.all-was.all))
		}
	}
	return percent
}

// WatchQuota returns a function that returns the percentage of throttled periods since its previous call. If there is
// no quota at the start, the function reads no files.
func WatchQuota(root string) func() float64 {
	last := ReadLimits(root)
	return func() float64 {
		before := last
		if len(last.quotas) > 0 {
			last = ReadLimits(root)
		}
		return last.throttledSince(before)
	}
}

// since returns a warning if the memory limit was reached since before.
func (l Limits) since(before Limits) (events []result.Finding) {
	if n := l.full - before.full; n > 0 {
		values := finding.Values{"limit_mib": l.memory >> 20, "times": n}
		events = append(events, result.NewFinding(finding.MemoryLimit, 0, values))
	}
	return events
}

// Exhausted returns a finding if the CPU quota throttled too much of a fixed-rate measurement (see R16 in
// docs/contributing/rules.md).
func (l Limits) Exhausted(before Limits, run int) []result.Finding {
	share := l.throttledSince(before)
	if share <= hostwatch.ThrottledMax {
		return nil
	}
	return []result.Finding{result.NewFinding(finding.CPUQuotaExhausted, run, finding.Values{
		"cpus":          math.Round(100*l.processors) / 100,
		"percent":       share,
		"limit_percent": hostwatch.ThrottledMax,
	})}
}
