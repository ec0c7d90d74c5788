package scenario

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/quantity"
)

// FloorUs estimates the minimum latency of a write from the calibrated round-trip and fsync times.
func TestMinimumLatencyUsesArmTransport(t *testing.T) {
	withMedian := func(p50 float64) result.Quantiles { return result.Quantiles{N: 1000, P50: &p50} }
	c := result.Calibration{
		FsyncUs: withMedian(1000),
		RTTUs:   withMedian(10),
		Transports: []result.TransportRTT{
			{Name: "tcp", PayloadBytes: 128, RTTUs: withMedian(50)}, {Name: "quic", PayloadBytes: 128, RTTUs: withMedian(100)},
			{Name: "tcp", PayloadBytes: 128, Link: "delay 5ms", RTTUs: withMedian(10_050)}, {Name: "tls", PayloadBytes: 128},
		},
	}

	baseScenario := Scenario{System: SystemRaftmark, Nodes: 3, Transport: "tcp", Load: Load{Payload: 128}}
	for _, test := range []struct {
		name   string
		change func(*Scenario)
		want   float64 // 0 means no estimate
	}{
		{"tcp", func(*Scenario) {}, 10 + 50 + 1000},
		{"quic", func(s *Scenario) { s.Transport = "quic" }, 10 + 100 + 1000},
		{"one node", func(s *Scenario) {
			s.Nodes = 1
			s.Transport = "mem"
		}, 10 + 1000},
		{"link delay", func(s *Scenario) { s.Link.Delay = Duration(5 * time.Millisecond) }, 10 + 10_050 + 1000},
		{"sync delay", func(s *Scenario) { s.SyncDelay = quantity.Fixed(2 * time.Millisecond) }, 10 + 50 + 3000},
		{"in-memory log", func(s *Scenario) { s.Log = "mem" }, 10 + 50},
		{"closed loop", func(s *Scenario) { s.Closed = &Closed{Payload: 128} }, 50 + 1000},
		{"uncalibrated payload size", func(s *Scenario) { s.Load.Payload = 4096 }, 0},
		{"calibration without a median", func(s *Scenario) { s.Transport = "tls" }, 0},
		{"uncalibrated congestion control", func(s *Scenario) { s.Congestion = "reno" }, 0},
		{"uncalibrated transport", func(s *Scenario) { s.Transport = "mem" }, 0},
		{"system other than raftmark", func(s *Scenario) {
			s.System = SystemFloor
			s.Closed = &Closed{Payload: 128}
		}, 0},
		{"transport benchmark", func(s *Scenario) { s.Exchange = &Exchange{} }, 0},
	} {
		s := baseScenario
		test.change(&s)
		got := FloorUs(s, &c)
		if (got == nil) != (test.want == 0) || (got != nil && *got != test.want) {
			t.Errorf("%s: got an estimated minimum latency of %v µs, want %v", test.name, valueOrNil(got), test.want)
		}
	}

	for _, incompleteCalibration := range []result.Calibration{
		{RTTUs: c.RTTUs, Transports: c.Transports}, {FsyncUs: c.FsyncUs, Transports: c.Transports},
		{FsyncUs: c.FsyncUs, RTTUs: c.RTTUs},
	} {
		if got := FloorUs(baseScenario, &incompleteCalibration); got != nil {
			t.Errorf("incomplete calibration %+v: got a minimum latency of %v, want no estimate", incompleteCalibration, *got)
		}
	}
}

// valueOrNil dereferences v for printing.
func valueOrNil(v *float64) any {
	if v == nil {
		return nil
	}
	return *v
}

// Each combination of transport, payload and link delay is calibrated once.
func TestCalibrationCoversTheArms(t *testing.T) {
	var arms []Arm
	for _, change := range []func(*Scenario){
		func(*Scenario) {}, func(s *Scenario) { s.Machine = "null" }, func(s *Scenario) { s.Transport = "quic" },
		func(s *Scenario) { s.Load.Payload = 4096 }, func(s *Scenario) { s.Link.Loss = 0.01 },
		func(s *Scenario) { s.Nodes = 1 }, func(s *Scenario) { s.Transport = "mem" },
		func(s *Scenario) { s.Link.Loss, s.Link.Delay = 0.2, Duration(time.Millisecond) },
	} {
		s := Scenario{System: SystemRaftmark, Nodes: 3, Transport: "tcp", Load: Load{Payload: 128}}
		change(&s)
		arms = append(arms, Arm{Scenario: s})
	}
	got := Transports(arms)
	if len(got) != 4 || got[0].Name != "tcp" || got[1].Name != "quic" || got[2].PayloadBytes != 4096 ||
		got[3].Link != "delay 1ms" || len(got[3].Links) != 1 {
		t.Errorf("got %+v, want four calibrations: tcp, quic, tcp with 4096 B, and tcp with a 1 ms delay but no loss", got)
	}
}
