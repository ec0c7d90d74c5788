package audit

import (
	"bytes"
	"context"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/check/spill"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/loadgen"
)

// forgetful answers the final reads of a load whose operation n wrote key n. It has lost one key.
type forgetful struct {
	readyTarget
	run, lost uint64
}

func (f forgetful) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	if key, _ := loadgen.KeyNumber(op.Key); key != f.lost {
		op.Value = []byte(loadgen.FormatValueID(f.run, key))
	}
	done(op)
}

// The run has a write every 30 ms for an hour. Its operations are in a file, and are checked in parts.
func TestWriteLostInFirstMinuteOfLongRunHasWitness(t *testing.T) {
	need.FullSuite(t)
	const writes, lost, every = 120_000, 1000, 30 * time.Millisecond
	s := scenario.Default()
	s.Load.KeyDist = string(loadgen.KeysSequential)
	f := newFixture(s, 1, nil)
	f.store = spill.New(t.TempDir(), 0, nil)
	defer f.store.Close()

	o := f.loadOptions()
	trace := f.AddLoad("", "", o)
	f.Began = f.options.Clock.Now() - writes*every
	for seq := range uint64(writes) {
		at := f.Began + time.Duration(seq)*every
		trace.Record(&loadgen.Op{
			Seq:      seq,
			Kind:     loadgen.Set,
			Key:      []byte(o.Workload.Key(seq)),
			Intended: at,
			Sent:     at,
			Done:     at + 1,
			Node:     2,
		})
	}

	f.Target = forgetful{run: trace.Run(), lost: lost}
	if err := f.checkLoads(context.Background()); err != nil {
		t.Fatal(err)
	}

	got := f.outcome.Safety
	w := f.outcome.Safety.Witness
	if got.Acked != writes || got.Checkable != writes || got.Lost != 1 || got.CheckedOps != 2*writes ||
		!slices.ContainsFunc(f.findings, func(x result.Finding) bool { return x.Code == finding.WritesLost }) {
		t.Errorf("got %+v and findings %q, want all %d writes verified, and one lost", got, f.findings, writes)
	}
	if w == nil || w.Kind != result.WitnessLost || w.Key != o.Workload.Key(lost) || w.Ops[0].Node != 2 ||
		w.Ops[0].SentUs/1e6 < 29 || w.Ops[0].SentUs/1e6 > 30 {
		t.Errorf("got witness %+v, want the write that node 2 acknowledged at 30 s", w)
	}

	var file bytes.Buffer
	if err := f.loads[0].Write(&file); err != nil {
		t.Fatal(err)
	}
	if h, err := check.Read(&file, check.ReadLimits{}); err != nil || len(h.Ops) != 2*writes || !h.Ops[writes].Final {
		t.Errorf("got error %v or a wrong history, want %d writes and then their final reads", err, writes)
	}
}

func TestStoreWriteErrorAbortsOnlyTheLoad(t *testing.T) {
	for _, done := range []bool{false, true} {
		f := New(Options{Progress: experiment.StartProgress(nil, time.Second, 1)})
		var aborted error
		closeStore := f.OpenStore(filepath.Join(t.TempDir(), "missing"), 0, func(err error) { aborted = err })
		if done {
			f.EndLoads()
		}
		f.store.Put([]byte{1})
		if err := closeStore(); (err == nil) != done || (aborted == nil) != done {
			t.Errorf("load done = %v: got error %v and abort %v, want them only during the load", done, err, aborted)
		}
		f.options.Progress.Stop()
	}
}

func TestInterruptedCheckStopsAtSharedDeadline(t *testing.T) {
	f := newFixture(scenario.Default(), 1, nil)
	o := f.loadOptions()
	f.AddLoad("", "", o).Record(&loadgen.Op{Kind: loadgen.Set, Key: []byte(o.Workload.Key(0)), Done: 1})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for grace, want := range map[time.Duration]int64{0: 0, time.Hour: 1} {
		if got := f.linearizableParts(ctx, f.loads[0], grace); got.Checked != want {
			t.Errorf("grace %v: got %+v, want %d checked operations", grace, got, want)
		}
	}
}

// constant answers every read with one value.
type constant struct {
	readyTarget
	value []byte
}

func (c constant) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	op.Value = c.value
	done(op)
}

func TestKeyTooLargeForLinearizabilityIsCheckedForLostWrites(t *testing.T) {
	const writes = 70_000 // more than the check keeps as evidence
	for _, lost := range []int64{0, 3, writes - 1, writes} {
		f := newFixture(scenario.Default(), 1, nil)
		f.store = spill.New(t.TempDir(), spill.MemoryBytes, nil)
		defer f.store.Close()
		o := f.loadOptions()
		trace := f.AddLoad("", "", o)
		f.loads[0].KeyOpsMax = 100
		key := []byte(o.Workload.Key(0))
		for seq := range uint64(writes) {
			at := 2 * (time.Duration(seq) - writes)
			trace.Record(&loadgen.Op{Seq: seq, Kind: loadgen.Set, Key: key, Intended: at, Sent: at, Done: at + 1})
		}

		f.Target = constant{}
		if lost < writes {
			f.Target = constant{value: []byte(loadgen.FormatValueID(trace.Run(), uint64(writes-1-lost)))}
		}
		if err := f.checkLoads(t.Context()); err != nil {
			t.Fatal(err)
		}

		got := f.outcome.Safety
		summary := result.Summary{Findings: f.findings}
		if got.Acked != writes || got.Lost != lost || (got.Witness != nil) != (lost > 0) || !summary.Unverified() {
			t.Errorf("got %+v and findings %q, want %d of %d writes lost, and a skipped key", got, f.findings, lost, writes)
		}
	}
}

func TestKeySampleFindsALostWriteAndCountsTheRest(t *testing.T) {
	const writes, oneIn, lost = 64, 4, 8
	s := scenario.Default()
	s.Load.KeyDist = string(loadgen.KeysSequential)
	f := newFixture(s, 1, nil)
	o := f.loadOptions()
	checked := f.AddLoad("", "", o)
	sample := f.SampleKeys(oneIn, checked)

	f.Began = f.options.Clock.Now() - time.Second
	record := func(seq uint64, kind loadgen.OpKind) {
		at := f.Began + time.Duration(seq)*time.Millisecond
		key := []byte(o.Workload.Key(seq))
		sample.Record(&loadgen.Op{Seq: seq, Kind: kind, Key: key, Intended: at, Sent: at, Done: at + 1})
	}

	for seq := range uint64(writes) {
		record(seq, loadgen.Set)
	}
	record(writes+1, loadgen.CAS) // it did not swap, so it wrote nothing

	f.Target = forgetful{run: checked.Run(), lost: lost}
	if err := f.checkLoads(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := f.outcome.Safety; got.Acked != writes || got.Checkable != writes/oneIn || got.Lost != 1 {
		t.Errorf("got %+v, want %d writes, a quarter of them checked, and one lost", got, writes)
	}
}
