package hostwatch

import (
	"fmt"
	"runtime"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/sleep"
)

// sleeper measures how late the current thread wakes from a sleep. The goroutine is not locked to its thread. If it
// were, the runtime would hand its P to another thread at each preemption, and that thread's run-queue wait would look
// like a host pause.
type sleeper struct {
	emptyEpoll int
	thread     int
	schedstat  int // the open scheduler statistics of thread
	text       [64]byte
}

func newSleeper() *sleeper {
	epoll, _ := unix.EpollCreate1(unix.EPOLL_CLOEXEC) // -1 on failure, which block handles
	return &sleeper{emptyEpoll: epoll}
}

// sleep sleeps for one interval, and returns the span by which the wake-up was late, excluding run-queue wait. The span
// is empty if the delay is shorter than pauseMin, or cannot be measured.
func (s *sleeper) sleep(clk clock.Clock) Span {
	runtime.Gosched() // otherwise the runtime preempts the goroutine with a signal every 10 ms
	s.followThread()

	before := s.queued()
	due := clk.Now() + interval
	s.block()
	woke := clk.Now()
	if woke-due < pauseMin {
		return Span{}
	}

	after := s.queued()
	pause := Span{due, woke - (after - before)}
	if after <= 0 || unix.Gettid() != s.thread || pause.Length() < pauseMin {
		return Span{}
	}
	return pause
}

// block sleeps for one interval without telling the Go runtime. An ordinary system call of that length makes sysmon
// retake the P and poll every 20 µs, which costs several times as much as the sleep. Unlike nanosleep, epoll_pwait
// takes its timeout by value, so the raw call needs no pointer.
func (s *sleeper) block() {
	timeout := uintptr(interval.Milliseconds())
	_, _, errno := unix.RawSyscall6(unix.SYS_EPOLL_PWAIT, uintptr(s.emptyEpoll), 0, 1, timeout, 0, 0)
	if errno != 0 && errno != unix.EINTR {
		sleep.For(interval)
	}
}

// followThread prepares the current thread, if the goroutine has moved.
func (s *sleeper) followThread() {
	thread := unix.Gettid()
	if thread == s.thread {
		return
	}

	if s.thread != 0 {
		_ = unix.Close(s.schedstat)
	}
	s.thread = thread
	s.schedstat, _ = unix.Open(fmt.Sprintf("/proc/self/task/%d/schedstat", thread), unix.O_RDONLY, 0) // -1 on failure
	sleep.ShortSlice()
}

// queued returns the total time for which the thread has waited for a CPU, or 0 if the kernel does not count it.
func (s *sleeper) queued() time.Duration {
	var nanoseconds [2]uint64 // running and waiting
	parseCounters(reread(s.schedstat, s.text[:]), nanoseconds[:])
	return time.Duration(nanoseconds[1])
}
