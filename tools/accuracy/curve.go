//go:build linux

package main

import (
	"fmt"
	"math"
)

// checkCurve compares the latency at each rate with queueing theory. The reference server admits writes at fixed
// intervals, so with Poisson arrivals their wait is that of an M/D/1 queue. The last rate exceeds the capacity.
func checkCurve(r *run) {
	const capacity, serviceUs = 2000, 10_000
	r.writeFile("curve.yaml", `
placement: testbed
nodes: 1
load: {schedule: poisson, key_dist: hashed, read_share: 0}
capacity: {clients: [64]}
warmup: 500ms
steady: 2s
open: {rates: [500/s, 1000/s, 1400/s, 2400/s], warmup: 300ms, duration: 6s}`)
	r.measure(fmt.Sprintf("-capacity %d -write %dus", capacity, serviceUs), "bench curve.yaml")

	r.checkNumber("throughput", capacityTolerance, capacity, r.reported("arms.closed.per_s"))
	for i, rate := range []float64{500, 1000, 1400} {
		point := fmt.Sprintf("arms.open.%d.", i)
		name := fmt.Sprintf("%.0f/s ", rate)
		r.checkCount(name+"carried", 1, point+"held")
		r.checkNumber(name+"p50", p50Tolerance, serviceUs+queueWaitUs(rate, capacity, .5), r.reported(point+"p50_us"))
		r.checkNumber(name+"p99", p99Tolerance, serviceUs+queueWaitUs(rate, capacity, .99), r.reported(point+"p99_us"))
	}

	r.checkNumber("2400/s achieved", capacityTolerance, capacity, r.reported("arms.open.3.achieved_per_s"))
	held := r.reported("arms.open.3.held")
	if math.IsNaN(held) { // the summary omits a count of 0
		held = 0
	}
	r.checkNumber("2400/s carried", exact, 0, held)
	r.checkWrites()
	r.checkVerdict("validity", exitPass)
}

// queueWaitUs returns a quantile of the wait in an M/D/1 queue, from Erlang's formula for its distribution.
func queueWaitUs(rate, capacity, quantile float64) float64 {
	const stepUs = 5
	for us := 0.0; ; us += stepUs {
		seconds := us / 1e6
		sum := 0.0
		for k := 0.0; k <= seconds*capacity; k++ {
			x := rate * (k/capacity - seconds)
			sum += math.Pow(x, k) * math.Exp(-x) / math.Gamma(k+1)
		}
		if (1-rate/capacity)*sum >= quantile {
			return us
		}
	}
}
