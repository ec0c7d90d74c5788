package hostwatch

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestWriteBackWaitIsLimited(t *testing.T) {
	// Each case gives the length of the measurement, the duration of the file system sync, and the expected wait.
	for _, c := range []struct{ measurementDuration, syncDuration, want time.Duration }{
		{time.Minute, time.Second, time.Second}, {time.Minute, time.Hour, writebackMax}, {time.Second, time.Second, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			writeBack(t.Context(), c.measurementDuration, func() { <-time.After(c.syncDuration) })
			if got := time.Since(began); got != c.want {
				t.Errorf("%+v: writeBack waited %v", c, got)
			}
			<-time.After(c.syncDuration)
		})
	}
}
