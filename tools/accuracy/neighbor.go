//go:build linux

package main

import (
	"math/rand/v2"
	"runtime"
	"sync"
	"time"
)

// neighbor uses CPUs until it is killed. Bursts last 0.2 to 3 s and take 40% of the time, as a build's might.
func neighbor(bursty bool) {
	random := rand.New(rand.NewPCG(1, 1))
	length := func() time.Duration { return time.Duration(200+random.IntN(2800)) * time.Millisecond }
	for {
		spin(length())
		if bursty {
			time.Sleep(length() * 3 / 2)
		}
	}
}

// spin keeps half of the CPUs busy, so that a host of any size counts as busy.
func spin(length time.Duration) {
	end := time.Now().Add(length)
	var spinners sync.WaitGroup
	for range max(1, runtime.GOMAXPROCS(0)/2) {
		spinners.Go(func() {
			for time.Now().Before(end) {
				continue
			}
		})
	}
	spinners.Wait()
}
