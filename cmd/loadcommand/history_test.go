package loadcommand

import (
	"bytes"
	"context"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/check/spill"
	"github.com/raftmark/raftmark/bench/check/verify"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/loadgen"
)

// unresponsiveTarget is a target that accepts operations and never completes them, even when it is closed.
type unresponsiveTarget struct{ onSubmit func() }

func (f unresponsiveTarget) Submit(*loadgen.Op, func(*loadgen.Op)) { f.onSubmit() }
func (unresponsiveTarget) Close() error                            { return nil }
func (unresponsiveTarget) WaitReady(context.Context) error         { return nil }
func (unresponsiveTarget) Leader() string                          { return "" }
func (unresponsiveTarget) Settings() any                           { return nil }

// Operations that never completed are missing from the operation history but may have been applied, so the history must
// be marked incomplete. The run may also be killed at any time, so it must replace the file's old history at the start.
func TestHistoryCountsUnfinishedOperationsAsDropped(t *testing.T) {
	need.FullSuite(t)
	path := filepath.Join(t.TempDir(), "h.csv.gz")
	if err := (&check.History{Ops: make([]check.Op, 3)}).WriteFile(path); err != nil {
		t.Fatal(err)
	}

	readHistory := func() *check.History {
		h, err := check.ReadFile(path, check.ReadLimits{})
		if err != nil {
			t.Error(err)
			return new(check.History)
		}
		return h
	}

	target := unresponsiveTarget{onSubmit: sync.OnceFunc(func() {
		if h := readHistory(); len(h.Ops) != 0 || h.Dropped == 0 {
			t.Errorf("during the run: got history %+v, want no operations and a nonzero dropped count", h)
		}
	})}

	cmd := New(Destination{
		AddressFlag:  "somewhere",
		AddressUsage: "addresses",
		Check:        func(Reach, loadgen.Options) error { return nil },
		Open:         func(Reach) (Target, error) { return target, nil },
	})

	cmd.SetArgs(strings.Fields("--somewhere a:1 -r 100/s -d 100ms -w 0s --timeout 1ms -q --history " + path))
	cmd.SetOut(t.Output())
	cmd.SetErr(t.Output())
	if err := cmd.ExecuteContext(t.Context()); exit.Of(err) != exit.RunError {
		t.Errorf("got %v, want an error with the exit code RunError", err)
	}
	if h := readHistory(); h.Dropped != 10 {
		t.Errorf("got %+v, want 10 dropped operations", h)
	}
}

// If the operation history will not fit on the disk, the command warns. It does not warn for a device such as
// /dev/null.
func TestHistoryWarnsAboutDiskSpace(t *testing.T) {
	f := &loadFlags{opts: loadgen.Options{
		Schedule: loadgen.ScheduleRamp,
		Rate:     1,
		RampTo:   1e9,
		Duration: 1e5 * time.Hour,
	}.WithDefaults()}
	for path, want := range map[string]bool{filepath.Join(t.TempDir(), "h.csv.gz"): true, "/dev/null": false} {
		h, err := openHistory(t.Context(), path, false, f.opts)
		if err != nil {
			t.Fatal(err)
		}
		var notes bytes.Buffer
		warnIfDiskFull(&notes, f.opts, h.diskNeeds(f.opts))
		h.end()
		if got := strings.Contains(notes.String(), "it will be incomplete"); got != want {
			t.Errorf("%s: got notes %q, want a disk space warning only for a regular file", path, notes.String())
		}
	}
}

// constantTarget answers every read with one value.
type constantTarget struct {
	unresponsiveTarget
	value string
}

func (c constantTarget) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	op.Value = []byte(c.value)
	done(op)
}

// The key has nine acknowledged writes, and a tenth with an unknown outcome.
func TestVerifyChecksKeyThatFitsInNoPart(t *testing.T) {
	o := loadgen.Options{Rate: 1, Duration: time.Second}.WithDefaults()
	run := verify.New(o, nil).Trace.Run()
	const counter = 900_000_000_000 // see loadgen.IsCounter
	for _, c := range []struct {
		kind          loadgen.OpKind
		key           uint64
		final         string
		lost, phantom int64
	}{
		{loadgen.Set, 0, loadgen.FormatValueID(run, 9), 0, 0},
		{loadgen.Set, 0, loadgen.FormatValueID(run, 6), 2, 0},
		{loadgen.Set, 0, "foreign", 0, 1},
		{loadgen.Incr, counter, "10", 0, 0},
		{loadgen.Incr, counter, "7", 2, 0},
		{loadgen.Incr, counter, "11", 0, 1},
	} {
		h := &history{load: verify.New(o, nil)}
		h.load.KeyOpsMax = 5
		for seq := range uint64(10) {
			at := time.Duration(2 * seq)
			op := loadgen.Op{Seq: seq, Kind: c.kind, Key: []byte(o.Workload.Key(c.key)), Sent: at, Done: at + 1}
			if seq == 9 {
				op.Outcome = loadgen.Unknown
			}
			h.load.Trace.Record(&op)
		}
		var got check.LostReport
		err := h.readBack(t.Context(), &loadRun{target: constantTarget{value: c.final}}, &got)
		if err != nil || got.Acked != 9 || got.Keys != 1 || got.Unread+int(got.Dropped) != 0 ||
			got.Lost != c.lost || got.Phantom != c.phantom {
			t.Errorf("got %+v and error %v, want %+v", got, err, c)
		}
	}
}

func TestVerifyReportsUnwritableTemporaryDirectory(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	t.Setenv("TMPDIR", missing)
	o := loadgen.Options{Rate: 1, Duration: time.Second}.WithDefaults()
	if _, err := openHistory(t.Context(), "", true, o); err == nil || !strings.Contains(err.Error(), "set TMPDIR") {
		t.Errorf("at the start: got %v, want an error that names TMPDIR", err)
	}
	generator, err := loadgen.New(o, unresponsiveTarget{}, loadgen.NewHistograms())
	if err != nil {
		t.Fatal(err)
	}
	h := &history{store: spill.New(missing, 0, nil)}
	r := &loadRun{generator: generator}
	h.store.Put([]byte{1})
	h.complete(t.Context(), r)
	h.end()
	if len(r.report.Warnings) != 1 || len(r.report.Failures) != 0 {
		t.Errorf("later: got warnings %q and failures %q, want one warning", r.report.Warnings, r.report.Failures)
	}
}

// --all-ops shows the position of a server in --targets, which the checks would report as the ID of a node.
func TestHistoryOmitsTheNodeThatOtherRecordersGet(t *testing.T) {
	h, err := openHistory(t.Context(), "", true, loadgen.Options{}.WithDefaults())
	if err != nil {
		t.Fatal(err)
	}
	defer h.end()

	other := newTestAllOps(t)
	loadgen.Tee(h.start(), other).Record(&loadgen.Op{Node: 2})
	for trace, want := range map[*loadgen.Trace]uint64{h.load.Trace: 0, other.Trace: 2} {
		if got := trace.Entries(); len(got) != 1 || got[0].Node != want {
			t.Errorf("got %+v, want one operation with the node %d", got, want)
		}
	}
}

// A stream drops operations if the reader of a pipe is too slow, as it does once it is closed.
func TestDroppedOperationsFailTheLoad(t *testing.T) {
	o := loadgen.Options{}.WithDefaults()
	h, err := openHistory(t.Context(), filepath.Join(t.TempDir(), "h.csv.gz"), false, o)
	if err != nil {
		t.Fatal(err)
	}
	recorder := h.start()
	r := &loadRun{opts: o}
	if r.generator, err = loadgen.New(o, answeringTarget{}, recorder); err != nil {
		t.Fatal(err)
	}

	_, _ = h.stream.Close() // nothing was recorded
	recorder.Record(&loadgen.Op{})
	h.complete(t.Context(), r)
	if len(r.report.Failures) != 1 {
		t.Errorf("got the failures %q, want one", r.report.Failures)
	}
}
