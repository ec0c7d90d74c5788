package cpuwait

import (
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

// fakeProc is a directory in the layout of /proc.
type fakeProc struct {
	t   *testing.T
	dir string
}

// set writes the statistics of a thread. Those of a thread that has exited are empty.
func (p fakeProc) set(pid, thread, text string) {
	p.t.Helper()
	dir := filepath.Join(p.dir, pid, "task", thread)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		p.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "schedstat"), []byte(text), 0o600); err != nil {
		p.t.Fatal(err)
	}
}

func TestMeterFollowsThreadsAndProcesses(t *testing.T) {
	p := fakeProc{t, t.TempDir()}
	pids := []int{7}
	m := New(clock.New(), p.dir, func() []int { return pids })
	defer m.Close()

	expect := func(step string, want waits) {
		t.Helper()
		m.foundAt = -findEvery
		if got, ok := m.read(); !ok || got != want {
			t.Errorf("%s: got %+v, %v, want %+v", step, got, ok, want)
		}
	}

	p.set("7", "7", "1 1000 10\n")
	p.set("7", "8", "1 5000 10\n")
	expect("earlier waits", waits{})

	p.set("7", "7", "2 1300 12\n")
	p.set("7", "8", "2 5100 15\n")
	expect("two threads", waits{sum: 400, wakeups: 7, squares: 2*150*150 + 5*20*20})

	p.set("7", "7", "3 1350 13\n")
	p.set("7", "8", "")
	p.set("9", "9", "1 70 1\n")
	pids = []int{7, 9, 11}
	expect("a thread exits, and a node starts", waits{sum: 50, wakeups: 1, squares: 50 * 50})

	p.set("9", "9", "2 90 3\n")
	expect("the new node", waits{sum: 20, wakeups: 2, squares: 2 * 10 * 10})
}

func TestWaitsOfTooManyThreadsAreUnknown(t *testing.T) {
	p := fakeProc{t, t.TempDir()}
	for thread := range threadsMax + 1 {
		p.set("7", strconv.Itoa(thread), "1 2 3\n")
	}

	m := New(clock.New(), p.dir, func() []int { return []int{7} })
	defer m.Close()
	if w, ok := m.read(); ok {
		t.Errorf("got the waits %+v, although a thread is missing", w)
	}

	p.set("7", "0", "")
	m.read()
	if w, ok := m.read(); ok {
		t.Errorf("got the waits %+v after another thread has exited", w)
	}
}

func TestUnobservedTimeCanBeAllWait(t *testing.T) {
	for text, seen := range map[string]bool{"": false, "0 0 0\n": false, "1 x 3\n": false, "1 2 3\n": true} {
		p := fakeProc{t, t.TempDir()}
		p.set("7", "7", text)
		clk := clock.New()
		m := New(clk, p.dir, func() []int { return []int{7} })

		stop := m.Watch()
		from := clk.Now()
		time.Sleep(time.Microsecond)
		to := clk.Now()
		stop()
		m.Close()

		if got := m.Added(from, to); (got == 0) != seen || (!seen && got != to-from) {
			t.Errorf("%q: got a wait of %v in %v", text, got, to-from)
		}
		if got := m.Added(from, to+time.Hour); got < time.Hour {
			t.Errorf("%q: got a wait of %v for time that was not watched", text, got)
		}
	}
}

func TestMeterReadsTheKernel(t *testing.T) {
	if text, _ := os.ReadFile("/proc/self/schedstat"); len(text) <= len("0 0 0\n") {
		t.Skipf("%s reports no scheduler statistics here", runtime.GOOS)
	}

	m := New(clock.New(), "/proc", func() []int { return []int{os.Getpid()} })
	defer m.Close()

	m.read()
	for range 20 {
		time.Sleep(100 * time.Microsecond)
	}
	if w, ok := m.read(); !ok || w.wakeups == 0 {
		t.Errorf("got %+v, %v, want the wake-ups of the sleeps", w, ok)
	}
}
