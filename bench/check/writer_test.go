package check

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/loadgen"
)

// dayRate is the operation rate of the simulated day. At 1000/s, the test takes a few minutes and 2 GB of disk.
var dayRate = flag.Float64("day-rate", 0.5, "operations per second in the simulated day")

// writeSimulatedDay records one simulated day of reads and writes on keys that behave like registers. It passes the
// operations to w one simulated hour at a time, because they are generated faster than a disk can store them.
func writeSimulatedDay(t *testing.T, w *Writer, o loadgen.Options) (ops int) {
	t.Helper()
	hourStart := time.Hour
	trace := loadgen.NewTrace(o.Seed, 0)
	schedule := loadgen.NewSchedule(o, time.Hour)
	runID := loadgen.RunID(o.Seed)
	lastValues := make([]string, o.Workload.Keys)

	for ; ; ops++ {
		dueTime := schedule.Next()
		if dueTime >= hourStart+time.Hour {
			if err := w.Write(trace.Entries(), false); err != nil || trace.Dropped() > 0 {
				t.Fatalf("writing one hour of history: got %d dropped operations and error %v, want neither", trace.Dropped(), err)
			}
			hourStart, trace = hourStart+time.Hour, loadgen.NewTrace(o.Seed, 0)
		}
		if dueTime >= 25*time.Hour {
			return ops
		}

		key := ops * 7919 % len(lastValues)
		op := loadgen.Op{
			Seq:        uint64(ops),
			Key:        []byte(o.Workload.Key(uint64(key))),
			Intended:   dueTime,
			Dispatched: dueTime,
			Sent:       dueTime,
			Done:       dueTime + 50*time.Microsecond,
			Attempts:   1,
		}
		if ops%4 == 0 {
			lastValues[key] = loadgen.FormatValueID(runID, op.Seq)
			op.Kind = loadgen.Set
		}
		if lastValues[key] != "" {
			op.Value = []byte(lastValues[key])
		}
		trace.Record(&op)
	}
}

// The writer drops no operation from a day-long history. The checker covers the whole history, although it holds only
// one part in memory at a time.
func TestDayLongHistoryIsCheckedCompletely(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	o := loadgen.Options{Rate: *dayRate, Workload: loadgen.Workload{Keys: 1009}}.WithDefaults()
	path := filepath.Join(t.TempDir(), "day.csv.gz")
	w, err := Create(t.Context(), path, o.Seed, o.Workload)
	if err != nil {
		t.Fatal(err)
	}

	startTime := time.Now()
	ops := writeSimulatedDay(t, w, o)
	if err := w.Close(0); err != nil {
		t.Fatal(err)
	}

	info, _ := os.Stat(path)
	t.Logf("%d operations in %v, %d bytes", ops, time.Since(startTime), info.Size())
	if want := int(24 * 3600 * *dayRate); ops != want {
		t.Errorf("wrote %d operations, want %d", ops, want)
	}

	var combinedResult Result
	parts := 0
	opsRead := 0
	limits := ReadLimits{OpsMax: min(ops/4, 4<<20)}
	err = EachPart(path, limits, func(h *History) error {
		parts++
		opsRead += len(h.Ops)
		combinedResult.Add(Linearizable(h, time.Hour))
		return nil
	})
	if err != nil || parts < 4 || opsRead != ops || combinedResult.Verdict != VerdictOK ||
		combinedResult.Checked != int64(ops) {
		t.Errorf("got %d operations in %d parts, result %+v and error %v; want all, 4 or more parts and verdict ok",
			opsRead, parts, combinedResult, err)
	}
	t.Logf("checked after %v", time.Since(startTime))
}

// Checking a history in parts gives the same result as checking it whole.
func TestCheckingInPartsMatchesCheckingWholeHistory(t *testing.T) {
	h := &History{}
	for i := range uint64(400) {
		key := string(rune('a' + i%20))
		at := time.Duration(i) * time.Millisecond
		h.Ops = append(h.Ops, Op{
			Seq:   i,
			Kind:  loadgen.Set,
			Key:   key,
			Value: loadgen.FormatValueID(1, i),
			Sent:  at,
			Done:  at + time.Microsecond,
		})
		if i >= 380 { // the last write of half of the keys is lost
			read := Op{Seq: 1000 + i, Final: true, Key: key, Sent: time.Second, Done: 2 * time.Second}
			read.Value = loadgen.FormatValueID(1, i-20*(i%2))
			h.Ops = append(h.Ops, read)
		}
	}

	path := filepath.Join(t.TempDir(), "h.csv.gz")
	if err := h.WriteFile(path); err != nil {
		t.Fatal(err)
	}

	var lostReport LostReport
	combinedResult := Result{Verdict: VerdictOK}
	parts := 0
	err := EachPart(path, ReadLimits{OpsMax: 150}, func(part *History) error {
		parts++
		lostReport.Add(LostWrites(part))
		combinedResult.Add(Linearizable(part, time.Minute))
		return nil
	})

	want := LostWrites(h)
	lostReport.Examples, want.Examples, lostReport.Witness, want.Witness = nil, nil, nil,
		nil // these fields depend on key order
	if err != nil || parts < 3 || !reflect.DeepEqual(lostReport, want) || lostReport.Lost != 10 {
		t.Errorf("checking in %d parts: got lost-write report %+v and error %v, want %+v", parts, lostReport, err, want)
	}

	wholeResult := Linearizable(h, time.Minute)
	if combinedResult.Violation == "" || combinedResult.Ops != wholeResult.Ops ||
		combinedResult.Verdict != wholeResult.Verdict {
		t.Errorf("checking in parts: got linearizability result %+v, want %+v", combinedResult, wholeResult)
	}

	// If a single key has more than OpsMax operations, its part is marked as incomplete. The key is not split across
	// parts.
	err = EachPart(path, ReadLimits{OpsMax: 15}, func(part *History) error {
		if len(part.Ops) > 0 && part.Dropped == 0 {
			t.Errorf("got a part with %d operations and none dropped, want it marked as incomplete", len(part.Ops))
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// A killed process or a full disk leaves a history that is readable and marked as incomplete.
func TestTruncatedHistoryIsReadable(t *testing.T) {
	path := filepath.Join(t.TempDir(), "h.csv.gz")
	o := loadgen.Options{}.WithDefaults()
	w, err := Create(t.Context(), path, o.Seed, o.Workload)
	if err != nil {
		t.Fatal(err)
	}

	entries := make([]loadgen.Entry, 20_000)
	for i := range entries {
		at := time.Duration(i) * time.Second
		entries[i] = loadgen.Entry{
			Seq:   uint64(i),
			Kind:  loadgen.Set,
			Key:   uint64(i),
			Value: int64(i),
			Sent:  at,
			Done:  at + 1,
		}
	}

	if err := errors.Join(w.Write(entries, false), w.Flush()); err != nil {
		t.Fatal(err)
	}
	unclosedHistory, err := ReadFile(path, ReadLimits{})
	if err != nil || len(unclosedHistory.Ops) != len(entries) || unclosedHistory.Dropped == 0 {
		t.Fatalf("before Close: got error %v, want all operations readable and the history marked as incomplete", err)
	}

	info, _ := os.Stat(path)
	if err := os.Truncate(path, info.Size()/2); err != nil {
		t.Fatal(err)
	}

	truncatedHistory, err := ReadFile(path, ReadLimits{})
	if err != nil || len(truncatedHistory.Ops) < len(entries)/4 || truncatedHistory.Dropped == 0 ||
		!reflect.DeepEqual(truncatedHistory.Ops, unclosedHistory.Ops[:len(truncatedHistory.Ops)]) ||
		Linearizable(truncatedHistory, time.Minute).Verdict != VerdictUnknown {
		t.Errorf("after truncation: got error %v, want an incomplete prefix of the history with verdict unknown", err)
	}
}

// An abandoned writer leaves an existing file unchanged, and leaves no new file behind.
func TestAbandonedWriterLeavesFilesUnchanged(t *testing.T) {
	o := loadgen.Options{}.WithDefaults()
	dir := t.TempDir()
	existingFile := filepath.Join(dir, "old")
	if err := os.WriteFile(existingFile, []byte("content"), 0o644); err != nil {
		t.Fatal(err)
	}

	for _, path := range []string{existingFile, filepath.Join(dir, "new")} {
		w, err := Create(t.Context(), path, o.Seed, o.Workload)
		if err == nil {
			err = w.Abandon()
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	if text, err := os.ReadFile(existingFile); err != nil || string(text) != "content" {
		t.Errorf("existing file: got content %q and error %v, want it unchanged", text, err)
	}
	if _, err := os.Stat(filepath.Join(dir, "new")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("new file: Stat returned %v, want ErrNotExist", err)
	}
	if _, err := Create(t.Context(), filepath.Join(dir, "missing", "file"), 1, o.Workload); err == nil ||
		!strings.Contains(err.Error(), "no such file") {
		t.Errorf("Create in a missing directory: got %v, want a no-such-file error", err)
	}
}

// A history recorded by the first release is read completely and passes both checks.
func TestHistoryRecordedByFirstReleasePasses(t *testing.T) {
	h, err := ReadFile(filepath.Join("testdata", "e8195fe.csv.gz"), ReadLimits{})
	if err != nil {
		t.Fatal(err)
	}
	lostReport := LostWrites(h)
	linearizability := Linearizable(h, time.Minute)
	if len(h.Ops) != 440 || lostReport.Acked == 0 || lostReport.Verdict() != VerdictOK ||
		linearizability.Verdict != VerdictOK {
		t.Errorf("got %d operations, lost-write report %+v and linearizability result %+v; want 440 and both verdicts ok",
			len(h.Ops), lostReport, linearizability)
	}
}
