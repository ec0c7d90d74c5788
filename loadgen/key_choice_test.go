package loadgen

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// countedSource counts the random numbers that it returns.
type countedSource struct {
	rand.Source
	draws int
}

func (c *countedSource) Uint64() uint64 {
	c.draws++
	return c.Source.Uint64()
}

func TestReadsFindAKeyCheaplyAtAnyReadShare(t *testing.T) {
	const keys, operations = 10, 50_000
	for _, dist := range []KeyDist{KeysSequential, KeysHashed, KeysLatest} {
		for _, share := range []float64{0.1, 0.74, 0.9, 0.999, 1} {
			s := newSource(Workload{KeyDist: dist, ReadShare: share, Keys: keys, Preload: true}.withDefaults(1), 1)
			counted := &countedSource{Source: s.pcg}
			s.random = rand.New(counted)

			written := map[string]bool{}
			apply := func(seq uint64) {
				op := Op{Seq: seq}
				s.fill(&op)
				if exists := written[string(op.Key)]; exists != (op.Kind == Get) {
					t.Fatalf("%s, share %v: %v %d: key exists = %v", dist, share, op.Kind, seq, exists)
				}
				written[string(op.Key)] = true
				if s.seen != nil {
					s.seen.learn(&op, s.run)
				}
			}

			for n := range uint64(keys) {
				apply(PreloadSeq + n)
			}
			for seq := range uint64(operations) {
				apply(seq)
			}

			want := operations * (1 - share)
			if got := float64(len(written) - keys); math.Abs(got-want) > 4*math.Sqrt(want) {
				t.Errorf("%s, share %v: got %v writes, want about %.0f", dist, share, got, want)
			}
			if got := counted.draws / operations; got > 10 {
				t.Errorf("%s, share %v: got %d random numbers per operation, want at most 10", dist, share, got)
			}
		}
	}
}

func TestLatestDoesNotReadAheadOfTheAcknowledgedWrites(t *testing.T) {
	s := newSource(Workload{KeyDist: KeysLatest, ReadShare: 0.5, Keys: 10, Preload: true}.withDefaults(1), 1)
	for seq := range uint64(100) {
		op := Op{Seq: seq}
		s.fill(&op)
		if key, _ := KeyNumber(op.Key); op.Kind == Get && key >= 10 {
			t.Fatalf("operation %d reads key %d, want a preloaded key", seq, key)
		}
	}
}

// The first 1000 ranks have 7.73/26.47 of the probability, and their keys get 1% of the rest: 29.9% in total.
func TestScrambledHasTheSkewOfYCSB(t *testing.T) {
	const keys, reads = 100_000, 1_000_000
	s := newSource(Workload{KeyDist: KeysScrambled, ReadShare: 1, Keys: keys}.withDefaults(1), 1)
	shares := make([]float64, keys)
	for seq := range uint64(reads) {
		shares[s.key(s.kind(seq), seq)] += 1.0 / reads
	}

	slices.Sort(shares)
	hot := 0.0
	for _, share := range shares[keys-keys/100:] {
		hot += share
	}
	t.Logf("the hottest key gets %.4f of the reads, and the hottest 1%% get %.4f", shares[keys-1], hot)
	if math.Abs(hot-0.299) > 0.015 || math.Abs(shares[keys-1]-0.0378) > 0.001 {
		t.Error("want 0.0378 and 0.299")
	}
}

func TestHitsAndMissesAreCountedLiveAndFromATrace(t *testing.T) {
	live := NewHistograms()
	trace := NewTrace(1, 0)
	for _, op := range []Op{{Value: []byte("v")}, {Value: []byte{}}, {}, {Outcome: Failed}, {Kind: Set}} {
		Tee(live, trace).Record(&op)
	}

	for _, s := range []Stats{live.Stats(), StatsOf(trace.Entries(), 0, Forever)} {
		if s.Hits != 2 || s.Misses != 1 {
			t.Errorf("got %d hits and %d misses, want 2 and 1", s.Hits, s.Misses)
		}
	}
}

func TestLoadStartsAfterAFailedOptionalPreload(t *testing.T) {
	o := Options{PreloadWithin: time.Minute, Duration: 10 * time.Millisecond, Workload: Workload{Preload: true}}
	g, err := New(o, TargetFunc(func(context.Context, *Op) error { return errors.New("full") }), Tee())
	if err != nil {
		t.Fatal(err)
	}

	if err := g.Run(t.Context()); err != nil || g.Counters().Offered != 10 {
		t.Errorf("got %d operations and error %v, want 10", g.Counters().Offered, err)
	}
}

func TestContinuedLoadKnowsThePreloadedValues(t *testing.T) {
	o := Options{Duration: 10 * time.Millisecond, Workload: Workload{Keys: 1000, CASShare: 1, Preload: true}}
	target := TargetFunc(func(_ context.Context, op *Op) error {
		op.Swapped = true
		return nil
	})
	trace := NewTrace(1, 0)
	first, firstErr := New(o, target, Tee())
	second, secondErr := New(o, target, trace)
	if err := errors.Join(firstErr, secondErr); err != nil {
		t.Fatal(err)
	}

	firstErr = first.Run(t.Context())
	second.Continue(first)
	if err := errors.Join(firstErr, second.Run(t.Context())); err != nil || trace.Len() != 10 {
		t.Fatalf("got %d operations and error %v, want 10", trace.Len(), err)
	}

	for i, e := range trace.Entries() {
		if e.Kind != CAS || e.Seq != uint64(10+i) {
			t.Errorf("got %v as operation %d, want a CAS as operation %d", e.Kind, e.Seq, 10+i)
		}
	}
}

func TestHotspotGivesTheFirstKeysTheirShare(t *testing.T) {
	const n = 20_000
	for _, c := range []struct {
		workload Workload
		hotKeys  uint64
		hotShare float64
	}{
		{Workload{Keys: 100}, 20, 0.8},
		{Workload{Keys: 100, HotspotKeys: 0.05, HotspotOps: 0.5}, 5, 0.5},
		{Workload{Keys: 3}, 1, 0.8},
		{Workload{Keys: 10, HotspotKeys: 1}, 10, 1},
	} {
		c.workload.KeyDist = KeysHotspot
		counts := make([]float64, c.workload.Keys)
		for _, op := range generateOps(t, c.workload, 1, n) {
			key, _ := KeyNumber(op.Key)
			counts[key]++
		}

		for key, got := range counts {
			want := n * c.hotShare / float64(c.hotKeys)
			if uint64(key) >= c.hotKeys {
				want = n * (1 - c.hotShare) / float64(uint64(len(counts))-c.hotKeys)
			}
			if math.Abs(got-want) > 5*math.Sqrt(want) {
				t.Errorf("%+v: key %d got %.0f operations, want about %.0f", c.workload, key, got, want)
			}
		}
	}
}

func TestCyclicVisitsTheKeysInOrder(t *testing.T) {
	for i, op := range generateOps(t, Workload{KeyDist: KeysCyclic, Keys: 7, ReadShare: 0.5}, 1, 50) {
		if key, _ := KeyNumber(op.Key); key != uint64(i%7) {
			t.Errorf("operation %d: got key %d, want %d", i, key, i%7)
		}
	}
}
