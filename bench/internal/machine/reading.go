package machine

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

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// stealWarning is the CPU steal, in percent, from which a result carries a warning.
const stealWarning = 1.0

// Reading is what a machine, and the limits of this process on it, had counted at one instant.
type Reading struct {
	cpu    cpuTimes
	counts counts
	limits Limits
}

// Read reads the files of Linux below root; what another system does not say is zero.
func Read(root string) Reading {
	return Reading{cpu: readCPU(root), counts: readCounts(root), limits: ReadLimits(root)}
}

// Changes are what the machine did between two readings.
type Changes struct {
	// StealPercent is the share of the CPU time that the host gave to others, ThrottledPercent that of the periods in
	// which the CPU quota was used up.
	StealPercent, ThrottledPercent float64
	// Notes holds the other warnings as lines of text, the form in which agents of any version send them.
	Notes []string
}

// Warnings returns all warnings as lines of text.
func (c Changes) Warnings() (notes []string) {
	if c.StealPercent > stealWarning {
		notes = append(notes, warning(finding.CPUSteal, finding.Values{"percent": c.StealPercent}))
	}
	if c.ThrottledPercent > throttledMax {
		notes = append(notes, warning(finding.CPUThrottled, finding.Values{"percent": c.ThrottledPercent}))
	}
	return append(notes, c.Notes...)
}

func warning(code result.FindingCode, values finding.Values) string {
	return result.NewFinding(code, 0, values).Line()
}

// Since returns what happened from before until now.
func (r Reading) Since(before Reading) Changes {
	return Changes{
		StealPercent: r.cpu.stealSince(before.cpu), ThrottledPercent: r.limits.throttledSince(before.limits),
		Notes: append(r.counts.since(before.counts), r.limits.since(before.limits)...),
	}
}

// cpuTimes is a reading of all CPUs' time, in any unit; zero where the system does not say.
type cpuTimes struct{ total, steal float64 }

// readCPU reads the first line of /proc/stat: user, nice, system, idle, iowait, irq, softirq, steal.
func readCPU(root string) (times cpuTimes) {
	text, _ := os.ReadFile(filepath.Join(root, "proc/stat")) // none: another system
	line, _, _ := strings.Cut(string(text), "\n")
	for i, field := range strings.Fields(line) {
		value, err := strconv.ParseFloat(field, 64)
		if err != nil || i > 8 { // the label; guest times are part of user already
			continue
		}
		times.total += value
		if i == 8 {
			times.steal = value
		}
	}
	return times
}

// stealSince returns the share of CPU time, in percent, that the host gave to others since before.
func (t cpuTimes) stealSince(before cpuTimes) float64 {
	if t.total <= before.total {
		return 0
	}
	return 100 * (t.steal - before.steal) / (t.total - before.total)
}

// counts are what a machine has done to all of its programs since it started; 0 where the system does not say.
type counts struct {
	swapped int64 // pages, in and out
	slowed  int64 // how often a core was slowed down for its heat
}

// readCounts reads them from the files of Linux below root.
func readCounts(root string) (c counts) {
	number := func(text []byte) int64 {
		n, _ := strconv.ParseInt(string(bytes.TrimSpace(text)), 10, 64) // 0 of what is no number
		return n
	}
	memory, _ := os.ReadFile(filepath.Join(root, "proc/vmstat")) // none: another system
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

// since says what happened from before until now, a note each.
func (c counts) since(before counts) (notes []string) {
	if n := c.swapped - before.swapped; n > 0 {
		notes = append(notes, warning(finding.Swapped, finding.Values{"pages": n}))
	}
	if n := c.slowed - before.slowed; n > 0 {
		notes = append(notes, warning(finding.ThermalThrottling, finding.Values{"times": n}))
	}
	return notes
}

// ProcessCPU returns the CPU time that this process has used, 0 when the system does not say.
func ProcessCPU() time.Duration {
	var usage unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &usage); err != nil {
		return 0
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// throttledMax is the share of a quota's periods, in percent, in which a steady phase may have used it up. Each stops
// all processes for what is left of the period, up to 100 ms: more of them decide the 99th percentile.
const throttledMax = 1.0

// memoryUnlimited is from when on version 1 means no limit.
const memoryUnlimited = 1 << 60

// Limits is what the control groups of this process allow it, and how often they stopped it. Those above a group
// bind it, too. Zero where there is no limit, or another system than Linux.
type Limits struct {
	processors float64 // quota of processor time in each period
	memory     uint64  // bytes
	periods    int64   // that began since the groups exist
	throttled  int64   // of those, in how many the quota was used up
	full       int64   // how often the memory limit was reached
}

// ReadLimits reads the files of Linux below root, of version 1 and 2, which can be there side by side.
func ReadLimits(root string) (l Limits) {
	mounts, _ := os.ReadFile(filepath.Join(root, "proc/self/mountinfo")) // none: another system
	groups, _ := os.ReadFile(filepath.Join(root, "proc/self/cgroup"))
	for line := range strings.Lines(string(mounts)) {
		mount, source, _ := strings.Cut(line, " - ")
		place, kind := strings.Fields(mount), strings.Fields(source)
		if len(place) < 5 || len(kind) < 3 {
			continue
		}
		var controllers []string
		switch kind[0] {
		case "cgroup2":
			controllers = []string{""}
		case "cgroup":
			controllers = strings.Split(kind[2], ",")
		}
		for _, controller := range controllers {
			if controller != "" && controller != "cpu" && controller != "memory" {
				continue
			}
			group, found := strings.CutPrefix(groupOf(string(groups), controller), strings.TrimSuffix(place[3], "/"))
			if !found { // a container sees its own group as the mount's root
				group = "/"
			}
			for group = path.Clean("/" + group); ; group = path.Dir(group) {
				l.read(filepath.Join(root, place[4], group))
				if group == "/" {
					break
				}
			}
		}
	}
	return l
}

// groupOf returns the group of a controller in the text of /proc/self/cgroup; that of version 2 has no name.
func groupOf(groups, controller string) string {
	for line := range strings.Lines(groups) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(fields) == 3 && slices.Contains(strings.Split(fields[1], ","), controller) {
			return fields[2]
		}
	}
	return "/"
}

// read takes the limits of one group, whose files are in dir.
func (l *Limits) read(dir string) {
	words := func(file string) []string {
		text, _ := os.ReadFile(filepath.Join(dir, file)) // none: of the other version, or no such limit
		return append(strings.Fields(string(text)), "", "")
	}
	number := func(word string) float64 {
		n, _ := strconv.ParseFloat(word, 64) // 0 of "max"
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
		processors = max(0, number(quota[0])/period) // version 1 says -1 for none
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
	if processors > 0 {
		counts = append(counts, words("cpu.stat")...)
	}
	for i := 0; i+1 < len(counts); i += 2 {
		n := int64(number(counts[i+1]))
		switch counts[i] {
		case "max":
			l.full += n
		case "nr_periods":
			l.periods += n
		case "nr_throttled":
			l.throttled += n
		}
	}
}

// throttledSince returns in which share of the periods since before, in percent, the quota was used up.
func (l Limits) throttledSince(before Limits) float64 {
	if l.periods <= before.periods {
		return 0
	}
	return 100 * float64(l.throttled-before.throttled) / float64(l.periods-before.periods)
}

// since says how often the limit of memory was reached from before until now.
func (l Limits) since(before Limits) (notes []string) {
	if n := l.full - before.full; n > 0 {
		notes = append(notes, warning(finding.MemoryLimit, finding.Values{"limit_mib": l.memory >> 20, "times": n}))
	}
	return notes
}

// Exhausted returns a finding if the CPU quota throttled too much of a run's steady phase (rule R16).
func (l Limits) Exhausted(before Limits, run int) []result.Finding {
	share := l.throttledSince(before)
	if share <= throttledMax {
		return nil
	}
	return []result.Finding{result.NewFinding(finding.CPUQuotaExhausted, run, finding.Values{
		"cpus": math.Round(100*l.processors) / 100, "percent": share, "limit_percent": throttledMax,
	})}
}
