//go:build linux

package main

import (
	"fmt"
	"os"
	"time"
)

const (
	warmup  = time.Second
	builtin = "builtin" // the driver that needs no system file
	varied  = " -spread 0.5 -tail 0.05"
)

// starter names the process that starts the reference server.
type starter int

const (
	byUser     starter = iota // it already runs, and raftmark gets --targets
	byRaftmark                // it is a child of raftmark
	byDaemon                  // the start command asks an unrelated process, as docker run does
)

type testCase struct {
	subject  string
	command  string // load or bench
	driver   string // builtin, or a key of requests
	starter  starter
	neighbor bool
	check    func(*run)
}

func (c testCase) name() string {
	name := c.subject + "/" + c.command + "/" + c.driver
	if c.neighbor {
		return "busy/" + name
	}
	return name
}

func allCases() []testCase {
	var (
		load        = testCase{command: "load", driver: builtin}
		loadRESP    = testCase{command: "load", driver: "resp"}
		loadHTTP    = testCase{command: "load", driver: "http"}
		bench       = testCase{command: "bench", driver: builtin}
		benchRESP   = testCase{command: "bench", driver: "resp", starter: byRaftmark}
		benchHTTP   = testCase{command: "bench", driver: "http", starter: byRaftmark}
		runningRESP = testCase{command: "bench", driver: "resp"}
		runningHTTP = testCase{command: "bench", driver: "http"}
		daemon      = testCase{command: "bench", driver: "resp", starter: byDaemon}
		busyLoad    = testCase{command: "load", driver: builtin, neighbor: true}
		busyBench   = testCase{command: "bench", driver: "resp", starter: byRaftmark, neighbor: true}
	)

	var cases []testCase
	add := func(subject string, check func(*run), setups ...testCase) {
		for _, c := range setups {
			c.subject = subject
			c.check = check
			cases = append(cases, c)
		}
	}
	add("1ms", checkLatency("-read 1ms -write 1ms"), load, bench, benchRESP, benchHTTP, busyLoad, busyBench)
	add("20ms", checkLatency("-read 20ms -write 20ms"), load, loadHTTP, bench, benchRESP, busyBench)
	add("fast-reads", checkLatency("-read 1ms -write 20ms"), load, bench, benchRESP)
	add("stalls", repeated(checkStalls), load, benchHTTP)
	add("capacity", repeated(checkCapacity), load, bench, benchRESP, benchHTTP, busyBench)
	add("waves", checkWaves, load, bench, benchHTTP)
	add("curve", checkCurve, benchRESP)
	add("search", checkSearch, benchRESP)
	add("descent", checkDescent, benchRESP)
	add("outage", checkOutage(237, 7, ""), bench, runningRESP, runningHTTP)
	add("pause", checkOutage(137, 30, " -pause"), bench, runningRESP, runningHTTP)
	add("lost-writes", checkLostWrites, load, bench, benchHTTP, busyBench)
	add("hits", checkHits, load, loadRESP, loadHTTP)
	add("only-reads", checkOnlyReads, bench)
	add("connections", checkConnections, bench, benchRESP)
	add("gate-met", checkThreshold("-write 1ms", 50, 500), bench, busyBench)
	add("gate-missed", checkThreshold("-write 20ms -tail 0.05", 99, 99), bench, busyBench)
	add("own-pauses", repeated(checkOwnPauses), daemon, bench)
	add("quiet-part", checkQuietPart, benchHTTP)
	add("slow-server", repeated(checkSlowServer), load, bench)
	add("suspended-loop", checkSuspendedLoop, load, bench)
	add("suspended-trial", checkSuspendedTrial, bench)
	add("compare", checkCompare, benchHTTP)
	return cases
}

// pick returns the argument that belongs to the case's command.
func (r *run) pick(load, bench string) string {
	if r.command == "load" {
		return load
	}
	return bench
}

// openLoop returns the command line for 500 evenly spaced operations per second. Each write has its own key.
func (r *run) openLoop(seconds int, readShare float64) string {
	command := r.pick("load --verify --key-dist sequential --read-share", "bench quick --no-faults -L read_share")
	return fmt.Sprintf("%s=%v --schedule const -r 500/s -w %v -d %ds", command, readShare, warmup, seconds)
}

func (r *run) checkQuantiles(name string, truth record, hostError float64) {
	path := r.pick("stats.", "arms.steady.") + name + "_us."
	r.checkAboveHostError(name+".p50", p50Tolerance, truth.latency(50), r.reported(path+"p50"), hostError)
	r.checkNumber(name+".p99", p99Tolerance, truth.latency(99), r.reported(path+"p99"))
}

func (r *run) checkWrites() {
	path := r.pick("verified.", "arms.safety.")
	r.checkCount("acknowledged writes", len(r.truth.writes()), path+"acked")
	r.checkCount("lost writes", len(r.truth.writes().absent()), path+"lost")
}

func checkLatency(serverFlags string) func(*run) {
	return repeated(func(r *run) {
		host := r.measureWithHostErrors(serverFlags+varied, 6, 0.5)
		r.checkQuantiles("read_response", r.truth.measured(6).reads(), host.read)
		r.checkQuantiles("write_response", r.truth.measured(6).writes(), host.write)
		r.checkWrites()
		r.checkVerdict("validity", exitPass)
	})
}

// checkStalls also derives the p99 from the flags, because coordinated omission would distort the server's record too.
// The slowest 1% of the operations arrive in the first 20 ms of each stall.
func checkStalls(r *run) {
	r.measure("-write 20ms -stall 200ms -stall-every 2s", r.openLoop(6, 0))
	r.checkQuantiles("response", r.truth.measured(6), 0)
	p99 := r.reported(r.pick("stats", "arms.steady") + ".response_us.p99")
	r.checkNumber("p99 by the flags", p99Tolerance, 200_000, p99)
	if r.command == "bench" && !r.busy {
		r.checkCount("stalls", 3, "arms.steady.stalls")
	}
}

func checkCapacity(r *run) {
	command := r.pick("load --closed --verify --key-dist sequential", "bench capacity")
	r.measure("-capacity 3000", fmt.Sprintf("%s -c 64 -w %v -d 3s", command, warmup))

	rate := r.reported(r.pick("stats.achieved_per_s", "arms.closed.per_s"))
	p50 := r.reported(r.pick("stats.service_us.p50", "arms.closed.p50_us"))
	p99 := r.reported(r.pick("stats.service_us.p99", "arms.closed.p99_us"))
	r.checkNumber("throughput", capacityTolerance, 3000, rate)
	r.checkNumber("service.p50", p50Tolerance, r.truth.measured(3).latency(50), p50)
	r.checkNumber("service.p99", p99Tolerance, r.truth.measured(3).latency(99), p99)
	r.checkWrites()
}

// checkWaves measures a closed loop for two and a half latencies, so that a count of replies is 20% off wherever it
// starts. Without a warm-up, a server that queues must not seem faster for the operations that still wait in it.
func checkWaves(r *run) {
	command := r.pick("load --closed --read-share 0", "bench capacity") + " -c 64 -d 1100ms"
	path := r.pick("stats.achieved_per_s", "arms.closed.per_s")

	r.measure("-write 437ms", command+" -w 1s")
	r.checkNumber("throughput", capacityTolerance, 64/0.437, r.reported(path))
	if r.command == "load" { // bench always has a lead-in
		r.measure("-capacity 150", command+" -w 0")
		r.checkNumber("throughput of a queue", capacityTolerance, 150, r.reported(path))
	}
}

// checkSearch uses evenly spaced arrivals, which do not queue below the capacity, and a grid with steps of 3%.
func checkSearch(r *run) {
	r.writeFile("search.yaml", `
placement: testbed
nodes: 1
load: {schedule: const, key_dist: sequential, read_share: 0}
saturation: {slo_p99: 50ms, from: 1000/s, refine: 4, hold: 1s, confirm: 4s, shares: [0.5], share_hold: 1s}`)
	r.measure("-capacity 2000", "bench search.yaml")
	r.checkNumber("knee", capacityTolerance, 2000, r.reported("arms.saturation.max_per_s"))
	r.checkVerdict("validity", exitPass)
}

// checkDescent lowers the capacity by a third, about 3 s into the falling load. Only the later capacity lasts. The grid
// has steps of 2%.
func checkDescent(r *run) {
	r.writeFile("descent.yaml", `
placement: testbed
nodes: 1
load: {schedule: const, key_dist: sequential, read_share: 0}
saturation: {slo_p99: 50ms, from: 1000/s, growth: 2, refine: 5, hold: 1s, confirm: 10s, time_max: 75s, shares: []}`)
	r.measure("-capacity 3000 -falls-to 2000 -falls-after 18000", "bench descent.yaml")

	const path = "arms.saturation."
	r.checkNumber("sustained rate", capacityTolerance, 2000, r.reported(path+"max_per_s"))
	r.checkNumber("next rate", capacityTolerance, 2000, r.reported(path+"runs.next_per_s"))
	r.checkVerdict("validity", exitPass)
}

// checkOutage also compares with the flag, because a client that is slow to find the leader lengthens the recorded gap.
func checkOutage(outageMs, trials int, serverFlags string) func(*run) {
	return func(r *run) {
		r.writeFile("outage.yaml", fmt.Sprintf(`
placement: service
load: {rate: 1000/s, schedule: const, key_dist: sequential, read_share: 0}
faults: [{kind: leader-kill, trials: %d}]
trial: {settle: 200ms, watch: 300ms}`, trials))
		r.measure(fmt.Sprintf("-write 0 -outage %dms%s", outageMs, serverFlags), "bench outage.yaml -w 500ms -d 1s")

		const path = "arms.faults.outage_ms."
		outages := r.truth.outages()
		r.checkCount("outages", len(outages), path+"n")
		r.checkNumber("outage.p50", outageTolerance, percentile(outages, 50), r.reported(path+"p50"))
		r.checkNumber("outage.max", outageTolerance, percentile(outages, 100), r.reported(path+"max"))
		r.checkNumber("p50 by the flags", outageTolerance, float64(outageMs), r.reported(path+"p50"))
	}
}

func checkLostWrites(r *run) {
	r.measure("-lose-every 37", r.openLoop(1, 0))
	r.checkWrites()
	r.checkVerdict("safety", exitUnsafe)
}

// checkHits drops writes, so that some reads miss even after a preload.
func checkHits(r *run) {
	r.measure("-lose-every 3", "load --read-share 0.8 --keys 200 --preload -r 500/s -w 0 -d 1s")
	reads := r.truth.reads()
	r.checkCount("operations", len(r.truth)-200, "stats.ok")
	r.checkCount("hits", len(reads)-len(reads.absent()), "stats.hits")
	r.checkCount("misses", len(reads.absent()), "stats.misses")
}

func checkOnlyReads(r *run) {
	r.measure("-read 20ms", "bench capacity -L read_share=1 -c 64 -w 200ms -d 2s")
	r.checkNumber("reads of absent keys", exact, 0, float64(len(r.truth.reads().absent())))
	r.checkCount("misses", len(r.truth.reads().absent()), "arms.reads.misses")
	r.checkNumber("throughput", capacityTolerance, 64e6/r.truth.reads().latency(50), r.reported("arms.closed.per_s"))
}

func checkConnections(r *run) {
	measure := func(name, flags string) int {
		r.measure("-write 300ms", "bench capacity -c 32 -w 0 -d 2s "+flags)
		r.keepError(os.Rename(r.path("result"), r.path(name)))

		count, depth := r.truth.writes().connections()
		r.checkCount(name+" connections", count, "arms.closed.connections.max")
		r.checkCount(name+" pipeline depth", depth, "arms.closed.connections.pipeline_depth_max")
		return count
	}

	measure("default", "")
	r.checkNumber("clients with a connection", exact, 32, float64(measure("per-client", "--conns per-client")))
}

func (r *run) measureThreshold(serverFlags string, seconds, percent, limitMs int) {
	limit := fmt.Sprintf("response.p%d<%dms", percent, limitMs)
	r.measure(serverFlags, r.openLoop(seconds, 0)+" --threshold "+limit)
	r.checkGate(limit, r.truth.measured(seconds).latency(percent) < float64(1000*limitMs))
}

func checkThreshold(serverFlags string, percent, limitMs int) func(*run) {
	return func(r *run) { r.measureThreshold(serverFlags, 3, percent, limitMs) }
}

// checkOwnPauses stalls a server that is not a child of raftmark. Its CPU time must not count as a neighbor's.
func checkOwnPauses(r *run) {
	r.measureThreshold("-stall 500ms -stall-every 3s", 6, 99, 200)
	if !r.busy {
		p99 := r.reported("arms.steady.response_us.p99")
		r.checkNumber("response.p99", p99Tolerance, r.truth.measured(6).latency(99), p99)
	}
}

// checkQuietPart slows the server down for good, shortly after an unrelated job has started.
func checkQuietPart(r *run) {
	r.busy = true
	job := r.process("nice", "-n", "19", r.self, "neighbor", "constant")
	r.children.Go(func() {
		if r.awaitLoad(4 * time.Second) {
			_ = job.Run() // it is always killed
		}
	})
	r.measureThreshold("-slow 100ms -slow-after 5s", 7, 99, 60)
}

// checkCompare gates on a server that is unchanged, and on one that has become four times slower.
func checkCompare(r *run) {
	measure := func(name, serverFlags string) float64 {
		r.measure(serverFlags, r.openLoop(1, 0)+" --runs 4 -w 200ms")
		r.keepError(os.Rename(r.path("result"), r.path(name)))
		return r.truth.writes().latency(50)
	}

	base := measure("base", "-write 10ms")
	for _, latency := range []string{"10ms", "40ms"} {
		p50 := measure(latency, "-write "+latency)
		r.raftmark("compare", "base", latency, "--max-regression", "response.p50=25%")
		r.checkGate("10ms to "+latency+" within 25%", p50 <= 1.25*base)
	}
}
