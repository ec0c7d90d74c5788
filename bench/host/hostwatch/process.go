package hostwatch

import (
	"bytes"
	"os"
	"strconv"
	"time"

	"golang.org/x/sys/unix"
)

// tick is the unit of CPU times in /proc (USER_HZ), which is the same on all architectures that Go supports.
const tick = 10 * time.Millisecond

// Process is the status of a process.
type Process struct {
	Name string

	started      uint64 // in ticks since boot
	parent       int
	lastCPU      int
	kernelThread bool
	cpuTime      time.Duration
	reapedTime   time.Duration
	userTime     time.Duration // the part of both in user mode
}

// ProcessID identifies a process in every PID namespace that can see it. A PID would not.
type ProcessID struct {
	Name    string
	Started uint64
}

func (p Process) id() ProcessID { return ProcessID{p.Name, p.started} }

// OwnID returns the ID of this process. It is zero without /proc.
func OwnID() ProcessID {
	text, _ := os.ReadFile("/proc/self/stat") // exists only on Linux
	p, _ := parseProcess(text)
	return p.id()
}

// Used returns the CPU time of the process and of its reaped children.
func (p Process) Used() time.Duration { return p.cpuTime + p.reapedTime }

// Processes returns the status of all processes in the proc file system at dir by PID, except those for which skip
// returns true.
//
// Note: package procfs parses with fmt.Fscan, which is too slow to run concurrently with a measurement.
func Processes(dir string, skip func(pid int) bool) map[int]Process {
	proc, err := os.Open(dir)
	if err != nil {
		return nil
	}
	defer func() { _ = proc.Close() }()

	var text [2048]byte
	all := map[int]Process{}
	names, _ := proc.Readdirnames(0) // a partial list is still useful
	for _, name := range names {
		pid := int(parseCounter([]byte(name)))
		if pid == 0 || skip(pid) {
			continue
		}

		file, err := unix.Open(dir+"/"+name+"/stat", unix.O_RDONLY|unix.O_CLOEXEC, 0)
		if err != nil {
			continue // the process has exited
		}
		if p, ok := parseProcess(reread(file, text[:])); ok {
			all[pid] = p
		}
		_ = unix.Close(file)
	}
	return all
}

// parseProcess parses /proc/PID/stat. The name in parentheses can contain any character.
func parseProcess(text []byte) (p Process, ok bool) {
	// The numbers of the fields, as in proc_pid_stat(5).
	const state, ppid, flags, utime, stime, cutime, cstime, starttime, processor = 3, 4, 9, 14, 15, 16, 17, 22, 39
	const kernelThread = 0x00200000 // PF_KTHREAD

	opening := bytes.IndexByte(text, '(')
	closing := bytes.LastIndexByte(text, ')')
	if opening < 0 || closing < opening {
		return Process{}, false
	}

	var fields [processor + 1]uint64
	parseCounters(text[closing+1:], fields[state:])
	return Process{
		Name:         string(text[opening+1 : closing]),
		started:      fields[starttime],
		parent:       int(fields[ppid]),
		lastCPU:      int(fields[processor]),
		kernelThread: fields[flags]&kernelThread != 0,
		cpuTime:      time.Duration(fields[utime]+fields[stime]) * tick,
		reapedTime:   time.Duration(fields[cutime]+fields[cstime]) * tick,
		userTime:     time.Duration(fields[utime]+fields[cutime]) * tick,
	}, true
}

// reread reads an open file of /proc or /sys from its start into buffer. The result is empty on error.
func reread(file int, buffer []byte) []byte {
	n, _ := unix.Pread(file, buffer, 0)
	return buffer[:max(n, 0)]
}

// parseCounters fills counters with the first fields of text. It does not allocate.
func parseCounters(text []byte, counters []uint64) {
	i := 0
	for field := range bytes.FieldsSeq(text) {
		if i == len(counters) {
			return
		}
		counters[i] = parseCounter(field)
		i++
	}
}

// parseCounter returns 0 unless the field is an unsigned number.
func parseCounter(field []byte) uint64 {
	if field[0] < '0' || field[0] > '9' {
		return 0 // the error of ParseUint would allocate
	}
	n, _ := strconv.ParseUint(string(field), 10, 64)
	return n
}
