package telemetry

import (
	"bytes"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// threadsMax bounds the threads whose files are kept open. Further threads are not measured.
const threadsMax = 64

// proc reads Linux counters from /proc and the cgroup file system. It keeps the files open, because opening one costs
// more than reading it. On other systems the files do not exist, and each counter reports that it is not available.
type proc struct {
	root                 string
	threads              map[string]*thread
	waited, ran, stolen  uint64
	stat, pressure, self *os.File // nil if missing; self is /proc/self/cgroup
	membership           string   // the content of self from which cgroups was built
	cgroups              []cgroup
	withheld             uint64 // total time throttled
	buffer               [16 << 10]byte
}

type thread struct {
	file        *os.File
	waited, ran uint64
	seen        bool
}

// cgroup is the cpu.stat file of the process's cgroup or of an ancestor. Only the cgroup that has the quota counts the
// throttled time.
type cgroup struct {
	file      *os.File
	throttled uint64
}

func openProc(root string) *proc {
	p := &proc{root: root, threads: map[string]*thread{}}
	p.stat, _ = os.Open(filepath.Join(root, "proc/stat"))
	p.pressure, _ = os.Open(filepath.Join(root, "proc/pressure/io"))
	p.self, _ = os.Open(filepath.Join(root, "proc/self/cgroup"))
	p.findCgroups()
	return p
}

// findCgroups opens the files of the process's cgroups, unless the process is still in the same ones.
func (p *proc) findCgroups() {
	text := p.read(p.self)
	if string(text) == p.membership {
		return
	}
	p.membership = string(text)
	p.closeCgroups()
	for line := range strings.Lines(p.membership) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(fields) < 3 || fields[1] != "" && !strings.Contains(","+fields[1]+",", ",cpu,") {
			continue
		}
		// The walk includes the root, because a container sees its own cgroup there.
		for group, last := path.Join("/", fields[2]), ""; group != last; group, last = path.Dir(group), group {
			file, err := os.Open(filepath.Join(p.root, "sys/fs/cgroup", fields[1], group, "cpu.stat"))
			if err != nil {
				continue
			}
			if ns, ok := throttledTime(p.read(file)); ok {
				p.cgroups = append(p.cgroups, cgroup{file, ns})
			} else {
				_ = file.Close()
			}
		}
	}
}

func (p *proc) closeCgroups() {
	for _, g := range p.cgroups {
		_ = g.file.Close() // the file is read-only
	}
	p.cgroups = nil
}

func (p *proc) close() {
	p.closeCgroups()
	for _, t := range p.threads {
		_ = t.file.Close() // the file is read-only
	}
	for _, f := range []*os.File{p.stat, p.pressure, p.self} {
		if f != nil {
			_ = f.Close()
		}
	}
}

// read returns the start of a file, valid until the next call. It is empty if the file cannot be read.
func (p *proc) read(f *os.File) []byte {
	if f == nil {
		return nil
	}
	return p.buffer[:readStart(f, p.buffer[:])]
}

func (p *proc) findThreads() {
	dir := filepath.Join(p.root, "proc/self/task")
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if p.threads[e.Name()] == nil && len(p.threads) < threadsMax {
			if file, err := os.Open(filepath.Join(dir, e.Name(), "schedstat")); err == nil {
				p.threads[e.Name()] = &thread{file: file}
			}
		}
	}
}

// runQueue reads each thread's schedstat: the time on a CPU, and the time on a run queue.
func (p *proc) runQueue() (uint64, bool) {
	for id, t := range p.threads {
		first, rest, ok := bytes.Cut(p.read(t.file), []byte(" "))
		if !ok { // the thread has exited
			_ = t.file.Close()
			delete(p.threads, id)
			continue
		}
		ran, waited := leadingNumber(first), leadingNumber(rest)
		if t.seen && ran >= t.ran && waited >= t.waited {
			p.ran, p.waited = p.ran+ran-t.ran, p.waited+waited-t.waited
		}
		t.ran, t.waited, t.seen = ran, waited, true
	}
	return p.waited, len(p.threads) > 0
}

// cpuTime returns the total CPU time as of the last call to runQueue.
func (p *proc) cpuTime() (uint64, bool) { return p.ran, len(p.threads) > 0 }

// hostBusy reads the first line of /proc/stat: user, nice, system, idle, iowait, irq, softirq and steal.
func (p *proc) hostBusy() (uint64, bool) {
	const tick = 10_000_000 // USER_HZ is 100
	text := p.read(p.stat)
	line, _, _ := bytes.Cut(text, []byte("\n"))
	fields, cpus := bytes.Fields(line), uint64(bytes.Count(text, []byte("\ncpu")))
	if len(fields) < 9 || cpus == 0 {
		return 0, false
	}
	var busy uint64
	for _, i := range []int{1, 2, 3, 6, 7, 8} {
		busy += leadingNumber(fields[i])
	}
	p.stolen = leadingNumber(fields[8]) * tick / cpus
	return busy * tick / cpus, true
}

// steal returns the steal time as of the last call to hostBusy.
func (p *proc) steal() (uint64, bool) { return p.stolen, p.stat != nil }

func (p *proc) ioPressure() (uint64, bool) {
	us, ok := numberAfter(p.read(p.pressure), "total=")
	return us * 1000, ok
}

// throttled adds the largest increase among the cgroups, because nested quotas throttle at the same time.
func (p *proc) throttled() (uint64, bool) {
	var largest uint64
	for i := range p.cgroups {
		g := &p.cgroups[i]
		if ns, ok := throttledTime(p.read(g.file)); ok && ns > g.throttled {
			largest, g.throttled = max(largest, ns-g.throttled), ns
		}
	}
	p.withheld += largest
	return p.withheld, p.self != nil
}

func throttledTime(text []byte) (ns uint64, ok bool) {
	if us, ok := numberAfter(text, "throttled_usec "); ok {
		return us * 1000, true
	}
	return numberAfter(text, "throttled_time ") // cgroup v1
}

func numberAfter(text []byte, key string) (uint64, bool) {
	_, rest, ok := bytes.Cut(text, []byte(key))
	return leadingNumber(rest), ok
}

// leadingNumber returns the decimal number at the start of text, or 0.
func leadingNumber(text []byte) (n uint64) {
	for i := 0; i < len(text) && text[i] >= '0' && text[i] <= '9'; i++ {
		n = 10*n + uint64(text[i]-'0')
	}
	return n
}
