package loadgen

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

func TestMixMatchesConfiguredShares(t *testing.T) {
	const n = 100_000
	w := Workload{ReadShare: 0.4, IncrShare: 0.2, CASShare: 0.1, HotShare: 0.5, Keys: 1000, PayloadBytes: 16}
	countByKind := map[OpKind]int{}
	hotKeyOps := 0
	for _, op := range generateOps(t, w, 5, n) {
		number, ok := KeyNumber(op.Key)
		if !ok || IsCounter(number) != (op.Kind == Incr) {
			t.Fatalf("operation %d: got kind %v with key %s, want a counter key if and only if the kind is INCR", op.Seq,
				op.Kind, op.Key)
		}
		countByKind[op.Kind]++
		if number%counterKeys == 0 {
			hotKeyOps++
		}
	}

	// The generator has not seen a value for any key, so it replaces every CAS with a SET.
	for kind, want := range map[OpKind]float64{Get: 0.4, Incr: 0.2, Set: 0.4} {
		if got := float64(countByKind[kind]) / n; math.Abs(got-want) > 0.01 {
			t.Errorf("kind %v: got a share of %v, want %v", kind, got, want)
		}
	}
	if got := float64(hotKeyOps) / n; math.Abs(got-0.5) > 0.02 {
		t.Errorf("got a share of %v for operations on the hot key, want 0.5", got)
	}
}

// The expected value of a CAS is exactly the value that the generator last saw for the key, whatever the value's
// length.
func TestCASExpectsLastSeenValue(t *testing.T) {
	w := Workload{
		CASShare: 0.5,
		Keys:     50,
		Preload:  true,
		KeyDist:  KeysZipfian,
		Sizes:    Sizes{Dist: SizesUniform, Min: 16, Max: 300},
	}.withDefaults(8)

	source := newSource(w, 8)
	state := map[string][]byte{}
	apply := func(op *Op) {
		key := string(op.Key)
		switch {
		case op.Kind == CAS && !bytes.Equal(state[key], op.Old):
			t.Fatalf("operation %d: CAS expects the value %q for key %s, but the stored value is %q", op.Seq, op.Old, op.Key,
				state[key])
		case op.Kind == CAS:
			op.Swapped = true
		}
		state[key] = bytes.Clone(op.Value)
		source.seen.learn(op, source.run)
	}

	for n := range uint64(w.Keys) {
		op := Op{Seq: PreloadSeq + n}
		source.fill(&op)
		if op.Kind != Set || string(op.Key) != w.Key(n) {
			t.Fatalf("preload operation %d: got %v of key %s, want a SET of the key with the same index", n,
				op.Kind, op.Key)
		}
		apply(&op)
	}

	casCount := 0
	for seq := range uint64(5000) {
		op := Op{Seq: seq}
		source.fill(&op)
		if op.Kind == CAS {
			casCount++
		}
		apply(&op)
	}

	if casCount < 2300 || casCount > 2700 {
		t.Errorf("%d of 5000 operations are CAS, want about half", casCount)
	}
	// After a CAS that did not swap, the value of the key is unknown until another operation reveals it.
	failedCAS := Op{Kind: CAS, Key: []byte(w.Key(3)), Outcome: OK}
	source.seen.learn(&failedCAS, source.run)
	if _, known := source.seen.writer(3); known {
		t.Error("after a failed CAS: the generator still treats the key's value as known")
	}

	read := Op{Kind: Get, Key: failedCAS.Key, Value: source.appendValueOf(nil, 77, math.MaxInt)}
	source.seen.learn(&read, source.run)
	if writer, known := source.seen.writer(3); !known || writer != 77 {
		t.Errorf("after a read: got writer = operation %d, known = %v; want operation 77, true", writer,
			known)
	}
}

func TestValueSizeDistributions(t *testing.T) {
	const n = 20_000
	for text, check := range map[string]func(sorted []int) string{
		"100B": func(s []int) string { return diffExact(s[0], 100, s[n-1], 100) },
		"100B..300B": func(s []int) string {
			return diffApprox(s[0], 100, s[n/4], 150, s[n/2], 200, s[3*n/4], 250, s[n-1], 300)
		},
		// A lognormal quantile is median·e^(sigma·z), where z is 1 at 84.13 % and 2 at 97.72 %.
		"lognormal(256B,0.5,100KiB)": func(s []int) string {
			return diffApprox(s[n*1587/10_000], 155, s[n/2], 256, s[n*8413/10_000], 422, s[n*9772/10_000], 696)
		},
		"lognormal(256B,2,1000B)": func(s []int) string { return diffExact(s[0], IDBytes, s[n-1], 1000) },
		"64B:90,1KiB:9,8KiB:1": func(s []int) string {
			return diffExact(s[0], 64, s[n*88/100], 64, s[n*92/100], 1024, s[n*98/100], 1024, s[n-1], 8192)
		},
	} {
		fixedSize, sizes, err := ParseSizes(text)
		if err != nil {
			t.Fatal(err)
		}

		w := Workload{PayloadBytes: fixedSize, Sizes: sizes, Filler: FillerConstant}
		lengths := make([]int, 0, n)
		for _, op := range generateOps(t, w, 4, n) {
			lengths = append(lengths, len(op.Value))
		}

		slices.Sort(lengths)
		if diff := check(lengths); diff != "" {
			t.Errorf("%s: %s", text, diff)
		}
		if lengths[n-1] > w.PayloadMax() {
			t.Errorf("sizes %s: got a value of %d bytes, want at most %d", text, lengths[n-1], w.PayloadMax())
		}

		reparsedFixedSize, reparsedSizes, err := ParseSizes(w.withDefaults(1).PayloadText())
		if err != nil || reparsedFixedSize != fixedSize || reparsedSizes.String() != sizes.String() {
			t.Errorf("sizes %s changed after formatting them as %s and parsing again", text, w.PayloadText())
		}
	}
}

// diffExact and diffApprox compare alternating got and want values, exactly or within 3%. They describe the first
// mismatch, or return "" if there is none.
func diffExact(pairs ...int) string  { return diffWithin(0, pairs) }
func diffApprox(pairs ...int) string { return diffWithin(0.03, pairs) }

func diffWithin(tolerance float64, pairs []int) string {
	for i := 0; i < len(pairs); i += 2 {
		if got, want := float64(pairs[i]), float64(pairs[i+1]); math.Abs(got-want) > tolerance*want {
			return fmt.Sprintf("comparison %d: got size %v, want %v ± %v%%", i/2, got, want, tolerance*100)
		}
	}
	return ""
}

func TestLatestDistributionFavorsRecentWrites(t *testing.T) {
	for _, preload := range []bool{false, true} {
		const keys = 1000
		w := Workload{KeyDist: KeysLatest, ReadShare: 0.9, Keys: keys, ZipfS: 1.2, PayloadBytes: 16, Preload: preload}
		writePositions := map[uint64]int{} // maps each key to its position in the write order
		if preload {
			for n := range uint64(keys) {
				writePositions[n] = len(writePositions)
			}
		}

		reads := 0
		hits := 0
		recentHits := 0
		for _, op := range generateOps(t, w, 6, 50_000) {
			key, _ := KeyNumber(op.Key)
			if op.Kind == Set {
				if _, isDuplicate := writePositions[key]; isDuplicate {
					t.Fatalf("key %d is written twice", key)
				}
				writePositions[key] = len(writePositions)
				continue
			}
			reads++
			if position, ok := writePositions[key]; ok {
				hits++
				if age := len(writePositions) - 1 - position; age < 10 {
					recentHits++
				}
			}
		}

		// The sum of k^-1.2 is 2.47 for k up to 10 and 4.34 for k up to 1000, so 57% of the reads should hit the ten most
		// recently written keys. The tolerance is needed because the generator only estimates which key was written last.
		if float64(hits) < 0.99*float64(reads) || math.Abs(float64(recentHits)/float64(reads)-0.57) > 0.03 {
			t.Errorf("preload = %v: of %d reads, %d hit a written key and %d hit one of the ten newest keys, "+
				"want fractions of at least 0.99 and about 0.57, respectively", preload, reads, hits, recentHits)
		}
	}
}

// storeTarget executes every kind of operation synchronously on a mutex-protected map.
type storeTarget struct {
	clock clock.Clock
	mu    sync.Mutex
	store map[string]string
}

func (s *storeTarget) Submit(op *Op, done func(*Op)) {
	s.mu.Lock()
	op.Sent = s.clock.Now()
	op.Attempts = 1
	op.Outcome = OK
	key := string(op.Key)
	value, ok := s.store[key]
	switch op.Kind {
	case Get:
		op.Value = append(op.Value[:0], value...)
		if !ok {
			op.Value = nil
		}
	case Set:
		s.store[key] = string(op.Value)
	case Incr:
		n, err := strconv.ParseInt("0"+value, 10, 64)
		if err != nil {
			op.Outcome = Failed
			op.Err = err
			break
		}
		op.Number = n + 1
		s.store[key] = strconv.FormatInt(op.Number, 10)
	case CAS:
		op.Swapped = ok && value == string(op.Old)
		if op.Swapped {
			s.store[key] = string(op.Value)
		}
	}

	s.mu.Unlock()
	op.Done = s.clock.Now()
	done(op)
}

func (*storeTarget) Close() error { return nil }

// The target executes operations serially, so every CAS swaps, every INCR succeeds and every read finds a value. The
// statistics exclude the preload.
func TestAllOperationKindsSucceedAfterPreload(t *testing.T) {
	clk := clock.New()
	target := &storeTarget{clock: clk, store: map[string]string{}}
	h := NewHistograms()
	trace := NewTrace(1, 0)
	opts := Options{
		Rate:     5000,
		Duration: 200 * time.Millisecond,
		Clock:    clk,
		Workload: Workload{Preload: true, Keys: 100, ReadShare: 0.25, IncrShare: 0.25, CASShare: 0.25},
	}

	g, err := New(opts, target, Tee(h, trace))
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if s := h.Stats(); s.Offered != 1000 || s.OK != 1000 || trace.Len() != 1100 {
		t.Errorf("got %d offered, %d successful and %d traced operations, want 1000, 1000 and 1100", s.Offered, s.OK,
			trace.Len())
	}

	countByKind := map[OpKind]int{}
	for _, e := range trace.Entries() {
		countByKind[e.Kind]++
		switch {
		case e.Kind == Get && e.Value < 0, e.Kind == CAS && (!e.Swapped || e.Old < 0), e.Kind == Incr && e.Value < 1:
			t.Fatalf("got %+v, want a GET that finds a value, a CAS that swaps or an INCR with a positive result", e)
		}
	}

	for kind, minimum := range map[OpKind]int{Get: 200, Set: 300, Incr: 200, CAS: 200} {
		if countByKind[kind] < minimum {
			t.Errorf("got %d operations of kind %v, want at least %d", countByKind[kind], kind, minimum)
		}
	}
}

// Run fails if the preload could not write every key.
func TestFailedPreloadAbortsRun(t *testing.T) {
	clk := clock.New()
	opts := Options{Rate: 10, Duration: time.Second, Timeout: time.Second, Clock: clk, Workload: Workload{Preload: true}}
	g, err := New(opts, rejectingTarget{clk}, NewHistograms())
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Run(t.Context()); err == nil || !strings.Contains(err.Error(), "ended failed") {
		t.Errorf("got %v, want the error of the first failed write", err)
	}
	g, err = New(opts, delayTarget{clock: clk}, NewHistograms())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := g.Run(ctx); err == nil {
		t.Error("Run succeeded although the preload was interrupted")
	}
}

// rejectingTarget fails every operation immediately.
type rejectingTarget struct{ clock clock.Clock }

func (r rejectingTarget) Submit(op *Op, done func(*Op)) {
	op.Sent = r.clock.Now()
	op.Attempts = 1
	op.Done, op.Outcome, op.Err = op.Sent, Failed, fmt.Errorf("no")
	done(op)
}

func (rejectingTarget) Close() error { return nil }

func TestStatsCountCompareAndSetsThatChangedNothing(t *testing.T) {
	h := NewHistograms()
	trace := NewTrace(1, 0)
	for _, op := range []Op{
		{Kind: CAS, Swapped: true},
		{Kind: CAS},
		{Kind: CAS},
		{Kind: CAS, Outcome: Unknown},
		{Kind: Set},
	} {
		h.Record(&op)
		trace.Record(&op)
	}

	for _, s := range []Stats{h.Stats(), StatsOf(trace.Entries(), 0, 1)} {
		if s.Swapped != 1 || s.Unswapped != 2 {
			t.Errorf("got %d swapped and %d unswapped, want 1 and 2", s.Swapped, s.Unswapped)
		}
	}
}
