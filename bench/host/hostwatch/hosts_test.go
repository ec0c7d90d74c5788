package hostwatch

import (
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// meterOfHosts has ten seconds of the load's host and of vm1 and vm2. edit changes the samples of vm2.
func meterOfHosts(edit func(*Sample)) *Meter {
	m := &Meter{}
	for node, name := range []string{"laptop", "vm1", "vm2"} {
		for i := range time.Duration(10) {
			s := Sample{Span: Span{i * time.Second, (i + 1) * time.Second}, Host: Host{node, name}, CPUs: 2}
			if name == "vm2" {
				edit(&s)
			}
			m.Add(s)
		}
	}
	return m
}

func TestDisturbanceOfOneHostCountsAndNamesIt(t *testing.T) {
	stall := func(s *Sample) []Span { return []Span{{s.From, s.From + 300*time.Millisecond}} }
	for code, edit := range map[result.FindingCode]func(*Sample){
		finding.HostBusy:    func(s *Sample) { s.Others = 0.3 },
		finding.CPUSteal:    func(s *Sample) { s.Steal = 0.3 },
		finding.HostPaused:  func(s *Sample) { s.Pauses = stall(s) },
		finding.DiskStalled: func(s *Sample) { s.DiskStalls = stall(s) },
	} {
		w := meterOfHosts(edit).Between(0, loadgen.Forever)
		got := w.Disturbances()
		if len(got) != 1 || got[0].Code != code || got[0].Values[finding.Host] != "vm2" || len(w.Stalls()) == 0 {
			t.Errorf("got %v and the stalls %v, want only %s on vm2", got, w.Stalls(), code)
		}
	}

	got := meterOfHosts(func(s *Sample) { s.Blind = true }).Unobserved()
	if !slices.ContainsFunc(got, func(f result.Finding) bool { return f.Values[finding.Host] == "vm2" }) {
		t.Errorf("got %v, want vm2 to be unobserved", got)
	}
}

func TestUsageIsTheMeanOfOneHost(t *testing.T) {
	m := meterOfHosts(func(s *Sample) { s.Own, s.Others, s.Sent, s.Received = 0.5, 0.125, 1000, 250 })
	want := result.HostUsage{CPUPercent: 50, OthersPercent: 12.5, SentBitsPerS: 8000, ReceivedBitsPerS: 2000}
	if got := m.Between(0, 2*time.Second).On(2).Usage(); got == nil || *got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestSlowestHostLimitsTheWatchedTime(t *testing.T) {
	m := meterOfHosts(func(*Sample) {})
	m.Add(Sample{Span: Span{10 * time.Second, 11 * time.Second}, Host: Host{1, "vm1"}})
	if until, ok := m.WatchedUntil(); !ok || until != 10*time.Second {
		t.Errorf("got %v, want 10s", until)
	}
}
