package loadgen

import (
	"bytes"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/race"
)

// generateOps returns the first n operations that the workload generates with the given seed.
func generateOps(t *testing.T, w Workload, seed uint64, n uint64) []Op {
	t.Helper()
	w = w.withDefaults(seed)
	if err := w.validate(); err != nil {
		t.Fatal(err)
	}
	source := newSource(w, seed)
	ops := make([]Op, n)
	for seq := range ops {
		ops[seq].Seq = uint64(seq)
		source.fill(&ops[seq])
		if w.KeyDist == KeysLatest {
			source.seen.learn(&ops[seq], source.run)
		}
	}
	return ops
}

func TestValuesAreUniqueAndIdentifyTheirWriter(t *testing.T) {
	seenIDs := map[string]bool{}
	for _, seed := range []uint64{1, 2} {
		for _, op := range generateOps(t, Workload{PayloadBytes: 40}, seed, 5000) {
			run, seq, ok := ValueID(op.Value)
			if !ok || run != RunID(seed) || seq != op.Seq || len(op.Value) != 40 {
				t.Fatalf("value %q written by operation %d: got run ID %x and sequence number %d, want those of the operation",
					op.Value, op.Seq, run, seq)
			}
			if id := string(op.Value[:IDBytes]); seenIDs[id] || id != FormatValueID(run, seq) {
				t.Fatalf("value ID %q is a duplicate or differs from the result of FormatValueID", id)
			} else {
				seenIDs[id] = true
			}
		}
	}
}

func TestOperationDependsOnlyOnSeedAndSeq(t *testing.T) {
	for _, dist := range []KeyDist{KeysUniform, KeysZipfian, KeysSequential, KeysScrambled} {
		w := Workload{KeyDist: dist, ReadShare: 0.5}
		ops := generateOps(t, w, 9, 200)
		source := newSource(w.withDefaults(9), 9)
		for seq, want := range slices.Backward(ops) { // in reverse order
			op := Op{Seq: uint64(seq)}
			source.fill(&op)

			if op.Kind != want.Kind || !bytes.Equal(op.Key, want.Key) || !bytes.Equal(op.Value, want.Value) {
				t.Fatalf("%s: operation %d is %v %s in reverse order, but %v %s in forward order", dist, seq, op.Kind, op.Key,
					want.Kind, want.Key)
			}
		}
	}
}

func TestNewKeysAreWrittenOnceAndReadsHit(t *testing.T) {
	for dist, wantAscending := range map[KeyDist][2]int{KeysSequential: {100, 100}, KeysHashed: {45, 55}} {
		writtenKeys := map[string]bool{}
		last := ""
		reads := 0
		hits := 0
		ascending := 0

		for _, op := range generateOps(t, Workload{KeyDist: dist, ReadShare: 0.3}, 3, 10_000) {
			key := string(op.Key)
			switch {
			case op.Kind == Get:
				reads++
				if writtenKeys[key] {
					hits++
				}
			case writtenKeys[key]:
				t.Fatalf("%s: key %s written twice", dist, key)
			default:
				if key > last {
					ascending++
				}
				writtenKeys[key], last = true, key
			}
		}

		if reads < 2700 || reads > 3300 || float64(hits) < 0.99*float64(reads) {
			t.Errorf("%s: %d of %d reads hit a written key, want nearly all of about 3000 reads", dist, hits, reads)
		}
		if got := 100 * ascending / len(writtenKeys); got < wantAscending[0] || got > wantAscending[1] {
			t.Errorf("%s: %d%% of the keys sort after the previous one, want %v", dist, got, wantAscending)
		}
	}
}

// A random mapping of this many operations would have about eight collisions.
func TestHashedKeysAreDistinctAndNoCounters(t *testing.T) {
	race.SkipSequential(t)
	keys := make([]uint64, 3_000_000)
	for seq := range keys {
		keys[seq] = Workload{KeyDist: KeysHashed}.Inserted(uint64(seq))
	}
	slices.Sort(keys)
	if last, distinct := keys[len(keys)-1], len(slices.Compact(keys)); distinct != len(keys) || last >= counterKeys {
		t.Errorf("got %d distinct keys up to %d, want %d below the counters", distinct, last, len(keys))
	}
}

func TestKeyDistributions(t *testing.T) {
	const n, keys = 100_000, 100
	keyFrequencies := func(dist KeyDist) []float64 {
		c := make([]float64, keys)
		for _, op := range generateOps(t, Workload{KeyDist: dist, Keys: keys, ZipfS: 1.5, PayloadBytes: 16}, 4, n) {
			number, ok := KeyNumber(op.Key)
			if !ok || number >= keys {
				t.Fatalf("key %q has number %d, want a number below 100", op.Key, number)
			}
			c[number]++
		}
		return c
	}

	chiSquare := 0.0
	for _, c := range keyFrequencies(KeysUniform) {
		chiSquare += (c - n/keys) * (c - n/keys) / (n / keys)
	}
	if chiSquare > 170 { // 99 degrees of freedom: p < 0.00001
		t.Errorf("uniform: got a chi-square statistic of %v, want at most 170", chiSquare)
	}

	zipfFrequencies := keyFrequencies(KeysZipfian)
	for k := 1; k < 8; k++ { // P(k) ~ (1+k)^-s
		want := math.Pow(1/float64(k+1), 1.5)
		if got := zipfFrequencies[k] / zipfFrequencies[0]; math.Abs(got-want) > 0.1*want+0.005 {
			t.Errorf("zipfian: key %d has %.4f times the frequency of key 0, want %.4f", k, got, want)
		}
	}
}

func TestValidateReportsEveryInvalidField(t *testing.T) {
	opts := Options{Rate: -3, Schedule: "sometimes", Workload: Workload{PayloadBytes: 3, ReadShare: 1.5, Keys: -1}}
	err := opts.WithDefaults().Validate()
	if err == nil {
		t.Fatal("Validate() = nil, want an error")
	}
	for _, want := range []string{"Rate = -3", "Schedule", "PayloadBytes = 3", "ReadShare = 1.5", "Keys = -1"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("got an error that does not contain %q:\n%v", want, err)
		}
	}
	if err := (Options{}).WithDefaults().Validate(); err != nil {
		t.Errorf("the default options are invalid: %v", err)
	}
}

// The default in-flight limit shrinks with the maximum value size, so that the defaults are valid for every payload.
func TestDefaultInflightMaxFitsEveryPayload(t *testing.T) {
	for text, want := range map[string]int{
		"128B":                      1 << 16,
		"64B..4KiB":                 1 << 16,
		"lognormal(256B,1.2,64KiB)": 1 << 15,
		"128B:90,4KiB:9,64KiB:1":    1 << 15,
		"64MiB":                     32,
	} {
		fixedSize, sizes, err := ParseSizes(text)
		if err != nil {
			t.Fatal(err)
		}
		o := Options{Workload: Workload{PayloadBytes: fixedSize, Sizes: sizes}}.WithDefaults()
		if err := o.Validate(); err != nil || o.InflightMax != want {
			t.Errorf("%s: got InflightMax %d and error %v, want %d", text, o.InflightMax, err, want)
		}
	}

	o := Options{InflightMax: 1 << 16, Workload: Workload{PayloadBytes: 1 << 20}}.WithDefaults()
	if err := o.Validate(); err == nil {
		t.Error("an explicit InflightMax that exceeds the memory limit was accepted")
	}
}
