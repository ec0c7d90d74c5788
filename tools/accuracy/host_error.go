//go:build linux

package main

import (
	"fmt"
	"sync"
	"time"
)

// hostWarmupRequests is the number of the minimal client's requests that fall into raftmark's warm-up.
const hostWarmupRequests = int(warmup / clientGap)

// hostErrors are the minimal client's errors of the p50, in microseconds.
type hostErrors struct{ read, write float64 }

// measureWithHostErrors measures an open loop of the given seconds. In the same seconds, it runs the minimal client
// against a second reference server. The host error can double from one second to the next, so a measurement at
// another time would not apply. A busy host has no limit on latency errors, so they are not measured there.
func (r *run) measureWithHostErrors(serverFlags string, seconds int, readShare float64) (host hostErrors) {
	if r.busy {
		r.measure(serverFlags, r.openLoop(seconds, readShare))
		return host
	}

	exited := make(chan struct{})
	minimal := run{
		dir:    r.path("minimal-client"),
		driver: builtin,
		check: func(m *run) {
			address, _ := m.startServer(serverFlags)
			if m.err != nil || !awaitLoad(r.path("record"), exited) {
				return
			}

			latencies, err := runMinimalClient(address, hostWarmupRequests+int(time.Duration(seconds)*time.Second/clientGap))
			m.keepError(err)
			truth, err := readRecord(m.path("record"))
			m.keepError(err)
			if m.err == nil {
				host = hostErrorsOf(latencies, truth)
			}
		},
	}

	var client sync.WaitGroup
	client.Go(func() { minimal.execute(r.ctx) })
	r.measure(serverFlags, r.openLoop(seconds, readShare))
	close(exited)
	client.Wait()

	if minimal.err != nil {
		r.keepError(fmt.Errorf("run the minimal client: %w", minimal.err))
	}
	return host
}

// awaitLoad waits until a server's record has an operation. It returns false if raftmark exits first.
func awaitLoad(recordPath string, exited <-chan struct{}) bool {
	poll := time.NewTicker(10 * time.Millisecond)
	defer poll.Stop()

	for {
		if _, err := readRecord(recordPath); err == nil {
			return true
		}

		select {
		case <-poll.C:
		case <-exited:
			return false
		}
	}
}

// hostErrorsOf compares the latencies that the minimal client observed with the server's record.
func hostErrorsOf(latencies []time.Duration, truth record) hostErrors {
	var reads, writes []float64
	for i := hostWarmupRequests; i < len(latencies); i++ {
		if isClientWrite(i) {
			writes = append(writes, latencies[i].Seconds()*1e6)
		} else {
			reads = append(reads, latencies[i].Seconds()*1e6)
		}
	}

	truth = truth[hostWarmupRequests:]
	return hostErrors{
		read:  errorNearMedian(reads, truth.reads()),
		write: errorNearMedian(writes, truth.writes()),
	}
}

// errorNearMedian returns the mean error of p40 to p60. The server's latencies are uniform there, so this estimates the
// error of the p50, and depends less on the gaps between a few samples.
func errorNearMedian(observed []float64, truth record) float64 {
	const from, to = 40, 60

	sum := 0.0
	for percent := from; percent <= to; percent++ {
		sum += percentile(observed, percent) - truth.latency(percent)
	}
	return sum / (to - from + 1)
}
