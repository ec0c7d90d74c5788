package relay

import (
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// raisePriority gives this process the lowest real-time priority, if it has the permission and was not started with a
// lower priority than usual. The relay then preempts the nodes, as the interrupts of a network card would. Otherwise,
// a relay that has used its fair share of a CPU waits for the scheduler's next tick, which takes milliseconds.
//
// All threads need the priority, because the relay's goroutine moves between them and shares the runtime's locks with
// them. Later threads inherit it.
func raisePriority() {
	own, err := unix.SchedGetAttr(0, 0)
	if err != nil || own.Policy != unix.SCHED_NORMAL || own.Nice > 0 {
		return
	}
	for range 2 { // a thread may start during the first pass
		threads, _ := os.ReadDir("/proc/self/task") // Report.Lateness shows the effect of any error
		for _, thread := range threads {
			if id, err := strconv.Atoi(thread.Name()); err == nil {
				_ = unix.SchedSetAttr(id, &unix.SchedAttr{Policy: unix.SCHED_RR, Priority: 1}, 0)
			}
		}
	}
}
