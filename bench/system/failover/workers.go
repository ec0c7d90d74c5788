package failover

import "github.com/raftmark/raftmark/loadgen"

// idleWorkersMax limits the goroutines that wait for an operation. Further ones exit.
const idleWorkersMax = 256

// job is an operation that blocks a goroutine until it has an outcome.
type job struct {
	op     *loadgen.Op
	done   func(*loadgen.Op)
	follow policy
}

// dispatch executes a job without waiting. It prefers an idle goroutine, because a new one has to grow its stack.
func (t *Target) dispatch(j job) {
	select {
	case t.jobs <- j:
	default:
		go t.work(j)
	}
}

// work executes j, and then further jobs until the target is closed.
func (t *Target) work(j job) {
	for open := true; open; {
		t.execute(j.op, j.done, j.follow)

		open = t.idleWorkers.Add(1) <= idleWorkersMax
		if open {
			select {
			case j = <-t.jobs:
			case <-t.open.Done():
				open = false
			}
		}
		t.idleWorkers.Add(-1)
	}
}
