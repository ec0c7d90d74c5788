package bench

import (
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// checkMinimumLatency checks that the estimated minimum latency of the result in dir is the sum of three calibrated
// medians: the client round trip, the peer round trip and an fsync.
func checkMinimumLatency(t *testing.T, dir string) {
	t.Helper()
	r, err := result.Open(filepath.Clean(dir))
	if err != nil {
		t.Fatal(err)
	}

	arm := r.Summary.Arms[0]
	c := r.Summary.Calibration
	if len(c.Transports) != 1 || c.Transports[0].Name != "tcp" || c.Transports[0].HeartbeatRTTUs.N == 0 {
		t.Fatalf("got transport calibrations %+v, want round-trip samples for tcp only", c.Transports)
	}
	if c.RTTUs.P50 == nil || c.Transports[0].RTTUs.P50 == nil || c.FsyncUs.P50 == nil { // too few samples on a busy host
		if arm.FloorUs != nil {
			t.Errorf("got a minimum latency of %v despite too few round trips and syncs: %+v", *arm.FloorUs, c)
		}
		return
	}

	want := *c.RTTUs.P50 + *c.Transports[0].RTTUs.P50 + *c.FsyncUs.P50
	if arm.FloorUs == nil {
		t.Errorf("got no minimum latency, want %v", want)
	} else if *arm.FloorUs != want {
		t.Errorf("got a minimum latency of %v, want %v", *arm.FloorUs, want)
	}
}
