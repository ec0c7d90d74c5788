package hostwatch

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestWriteBackWaitIsLimited(t *testing.T) {
	// Before a measurement, writeBack waits for a file system sync. The wait is capped, and skipped for short
	// measurements.
	for _, c := range []struct{ measurementDuration, syncDuration, want time.Duration }{
		{time.Minute, time.Second, time.Second}, {time.Minute, time.Hour, writebackMax}, {time.Second, time.Second, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			writeBack(t.Context(), c.measurementDuration, func() { <-time.After(c.syncDuration) })
			if got := time.Since(began); got != c.want {
				t.Errorf("%+v: got a wait of %v, want the wait that the case gives", c, got)
			}
			<-time.After(c.syncDuration)
		})
	}
}
