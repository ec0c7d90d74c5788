package failover

import "sync/atomic"

// idleWorkersMax limits the goroutines that wait for a job. Further ones exit.
const idleWorkersMax = 256

// workers runs jobs that block.
type workers struct {
	jobs   chan func() // received by idle workers
	closed <-chan struct{}
	idle   atomic.Int32
}

// run starts a job without waiting. It prefers an idle goroutine, because a new one has to grow its stack.
func (w *workers) run(job func()) {
	select {
	case w.jobs <- job:
	default:
		go w.work(job)
	}
}

// work executes job, and then further ones until the target is closed.
func (w *workers) work(job func()) {
	for open := true; open; {
		job()

		open = w.idle.Add(1) <= idleWorkersMax
		if open {
			select {
			case job = <-w.jobs:
			case <-w.closed:
				open = false
			}
		}
		w.idle.Add(-1)
	}
}
