package hostwatch

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/cpuset"
	"github.com/raftmark/raftmark/internal/sleep"
)

// Main writes samples to out as JSON lines until a write fails, as it does once the parent process has exited.
// throttled returns [Sample.Throttled] for the time since its last call.
func Main(out io.Writer, throttled func() float64) error {
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return err
	}
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1) // a GC cycle during a sleep would look like a host pause
	clk, lines, thread, disks := clock.New(), json.NewEncoder(out), &sleeper{}, newDisks()
	usage := usage{proc: proc, root: os.Getppid(), cpus: cpuset.Allowed("/"), kernel: map[int]bool{}}
	usage.sample()
	s, length := Sample{Span: Span{To: clk.Now()}}, sampleMin
	for n := 1; ; n++ {
		for s = (Sample{Span: Span{s.To, s.To}}); s.Length() < length; s.To = clk.Now() {
			s.DiskStalls = append(s.DiskStalls, disks.poll(s.To)...)
			if pause := thread.sleep(clk); pause.Length() >= pauseMin {
				s.Pauses = append(s.Pauses, pause)
			}
		}
		own, steal, total := usage.own, usage.steal, usage.total
		if s.Others, s.Top = usage.sample(); usage.total > total {
			s.Own, s.Steal = (usage.own-own)/(usage.total-total), (usage.steal-steal)/(usage.total-total)
		}
		s.Throttled = throttled()
		if err := lines.Encode(s); err != nil {
			return fmt.Errorf("write a sample: %w", err)
		}
		length = min(max(sampleMin, scansPerSample*(clk.Now()-s.To)), sampleMax)
		if n%collectEvery == 0 {
			runtime.GC()
		}
	}
}

const (
	pauseMin = 2 * time.Millisecond
	// On a host with many processes, samples are lengthened so that scanning /proc uses about 2% of one CPU.
	sampleMin, sampleMax, scansPerSample = 200 * time.Millisecond, time.Second, 50
	collectEvery                         = 25 // number of samples between manual GC cycles
)

// sleeper measures how late the current thread wakes from a sleep. The goroutine is not locked to its thread. If it
// were, the runtime would hand its P to another thread at each preemption, and that thread's run-queue wait would look
// like a host pause.
type sleeper struct {
	thread, file int
	text         [64]byte
}

// sleep sleeps for one interval, and returns the span by which the wake-up was late, excluding run-queue wait. The span
// is empty if the delay cannot be measured.
func (s *sleeper) sleep(clk clock.Clock) Span {
	if thread := unix.Gettid(); thread != s.thread {
		if s.thread != 0 {
			_ = unix.Close(s.file)
		}
		s.thread = thread
		s.file, _ = unix.Open(fmt.Sprintf("/proc/self/task/%d/schedstat", thread), unix.O_RDONLY, 0) // -1 on failure
		sleep.ShortSlice()
	}
	before := s.queued()
	due := clk.Now() + interval
	sleep.For(interval)
	woke, after := clk.Now(), s.queued()
	if after <= 0 || unix.Gettid() != s.thread {
		return Span{}
	}
	return Span{due, woke - (after - before)}
}

// queued returns the total time for which the thread has waited for a CPU, or 0 if the kernel does not count it.
func (s *sleeper) queued() time.Duration {
	n, _ := unix.Pread(s.file, s.text[:], 0)
	_, rest, _ := bytes.Cut(s.text[:max(n, 0)], []byte(" "))
	field, _, _ := bytes.Cut(rest, []byte(" "))
	ns, _ := strconv.ParseInt(string(field), 10, 64)
	return time.Duration(ns)
}

// usage tracks the CPU time of the processes that do not descend from root. Times are in seconds.
type usage struct {
	proc   procfs.FS
	root   int
	cpus   []int        // the CPUs that the benchmark may use
	kernel map[int]bool // kernel threads, which mostly work for the system under test

	total, busy, steal, own, others float64
	byProcess                       map[int]float64
}

// sample returns the fraction of the allowed CPUs that other processes have used since the last call, and the name of
// the process that used the most. A process that last ran on an allowed CPU takes precedence.
func (u *usage) sample() (share float64, top string) {
	const kernelThread = 0x00200000 // PF_KTHREAD
	before, most, topAllowed := *u, 0.0, false
	u.own, u.others, u.byProcess, u.kernel = 0, 0, map[int]float64{}, map[int]bool{}
	all := Processes(u.proc, func(pid int) bool {
		u.kernel[pid] = before.kernel[pid]
		return u.kernel[pid]
	})
	for pid, stat := range all {
		u.kernel[pid] = stat.Flags&kernelThread != 0
		used, ancestor := stat.Used().Seconds(), pid
		for steps := 0; ancestor != u.root && ancestor != 0 && steps < len(all); steps++ {
			ancestor = all[ancestor].PPID
		}
		if ancestor == u.root {
			u.own += used
		} else if !u.kernel[pid] {
			u.others, u.byProcess[pid] = u.others+used, stat.CPUTime()
			recent, allowed := stat.CPUTime()-before.byProcess[pid], slices.Contains(u.cpus, int(stat.Processor))
			if recent > most && allowed == topAllowed || recent > 0 && allowed && !topAllowed {
				most, top, topAllowed = recent, stat.Comm, allowed
			}
		}
	}
	host := ReadCPU(u.proc, u.cpus)
	if u.busy, u.steal, u.total = host.Busy, host.Steal, host.Total; u.total <= before.total {
		return 0, ""
	}
	// Both estimates can be too high, so use the lower one. The per-process sum jumps if a process is reaped during the
	// scan, and it covers all CPUs. The total of the allowed CPUs includes kernel work.
	others := min(u.others-before.others, u.busy-before.busy-(u.own-before.own))
	return min(1, max(0, others)/(u.total-before.total)), top
}
