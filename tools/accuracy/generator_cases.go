//go:build linux

package main

import (
	"os"
	"syscall"
	"time"
)

// The cases in this file check that raftmark does not report its own waits as the server's.

// suspensionLength is long enough to move each number of its cases far beyond the tolerance.
const suspensionLength = 2 * time.Second

// checkSlowServer keeps 32 MiB in flight at a server that is slow, but not overloaded.
func checkSlowServer(r *run) {
	r.measure("-write 1s", r.openLoop(4, 0)+" --payload 64KiB")
	r.checkQuantiles("response", r.truth.measured(4), 0)
	r.checkNumber("offered rate", capacityTolerance, 500, r.reported(r.pick("stats", "arms.steady")+".offered_per_s"))
	r.checkVerdict("validity", exitPass)
}

// checkSuspendedLoop stops raftmark in a closed loop. bench repeats the run. load cannot, so it must give no number.
func checkSuspendedLoop(r *run) {
	r.suspendAfter = warmup + time.Second
	r.measure("-capacity 3000", r.pick("load --closed", "bench capacity --runs 2")+" -c 64 -w 1s -d 4s")
	if r.command == "load" {
		r.checkVerdict("validity", exitInvalid)
		return
	}

	r.checkNumber("throughput", capacityTolerance, 3000, r.reported("arms.closed.per_s"))
	r.checkVerdict("validity", exitPass)
}

// checkSuspendedTrial stops raftmark after a failover, while it still observes the trial.
func checkSuspendedTrial(r *run) {
	r.writeFile("trial.yaml", `
placement: service
load: {rate: 1000/s, schedule: const, key_dist: sequential, read_share: 0}
faults: [{kind: leader-kill, trials: 1}]
trial: {settle: 200ms, watch: 5s}`)
	r.suspendAfter = 3 * time.Second
	r.measure("-write 0 -outage 237ms", "bench trial.yaml -w 500ms -d 1s --runs 2 --threshold outage.max<1500ms")

	r.checkNumber("outage.max", outageTolerance, 237, r.reported("arms.faults.outage_ms.max"))
	r.checkGate("outage.max<1500ms", true)
}

// suspend stops raftmark once the server has been under load for r.suspendAfter. It uses SIGSTOP, because the kernel
// discards the SIGTSTP of Ctrl-Z in a process group without a shell.
func (r *run) suspend(raftmark *os.Process) {
	if r.awaitLoad(r.suspendAfter) && raftmark.Signal(syscall.SIGSTOP) == nil {
		time.Sleep(suspensionLength)
		_ = raftmark.Signal(syscall.SIGCONT) // it fails only if the case has killed the process
	}
}
