package check

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/loadgen"
)

// notSent is the send time of an operation that was not sent.
const notSent = time.Duration(-1)

func set(value string, sent, done time.Duration, outcome loadgen.Outcome) Op {
	return Op{Kind: loadgen.Set, Key: "k", Value: value, Sent: sent, Done: done, Outcome: outcome}
}

func get(value string, sent, done time.Duration) Op {
	return Op{Kind: loadgen.Get, Key: "k", Value: value, Sent: sent, Done: done}
}

// finalRead returns the read of the key after the load has ended.
func finalRead(value string) Op {
	op := get(value, 1000, 1001)
	op.Final = true
	return op
}

// Each case gives the expected results of LostWrites and Linearizable, and targets one possible bug in them. An
// "unknown" write is one whose client never learned the outcome. A "phantom" is a value that no successful write
// explains.
func TestKnownHistories(t *testing.T) {
	for _, c := range []struct {
		name             string
		ops              []Op
		wantLost         int64
		wantPhantom      int64
		wantLostVerdict  Verdict
		wantLinearizable Verdict
	}{
		{"empty history", nil, 0, 0, VerdictOK, VerdictOK},
		{"written and read", []Op{set("a", 0, 1, loadgen.OK), get("a", 2, 3), finalRead("a")}, 0, 0, VerdictOK, VerdictOK},
		{"lost write: the final read finds no value", []Op{set("a", 0, 1, loadgen.OK), finalRead("")}, 1, 0, VerdictViolation,
			VerdictViolation},
		{"lost writes: the final read returns an older value", []Op{
			set("a", 0, 1, loadgen.OK), set("b", 2, 3, loadgen.OK), set("c", 4, 5, loadgen.OK), finalRead("a"),
		}, 2, 0, VerdictViolation, VerdictViolation},
		{"concurrent writes: either may be last", []Op{
			set("a", 0, 5, loadgen.OK), set("b", 2, 3, loadgen.OK), finalRead("a"),
		}, 0, 0, VerdictOK, VerdictOK},
		{"writes that share an instant count as concurrent", []Op{
			set("a", 0, 3, loadgen.OK), set("b", 3, 4, loadgen.OK), finalRead("a"),
		}, 0, 0, VerdictOK, VerdictOK},
		{"an unknown write may take effect late", []Op{
			set("a", 0, 1, loadgen.Unknown), set("b", 2, 3, loadgen.OK), finalRead("a"),
		}, 0, 0, VerdictOK, VerdictOK},
		{"an unknown write may never take effect", []Op{
			set("a", 0, 1, loadgen.OK), set("b", 2, 3, loadgen.Unknown), finalRead("a"),
		}, 0, 0, VerdictOK, VerdictOK},
		{"lost write: the key is missing after an unknown and an acknowledged write", []Op{
			set("a", 0, 1, loadgen.Unknown), set("b", 2, 3, loadgen.OK), finalRead(""),
		}, 1, 0, VerdictViolation, VerdictViolation},
		{"only unknown writes", []Op{set("a", 0, 1, loadgen.Unknown), finalRead("")}, 0, 0, VerdictOK, VerdictOK},
		{"a failed write is visible", []Op{
			set("a", 0, 1, loadgen.OK), set("b", 2, 3, loadgen.Failed), finalRead("b"),
		}, 0, 1, VerdictViolation, VerdictViolation},
		{"a write that was never sent is visible", []Op{
			set("b", notSent, 3, loadgen.Shed), finalRead("b"),
		}, 0, 1, VerdictViolation, VerdictViolation},
		{"a value from outside the benchmark is visible", []Op{finalRead(ForeignValue)}, 0, 1, VerdictViolation,
			VerdictViolation},
		{"a failed write has no effect", []Op{
			set("a", 0, 1, loadgen.OK), set("b", 2, 3, loadgen.Failed), finalRead("a"),
		}, 0, 0, VerdictOK, VerdictOK},
		{"stale read", []Op{
			set("a", 0, 1, loadgen.OK), set("b", 2, 3, loadgen.OK), get("a", 4, 5), finalRead("b"),
		}, 0, 0, VerdictOK, VerdictViolation},
		{"stale read of the missing key", []Op{
			set("a", 0, 1, loadgen.OK), get("", 2, 3), finalRead("a"),
		}, 0, 0, VerdictOK, VerdictViolation},
		{"a read concurrent with a write may see either value", []Op{
			set("a", 0, 9, loadgen.OK), get("", 2, 3), get("a", 4, 5), finalRead("a"),
		}, 0, 0, VerdictOK, VerdictOK},
		{"a later read returns an older value", []Op{
			set("a", 0, 9, loadgen.OK), get("a", 2, 3), get("", 4, 5), finalRead("a"),
		}, 0, 0, VerdictOK, VerdictViolation},
		{"the value of an unknown write is read again after it was overwritten", []Op{
			set("a", 0, 1, loadgen.Unknown), get("a", 2, 3), set("b", 4, 5, loadgen.OK), get("a", 6, 7), finalRead("b"),
		}, 0, 0, VerdictOK, VerdictViolation},
		{"a value is read before it is written", []Op{
			get("a", 0, 1), set("a", 2, 3, loadgen.OK), finalRead("a"),
		}, 0, 0, VerdictOK, VerdictViolation},
		{"the value of an unknown write is read before the write is sent", []Op{
			get("a", 0, 1), set("a", 2, 3, loadgen.Unknown), finalRead("a"),
		}, 0, 0, VerdictOK, VerdictViolation},
		{"a failed read is ignored", []Op{
			set("a", 0, 1, loadgen.OK), {Kind: loadgen.Get, Key: "k", Sent: 2, Done: 3, Outcome: loadgen.Failed}, finalRead("a"),
		}, 0, 0, VerdictOK, VerdictOK},
		{"a write without any read", []Op{set("a", 0, 1, loadgen.OK)}, 0, 0, VerdictUnknown, VerdictOK},
		{"a write and a read, but no final read", []Op{
			set("a", 0, 1, loadgen.OK), get("a", 2, 3),
		}, 0, 0, VerdictUnknown, VerdictOK},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := &History{Ops: c.ops}
			for range 5 { // the order of the history must not matter
				report := LostWrites(h)
				if report.Lost != c.wantLost || report.Phantom != c.wantPhantom || report.Verdict() != c.wantLostVerdict {
					t.Fatalf("LostWrites: got %+v, want %d lost writes, %d phantom values and verdict %s", report, c.wantLost,
						c.wantPhantom,
						c.wantLostVerdict)
				}
				if got := Linearizable(h, time.Minute); got.Verdict != c.wantLinearizable {
					t.Fatalf("Linearizable: got %+v, want verdict %s", got, c.wantLinearizable)
				}
				rand.Shuffle(len(h.Ops), func(i, j int) { h.Ops[i], h.Ops[j] = h.Ops[j], h.Ops[i] })
			}
		})
	}
}

// A write is checkable if no other write can have overwritten it. LostWrites must detect the loss of such a write.
func TestLossOfCheckableWriteIsDetected(t *testing.T) {
	for _, c := range []struct {
		name           string
		ops            []Op
		want           int64
		valueAfterLoss string // the final value if the last write were lost
	}{
		{"written once", []Op{set("a", 0, 1, loadgen.OK), finalRead("a")}, 1, ""},
		{"sequential writes: only the last is checkable", []Op{
			set("a", 0, 1, loadgen.OK), set("b", 2, 3, loadgen.OK), set("c", 4, 5, loadgen.OK), finalRead("c"),
		}, 1, "b"},
		{"concurrent writes: none is checkable",
			[]Op{set("a", 0, 5, loadgen.OK), set("b", 2, 3, loadgen.OK), finalRead("b")}, 0,
			"a"},
		{"an unknown write may take effect later: none is checkable", []Op{
			set("a", 0, 1, loadgen.Unknown), set("b", 2, 3, loadgen.OK), finalRead("b"),
		}, 0, "a"},
		{"failed overwrite", []Op{set("a", 0, 1, loadgen.OK), set("b", 2, 3, loadgen.Failed), finalRead("a")}, 1, ""},
		{"no final read: none is checkable", []Op{set("a", 0, 1, loadgen.OK)}, 0, ""},
		{"only an unknown write: none is checkable", []Op{set("a", 0, 1, loadgen.Unknown), finalRead("a")}, 0, ""},
	} {
		if got := LostWrites(&History{Ops: c.ops}); got.Checkable != c.want || got.Lost != 0 {
			t.Errorf("%s: got %+v, want %d checkable, none lost", c.name, got, c.want)
		}
		last := len(c.ops) - 1
		if !c.ops[last].Final {
			continue
		}
		c.ops[last] = finalRead(c.valueAfterLoss)
		if got := LostWrites(&History{Ops: c.ops}); (got.Lost > 0) != (c.want > 0) {
			t.Errorf("%s, with the last write lost: got %d lost and %d checkable writes, want both zero or both positive",
				c.name, got.Lost, c.want)
		}
	}
}

// If each write has its own key, every acknowledged write is read back, so every loss is detected.
func TestAllWritesToUniqueKeysAreCheckable(t *testing.T) {
	var ops []Op
	for i := range time.Duration(100) {
		op := set(fmt.Sprint(i), 10*i, 10*i+25, loadgen.OK)
		op.Key = fmt.Sprint("k", i)
		read := finalRead(op.Value)
		read.Key = op.Key
		read.Sent = 2000
		read.Done = 2001
		ops = append(ops, op, read)
	}

	if got := LostWrites(&History{Ops: ops}); got.Acked != 100 || got.Checkable != 100 || got.Lost != 0 {
		t.Errorf("got %+v, want 100 acknowledged writes, all checkable and none lost", got)
	}
	for i := 1; i < len(ops); i += 2 {
		originalValue := ops[i].Value
		ops[i].Value = ""
		if got := LostWrites(&History{Ops: ops}); got.Lost != 1 {
			t.Fatalf("write %d is missing: got %d lost, want 1", i/2, got.Lost)
		}
		ops[i].Value = originalValue
	}
}

// simulateRegister returns a history of concurrent clients on an atomic register: every operation takes effect at a
// single instant. Some writes have an unknown outcome. These may take effect after the client gave up, or never.
func simulateRegister(random *rand.Rand, n int) []Op {
	type step struct {
		at time.Duration
		op *Op
	}
	ops := make([]Op, n)
	var steps []step

	for i := range ops {
		sent := time.Duration(random.IntN(10 * n))
		latency := time.Duration(1 + random.IntN(40))
		op := &ops[i]
		*op = Op{Seq: uint64(i), Key: "k", Sent: sent, Done: sent + latency}
		at := sent + time.Duration(random.IntN(int(latency)+1))
		if random.IntN(2) == 0 {
			op.Kind, op.Value = loadgen.Set, fmt.Sprint("v", i)
			switch random.IntN(6) {
			case 0: // the write takes effect, possibly after the client gave up
				op.Outcome = loadgen.Unknown
				at = sent + time.Duration(random.IntN(200))
			case 1:
				op.Outcome = loadgen.Unknown
				continue
			case 2:
				op.Outcome = loadgen.Failed
				continue
			}
		}
		steps = append(steps, step{at, op})
	}

	end := time.Duration(10*n + 300)
	ops = append(ops, Op{Seq: uint64(n), Key: "k", Final: true, Sent: end, Done: end + 1})
	steps = append(steps, step{end, &ops[n]})
	for i := range steps { // append may have moved ops, so update the pointers
		if steps[i].op.Seq < uint64(n) {
			steps[i].op = &ops[steps[i].op.Seq]
		}
	}

	for i := 1; i < len(steps); i++ {
		for j := i; j > 0 && steps[j].at < steps[j-1].at; j-- {
			steps[j], steps[j-1] = steps[j-1], steps[j]
		}
	}

	value := ""
	for _, s := range steps {
		if s.op.Kind == loadgen.Set {
			value = s.op.Value
		} else {
			s.op.Value = value
		}
	}
	return ops
}

func TestCorrectRegistersPass(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for round := range 500 {
		h := &History{Ops: simulateRegister(random, 2+random.IntN(300))}
		if report := LostWrites(h); report.Verdict() != VerdictOK {
			t.Fatalf("round %d: LostWrites returned %+v, want verdict ok", round, report)
		}
		if got := Linearizable(h, time.Minute); got.Verdict != VerdictOK || got.Checked != got.Ops {
			t.Fatalf("round %d: Linearizable returned %+v, want verdict ok with all operations checked", round, got)
		}
	}
}

// checkByFullSearch checks linearizability without optimizations: it runs Porcupine on all operations of the key, and
// treats writes with an unknown outcome as never returning.
func checkByFullSearch(ops []Op) Verdict {
	var operations []porcupine.Operation
	for _, op := range ops {
		done := op.Done
		switch {
		case op.Outcome == loadgen.OK:
		case op.mayHaveWritten():
			done = loadgen.Forever
		default:
			continue
		}
		operations = append(operations, porcupine.Operation{
			Input:  access{kind: op.Kind, value: op.Value, old: op.Old, answered: op.Outcome == loadgen.OK, swapped: op.Swapped},
			Call:   int64(op.Sent),
			Return: int64(done),
		})
	}

	if porcupine.CheckOperations(register(""), operations) {
		return VerdictOK
	}
	return VerdictViolation
}

// The optimized check must agree with the unoptimized one on small histories with randomly falsified reads.
func TestOptimizedCheckMatchesFullSearch(t *testing.T) {
	race.SkipSequential(t)
	random := rand.New(rand.NewPCG(2, 2))
	violations := 0
	for round := range 3000 {
		ops := simulateRegister(random, 2+random.IntN(20))
		for range random.IntN(3) {
			i := random.IntN(len(ops))
			j := random.IntN(len(ops))
			if ops[i].Kind == loadgen.Get {
				ops[i].Value = ops[j].Value
			}
		}
		want := checkByFullSearch(ops)
		if got := Linearizable(&History{Ops: ops}, time.Minute); got.Verdict != want {
			t.Fatalf("round %d: got %s, want %s for %+v", round, got.Verdict, want, ops)
		}
		if want == VerdictViolation {
			violations++
		}
	}

	if violations < 300 || violations > 2700 {
		t.Errorf("%d of 3000 histories were violations, want 300 to 2700 so that both verdicts are tested", violations)
	}
}

// A long history is split into segments, and a violation after the first segment is found.
func TestLongHistoriesAreSegmented(t *testing.T) {
	var ops []Op
	const n = 20_000
	for i := range time.Duration(n) {
		ops = append(ops, set(fmt.Sprint(i), 10*i, 10*i+3, loadgen.OK), get(fmt.Sprint(i), 10*i+4, 10*i+5))
	}
	if got := Linearizable(&History{Ops: ops}, time.Minute); got.Verdict != VerdictOK || got.Checked != 2*n {
		t.Errorf("correct history: got %+v, want verdict ok with all operations checked", got)
	}
	ops[2*n-5].Value = "7"
	if got := Linearizable(&History{Ops: ops}, time.Minute); got.Verdict != VerdictViolation || got.Violation == "" {
		t.Errorf("history with a stale read: got %+v, want a described violation", got)
	}
}

func TestTimeoutOrIncompleteHistoryGivesUnknown(t *testing.T) {
	h := &History{Ops: []Op{set("a", 0, 1, loadgen.OK), finalRead("a")}}
	if got := Linearizable(h, -time.Second); got.Verdict != VerdictUnknown || got.Checked != 0 {
		t.Errorf("with an expired timeout: got %+v, want verdict unknown", got)
	}
	h.Dropped = 1
	if got := Linearizable(h, time.Minute); got.Verdict != VerdictUnknown {
		t.Errorf("with a dropped operation: Linearizable returned %+v, want verdict unknown", got)
	}
	if got := LostWrites(h).Verdict(); got != VerdictUnknown {
		t.Errorf("with a dropped operation: LostWrites returned verdict %s, want unknown", got)
	}
}

func TestFromTrace(t *testing.T) {
	opts := loadgen.Options{}.WithDefaults()
	w := opts.Workload
	trace := loadgen.NewTrace(opts.Seed, 0)
	finalReads := loadgen.NewTrace(opts.Seed, 0)
	valueID := func(seq uint64) string { return loadgen.FormatValueID(loadgen.RunID(opts.Seed), seq) }
	record := func(target *loadgen.Trace, kind loadgen.OpKind, seq, key uint64, value string, outcome loadgen.Outcome) {
		op := &loadgen.Op{Seq: seq, Kind: kind, Key: []byte(w.Key(key)), Sent: 1, Done: 2, Outcome: outcome}
		if value != "" {
			op.Value = []byte(value)
		}
		target.Record(op)
	}

	record(trace, loadgen.Set, 0, 5, valueID(0)+"filler", loadgen.OK)
	record(trace, loadgen.Set, 1, 6, valueID(1), loadgen.Unknown)
	record(trace, loadgen.Set, 2, 7, valueID(2), loadgen.Failed)
	record(finalReads, loadgen.Get, 3, 5, valueID(0)+"filler", loadgen.OK)
	record(finalReads, loadgen.Get, 4, 6, "of someone else", loadgen.OK)
	h := FromTrace(trace, w)
	if got, want := h.WrittenKeys(), []string{w.Key(5), w.Key(6)}; !reflect.DeepEqual(got, want) {
		t.Errorf("got written keys %q, want %q", got, want)
	}

	h.AddFinal(finalReads, w)
	report := LostWrites(h)
	if report.Acked != 1 || report.Lost != 0 || report.Phantom != 1 || report.Keys != 2 {
		t.Errorf("got %+v, want 1 acknowledged write, none lost, 1 phantom value and 2 keys", report)
	}
}

func TestFileRoundTrip(t *testing.T) {
	h := &History{Dropped: 3, Ops: simulateRegister(rand.New(rand.NewPCG(3, 3)), 500)}
	for i := range h.Ops {
		h.Ops[i].Sent *= time.Microsecond
		h.Ops[i].Done *= time.Microsecond
	}
	h.Ops[0].Sent = -1
	path := filepath.Join(t.TempDir(), "history.csv.gz")
	if err := h.WriteFile(path); err != nil {
		t.Fatal(err)
	}
	got, err := ReadFile(path, ReadLimits{})
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got, h) {
		t.Error("the history changed in a write and read round trip")
	}
}

// Rounding must never turn overlapping operations into sequential ones.
func TestFileRoundingWidensOperationIntervals(t *testing.T) {
	var file bytes.Buffer
	h := &History{Ops: []Op{set("a", 1999, 2001, loadgen.OK)}}
	if err := h.Write(&file); err != nil {
		t.Fatal(err)
	}
	got, err := Read(&file, ReadLimits{})
	if err != nil {
		t.Fatal(err)
	}
	if op := got.Ops[0]; op.Sent != time.Microsecond || op.Done != 3*time.Microsecond {
		t.Errorf("got an operation from %v to %v, want from 1 µs to 3 µs", op.Sent, op.Done)
	}
}

func TestReadRejectsMalformedFiles(t *testing.T) {
	compress := func(s string) *bytes.Buffer {
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		_, _ = w.Write([]byte(s))
		_ = w.Close()
		return &b
	}

	header := "# raftmark.history/1 dropped=0\n" + strings.Join(fileColumns(false), ",") + "\n"
	for input, want := range map[string]string{
		"":                                 "not a raftmark.history/1",
		"# raftmark.history/2 dropped=0\n": "history/2",
		"# raftmark.history/1 dropped=0\na,b,c,d,e,f,g\n": "columns a,b",
		header + "x,set,k,v,1,2,ok\n":                     `seq = "x"`,
		header + "1,put,k,v,1,2,ok\n":                     `kind = "put"`,
		header + "1,set,k,v,1,2,fine\n":                   `outcome = "fine"`,
		header + "1,set,k\n":                              "fields",
	} {
		_, err := Read(compress(input), ReadLimits{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("input %q: got error %v, want an error that contains %q", input, err, want)
		}
	}

	for _, text := range []string{"", "not zipped", header} {
		_, err := Read(strings.NewReader(text), ReadLimits{})
		if !errors.Is(err, ErrNotHistory) || !strings.Contains(err.Error(), "neither gzip nor brotli") {
			t.Errorf("uncompressed input %q: got error %v, want %v with an explanation that it is not compressed", text, err,
				ErrNotHistory)
		}
	}
}
