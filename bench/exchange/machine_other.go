//go:build !linux

package exchange

import "time"

// readMachine marks all counters as unavailable on this platform.
func readMachine(...int) counters {
	return counters{at: time.Now(), busy: -1, softirq: -1, total: -1, loBytes: -1, loPackets: -1}
}
