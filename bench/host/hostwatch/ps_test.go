package hostwatch

import (
	"encoding/json"
	"io"
	"os/exec"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// Process 50 is the benchmark. The parent of process 70 is unknown, and PID 80 is reused.
const (
	psBefore = `
    0     0 900:00.00 kernel_task
    1     0  12:00.00 launchd
   40     1 119:59.50 Web Content
   50     1   0:01.00 raftmark
   51    50   0:01.00 raftmark
   60     1   5:00.00 exits
   80     1   9:00.00 old
`
	psAfter = `
    0     0 900:03.00 kernel_task
    1     0  12:00.00 launchd
   40     1 120:01.00 Web Content
   41    40   0:00.50 starts
   50     1   0:01.25 raftmark
   51    50   0:03.00 raftmark
   52    51   0:00.75 grandchild
   70    69   0:01.00 unknown
   80     1   0:00.00 new
`
)

func TestPSCountsOnlyProcessesThatAreKnownToBeForeign(t *testing.T) {
	span := Span{0, time.Second}
	got := psWatcher{root: 50, cpus: 8}.sample(span, parsePS(psBefore), parsePS(psAfter))
	want := Sample{Span: span, CPUs: 8, Own: 0.5, Others: 0.25, Top: "Web Content"}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestFailureOfPSIsNotABusyHost(t *testing.T) {
	outputs := []string{psBefore, "", psAfter}
	w := psWatcher{root: 50, cpus: 8}
	w.list = func() ([]byte, error) {
		text := outputs[0]
		outputs = append(outputs[1:], psAfter)
		return []byte(text), nil
	}

	in, out := io.Pipe()
	defer func() { _ = in.Close() }()
	go func() { _ = out.CloseWithError(w.watch(out)) }()

	lines := json.NewDecoder(in)
	for _, blind := range []bool{true, true, false} {
		var s Sample
		if err := lines.Decode(&s); err != nil || s.Blind != blind || s.Others != 0 {
			t.Fatalf("got %+v and error %v, want no other processes, and a blind sample: %t", s, err, blind)
		}
	}
}

func TestWholeSecondsOfCPUTimeAreRefused(t *testing.T) {
	w := psWatcher{root: 50, list: func() ([]byte, error) { return []byte("50 1 00:00:07 raftmark\n"), nil }}
	if all, err := w.processes(); err == nil {
		t.Errorf("got %v, want an error", all)
	}
}

func TestMeterReportsWhatItCouldNotObserve(t *testing.T) {
	exited := &Meter{}
	exited.Follow(Host{}, outputOf(exec.Command("false")))
	exited.Stop()

	for name, c := range map[string]struct {
		meter *Meter
		want  bool
	}{
		"no monitoring process": {exited, true},
		"one blind sample":      {meterWithSamples(func(i int, s *Sample) { s.Blind = i == 0 }), false},
		"many blind samples":    {meterWithSamples(func(i int, s *Sample) { s.Blind = i%2 == 0 }), true},
	} {
		got := c.meter.Unobserved()
		has := func(code result.FindingCode) bool {
			return slices.ContainsFunc(got, func(f result.Finding) bool { return f.Code == code })
		}
		if has(finding.HostUnobserved) != c.want || has(finding.HostPartlyObserved) == seesKernel {
			t.Errorf("%s: got %v, want the warning: %t, and the note: %t", name, got, c.want, !seesKernel)
		}
	}
}

func FuzzParsePS(f *testing.F) {
	f.Add(psAfter)
	f.Add("2 3 0:00.01\n3 2 0:00.01 cycle\n4 0 -1:00.00 negative")
	f.Fuzz(func(t *testing.T, text string) {
		s := psWatcher{root: 50, cpus: 2}.sample(Span{0, time.Second}, parsePS(psBefore), parsePS(text))
		if s.Own < 0 || s.Others < 0 || s.Others > 1-s.Own {
			t.Errorf("got %+v, want shares from 0 to 1", s)
		}
	})
}
