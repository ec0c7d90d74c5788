package hostwatch

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"time"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/cpuset"
)

// seesKernel is set if samples include pauses, disk stalls, steal and throttling.
const seesKernel = true

// Main writes samples to out as JSON lines until a write fails, as it does once the parent process has exited.
// The first line is empty, and reports that the process is ready.
// throttled returns [Sample.Throttled] for the time since its last call.
func Main(out io.Writer, o Options, throttled func() float64) error {
	const proc = procfs.DefaultMountPoint
	if _, err := os.Stat(proc); err != nil {
		return err
	}
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1) // a GC cycle during a sleep would look like a host pause

	clk := clock.New()
	lines := json.NewEncoder(out)
	thread := newSleeper()
	disks := newDisks()
	usage := usage{
		proc:      proc,
		root:      os.Getppid(),
		siblings:  o.Siblings,
		neighbors: o.Neighbors,
		cpus:      cpuset.Allowed("/"),
		confined:  !complete(Processes(proc, func(int) bool { return false })),
	}
	usage.sample()
	network := newTraffic(o.Address)
	if _, err := fmt.Fprintln(out); err != nil {
		return fmt.Errorf("report the start: %w", err)
	}

	s := Sample{To: clk.Now()}
	length := sampleLength(0)
	for n := 1; ; n++ {
		for s = (Sample{Span: Span{s.To, s.To}}); s.Length() < length; s.To = clk.Now() {
			if o.SharesKernel {
				time.Sleep(length)
				continue
			}

			s.DiskStalls = append(s.DiskStalls, disks.poll(s.To)...)
			pause := thread.sleep(clk)
			if pause.Length() > 0 {
				s.Pauses = append(s.Pauses, pause)
			}
		}

		s.Received, s.Sent = network.sample()
		before := usage
		s.Others, s.Top = usage.sample()
		s.CPUs = usage.host.CPUs
		s.Blind = usage.host.Total == 0 || usage.blind
		s.Steal = usage.host.StealSince(before.host)
		if elapsed := usage.host.Total - before.host.Total; elapsed > 0 {
			s.Own = max(0, usage.own-before.own) / elapsed
		}
		s.Throttled = throttled()
		if err := lines.Encode(s); err != nil {
			return fmt.Errorf("write a sample: %w", err)
		}

		length = sampleLength(clk.Now() - s.To)
		if n%collectEvery == 0 {
			runtime.GC()
		}
	}
}

const (
	pauseMin     = 2 * time.Millisecond
	collectEvery = 25 // number of samples between manual GC cycles
)

// usage tracks the CPU time of the processes that do not descend from root or a sibling. Times are in seconds.
type usage struct {
	proc      string // the mount point of the proc file system
	root      int
	siblings  []ProcessID
	neighbors []ProcessID
	confined  bool         // some processes are invisible; see complete
	cpus      []int        // the CPUs that the benchmark may use
	kernel    map[int]bool // kernel threads, which mostly work for the system under test

	host        CPUTimes
	own, others float64
	ofSiblings  float64
	user        float64 // the part of own and ofSiblings in user mode
	blind       bool    // invisible processes may belong to the benchmark
	byProcess   map[int]float64
}

// sample returns the fraction of the allowed CPUs that other processes have used since the last call, and the name of
// the process that used the most. A process that last ran on an allowed CPU takes precedence.
func (u *usage) sample() (share float64, top string) {
	before := *u
	most := 0.0
	topAllowed := false
	u.own = 0
	u.others = 0
	u.ofSiblings = 0
	u.user = 0
	u.byProcess = make(map[int]float64, len(before.byProcess))
	u.kernel = make(map[int]bool, len(before.kernel))

	all := Processes(u.proc, func(pid int) bool {
		u.kernel[pid] = before.kernel[pid]
		return u.kernel[pid]
	})
	for pid, stat := range all {
		u.kernel[pid] = stat.kernelThread
		used := stat.Used().Seconds()
		switch ancestor := u.rootOf(pid, all); {
		case ancestor == u.root:
			u.own += used
			u.user += stat.userTime.Seconds()
		case ancestor != 0:
			u.ofSiblings += used
			u.user += stat.userTime.Seconds()
		case !u.kernel[pid]:
			u.others += used
			u.byProcess[pid] = stat.cpuTime.Seconds()
			recent := u.byProcess[pid] - before.byProcess[pid]
			allowed := slices.Contains(u.cpus, stat.lastCPU)
			if (recent > most && allowed == topAllowed) || (recent > 0 && allowed && !topAllowed) {
				most = recent
				top = stat.Name
				topAllowed = allowed
			}
		}
	}

	proc, err := procfs.NewFS(u.proc)
	if err != nil {
		return 0, ""
	}
	u.host = ReadCPU(proc, u.cpus)
	if u.host.Total <= before.host.Total {
		return 0, ""
	}
	// Both estimates can be too high, so use the lower one. The per-process sum jumps if a process is reaped during the
	// scan, and it covers all CPUs. The total of the allowed CPUs includes kernel work.
	benchmark := u.own - before.own + u.ofSiblings - before.ofSiblings
	unexplained := u.host.Busy - before.host.Busy - benchmark
	others := min(u.others-before.others, unexplained)

	u.blind = u.confined && !allVisible(u.neighbors, all)
	if u.confined && !u.blind && benchmark >= 0 { // it is negative if the scan missed a process that was just reaped
		user := u.host.User - before.host.User - (u.user - before.user)
		if estimate := withInvisible(unexplained, user); estimate > others {
			if estimate > 2*others {
				top = "" // most of the time belongs to invisible processes
			}
			others = estimate
		}
	}
	return min(1, max(0, others)/(u.host.Total-before.host.Total)), top
}

// complete reports whether processes are those of the whole host. In a container's PID namespace, or under the mount
// option hidepid, the kernel's threads are invisible, and so are other processes.
func complete(processes map[int]Process) bool {
	for _, p := range processes {
		if p.kernelThread {
			return true
		}
	}
	return false
}

// withInvisible estimates the CPU time of all other processes from the time that the benchmark's processes do not
// explain, and its part in user mode. The rest can belong to kernel threads that work for the benchmark, such as a file
// system's journal. They never run in user mode, so system time counts only up to the amount of user time.
func withInvisible(unexplained, user float64) float64 { return min(unexplained, 2*user) }

// allVisible reports whether all of the given processes are among those of a scan.
func allVisible(ids []ProcessID, all map[int]Process) bool {
	missing := slices.Clone(ids)
	for _, p := range all {
		missing = slices.DeleteFunc(missing, func(id ProcessID) bool { return id == p.id() })
	}
	return len(missing) == 0
}

// rootOf returns the nearest of a process and its ancestors that is the root or a sibling, or 0.
func (u *usage) rootOf(pid int, all map[int]Process) int {
	for range len(all) { // a PID that is reused during the scan can cause a cycle
		if pid == u.root || pid == 0 || slices.Contains(u.siblings, all[pid].id()) {
			return pid
		}
		pid = all[pid].parent
	}
	return 0
}
