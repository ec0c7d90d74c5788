package calibrate

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

func TestEarlierCalibrationLacksOnlyNewTransports(t *testing.T) {
	known := result.TransportRTT{Name: "quic", PayloadBytes: 128, RTTUs: result.Quantiles{N: -1}}
	c, err := Run(t.Context(), Options{
		Dir:        t.TempDir(),
		Each:       100 * time.Millisecond,
		Transports: []Transport{{Name: "quic", PayloadBytes: 128}, {Name: "tcp", PayloadBytes: 128}},
		Earlier:    &result.Calibration{GeneratorMaxPerS: 7, Transports: []result.TransportRTT{{Name: "tls"}, known}},
	})
	if err != nil {
		t.Fatal(err)
	}
	if c.GeneratorMaxPerS != 7 || len(c.Transports) != 2 || c.Transports[0] != known || c.Transports[1].Name != "tcp" {
		t.Errorf("got %+v, want the earlier values and a new round trip of tcp", c)
	}
}
