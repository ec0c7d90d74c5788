package telemetry

import (
	"bytes"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/cpuset"
)

// threadsMax bounds the threads whose files are kept open. Further threads are not measured.
const threadsMax = 64

// proc reads Linux counters from /proc and the cgroup file system. It keeps the files open, because opening one costs
// more than reading it. On other systems the files do not exist, and each counter reports that it is not available.
type proc struct {
	root                 string
	cpus                 []int // the CPUs that the process may use
	threads              map[string]*thread
	waited, ran, stolen  uint64
	stat, pressure, self *os.File // nil if missing; self is /proc/self/cgroup
	membership           string   // the content of self from which cgroups was built
	cgroups              []cgroup
	withheld             uint64 // total wall time throttled
	buffer               []byte // grows to hold the largest file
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
	throttled uint64 // in ns, summed over the CPUs
	periods   uint64 // throttled periods
}

func openProc(root string) *proc {
	p := &proc{root: root, cpus: cpuset.Allowed(root), threads: map[string]*thread{}, buffer: make([]byte, 16<<10)}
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
		if len(fields) < 3 || (fields[1] != "" && !strings.Contains(","+fields[1]+",", ",cpu,")) {
			continue
		}

		// The walk includes the root, because a container sees its own cgroup there.
		for group, last := path.Join("/", fields[2]), ""; group != last; group, last = path.Dir(group), group {
			file, err := os.Open(filepath.Join(p.root, "sys/fs/cgroup", fields[1], group, "cpu.stat"))
			if err != nil {
				continue
			}
			if now, ok := p.readCgroup(file); ok {
				p.cgroups = append(p.cgroups, now)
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

// read returns the content of a file, valid until the next call. It is empty if the file cannot be read.
func (p *proc) read(f *os.File) []byte {
	if f == nil {
		return nil
	}
	for {
		if n := readStart(f, p.buffer); n < len(p.buffer) {
			return p.buffer[:n]
		}
		p.buffer = make([]byte, 2*len(p.buffer)) // /proc/stat has a line per CPU
	}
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

		ran := leadingNumber(first)
		waited := leadingNumber(rest)
		if t.seen && ran >= t.ran && waited >= t.waited {
			p.ran = p.ran + ran - t.ran
			p.waited = p.waited + waited - t.waited
		}

		t.ran = ran
		t.waited = waited
		t.seen = true
	}

	return p.waited, len(p.threads) > 0
}

// cpuTime returns the total CPU time as of the last call to runQueue.
func (p *proc) cpuTime() (uint64, bool) { return p.ran, len(p.threads) > 0 }

// hostBusy reads the mean busy time of the allowed CPUs from /proc/stat, or that of all CPUs if the file does not list
// each of them. A line has the name, user, nice, system, idle, iowait, irq, softirq and steal.
func (p *proc) hostBusy() (uint64, bool) {
	const tick = 10_000_000 // USER_HZ is 100
	var all, allowed struct{ busy, steal, cpus uint64 }
	for line := range bytes.Lines(p.read(p.stat)) {
		rest, ok := bytes.CutPrefix(line, []byte("cpu"))
		if !ok {
			break
		}

		sum := &all
		if !bytes.HasPrefix(rest, []byte(" ")) { // a single CPU
			all.cpus++
			if !slices.Contains(p.cpus, int(leadingNumber(rest))) {
				continue
			}
			sum = &allowed
			sum.cpus++
		}

		fields := bytes.Fields(line)
		if len(fields) < 9 {
			return 0, false
		}

		for _, i := range []int{1, 2, 3, 6, 7, 8} {
			sum.busy += leadingNumber(fields[i])
		}
		sum.steal += leadingNumber(fields[8])
	}

	if allowed.cpus > 0 && allowed.cpus == uint64(len(p.cpus)) {
		all = allowed
	}
	if all.cpus == 0 {
		return 0, false
	}

	p.stolen = all.steal * tick / all.cpus
	return all.busy * tick / all.cpus, true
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
		if now, ok := p.readCgroup(g.file); ok && now.throttled > g.throttled {
			largest, *g = max(largest, now.wallTimeSince(*g)), now
		}
	}
	p.withheld += largest
	return p.withheld, p.self != nil
}

func (p *proc) readCgroup(file *os.File) (g cgroup, ok bool) {
	text := p.read(file)
	g.file = file
	g.periods, _ = numberAfter(text, "nr_throttled ")
	if us, ok := numberAfter(text, "throttled_usec "); ok {
		g.throttled = us * 1000
		return g, true
	}
	g.throttled, ok = numberAfter(text, "throttled_time ") // cgroup v1
	return g, ok
}

// wallTimeSince estimates for how long the cgroup was throttled. The kernel adds up the time of each CPU on which the
// cgroup had work. In a throttled period, each of those CPUs first runs and then waits, so their number is
// (quota + throttled time) / period.
func (g cgroup) wallTimeSince(before cgroup) uint64 {
	read := func(name string) []byte {
		text, _ := os.ReadFile(filepath.Join(filepath.Dir(g.file.Name()), name)) // each cgroup version lacks some
		return text
	}
	quota, period, ok := bytes.Cut(read("cpu.max"), []byte(" "))
	if !ok {
		quota, period = read("cpu.cfs_quota_us"), read("cpu.cfs_period_us")
	}

	sum := float64(g.throttled - before.throttled)
	cpus := 1.0
	if periodUs := float64(leadingNumber(period)); periodUs > 0 {
		perPeriodUs := sum / 1000 / float64(max(1, g.periods-before.periods))
		cpus = max(1, (float64(leadingNumber(quota))+perPeriodUs)/periodUs)
	}
	return uint64(sum / cpus)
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
