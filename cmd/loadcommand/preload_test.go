package loadcommand

import (
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

func TestProgressShowsThePreload(t *testing.T) {
	g, err := loadgen.New(loadgen.Options{Duration: time.Second}, nil, nil)
	if err != nil {
		t.Fatal(err)
	}

	var out strings.Builder
	show, _ := loadProgressShow("plain", g, &out)
	show(loadgen.Counters{Preload: loadgen.PreloadProgress{
		Active:  true,
		Keys:    400,
		Written: 100,
		Took:    2 * time.Second,
		Left:    6 * time.Second,
	}}, "a:1")

	if want := "   2s  preload  100 of 400 keys  6s left  leader a:1\n"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}

// A preload's write must not be the minimum service time of a closed loop, and its CPU time belongs to no operation.
func TestPreloadIsNotMeasured(t *testing.T) {
	r := &loadRun{opts: loadgen.Options{Closed: true}, histograms: loadgen.NewHistograms()}
	recorder := r.recorder()
	windowed, ok := recorder.(loadgen.Windowed)
	if !ok {
		t.Fatal("the recorder ignores the measurement window")
	}

	windowed.SetWindow(loadgen.Forever, loadgen.Forever)
	recorder.Record(&loadgen.Op{Seq: loadgen.PreloadSeq, Kind: loadgen.Set, Done: time.Microsecond})
	for start := processCPU(); processCPU() == start; {
		continue // the preload uses CPU time
	}

	preloaded := processCPU()

	windowed.SetWindow(time.Second, 2*time.Second)
	recorder.Record(&loadgen.Op{Done: time.Millisecond})

	if got := time.Duration(r.fastest.ns.Load()); got != time.Millisecond {
		t.Errorf("got a minimum service time of %v, want 1ms", got)
	}
	if r.cpu.before < preloaded {
		t.Errorf("CPU time counts from %v, want from the end of the preload at %v", r.cpu.before, preloaded)
	}
}
