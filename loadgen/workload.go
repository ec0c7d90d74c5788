package loadgen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/valid"
)

// KeyDist names a key distribution.
type KeyDist string

// The key distributions.
const (
	KeysUniform    KeyDist = "uniform"
	KeysZipfian    KeyDist = "zipfian"    // key 0 is the hottest
	KeysSequential KeyDist = "sequential" // every write uses a new key; reads choose among the written keys
	KeysLatest     KeyDist = "latest"     // like sequential, but reads follow a zipfian distribution by key age
	KeysHashed     KeyDist = "hashed"     // like sequential, but in scattered order, as YCSB's hashed inserts
	KeysScrambled  KeyDist = "scrambled"  // YCSB's zipfian: less skewed than KeysZipfian, with scattered hot keys
	KeysHotspot    KeyDist = "hotspot"    // the first keys get most operations; see Workload.HotspotKeys
	KeysCyclic     KeyDist = "cyclic"     // YCSB's sequential: all keys in ascending order, and then from the start
)

// Inserts reports whether every write uses a new key.
func (d KeyDist) Inserts() bool { return d == KeysSequential || d == KeysLatest || d == KeysHashed }

// Filler names the content that follows the ID in a value.
type Filler string

// Fillers, in order of decreasing entropy.
const (
	FillerRandom   Filler = "random"   // incompressible, also across values
	FillerText     Filler = "text"     // compresses about as well as JSON documents
	FillerConstant Filler = "constant" // no entropy: fully compressible
)

// Workload describes the operations.
type Workload struct {
	// Keys is the size of the key space. Fewer keys mean more contention. KeysSequential and KeysHashed use it only
	// for Preload, and for KeysLatest it limits the age of the keys that are read. Default 10000.
	Keys int
	// KeyDist is the key distribution. Default KeysUniform.
	KeyDist KeyDist
	// Scatter hashes each key's position to its number, as YCSB does. Neighboring positions, such as those of a hot spot
	// or of consecutive inserts, are then spread over the key range. KeysSequential and KeysHashed ignore it, because
	// they name their order. Default false.
	Scatter bool `json:",omitempty"`
	// ZipfS is the exponent of KeysZipfian and KeysLatest, above 1; larger is more skewed. Default 1.01.
	ZipfS float64
	// HotspotKeys is the share of the keys that are hot with KeysHotspot, and HotspotOps is the share of operations
	// that go to them. Both are above 0 and at most 1. The defaults are 0.2 and 0.8, as in YCSB.
	HotspotKeys float64 `json:",omitempty"`
	HotspotOps  float64 `json:",omitempty"`
	// HotShare is the share of operations, 0 to 1, that go to key 0 in addition to its share from KeyDist. It is not
	// allowed if KeyDist.Inserts. Default 0.
	HotShare float64 `json:",omitempty"`
	// ReadShare is the share of GETs, 0 to 1. Operations not covered by ReadShare, IncrShare or CASShare are SETs.
	// Default 0.
	ReadShare float64
	// IncrShare is the share of INCRs. They use a separate key space of Keys counters. Default 0.
	IncrShare float64 `json:",omitempty"`
	// CASShare is the share of compare-and-sets. Each expects the value that the generator last saw for its key, and
	// becomes a SET if it has seen no value. It is not allowed if KeyDist.Inserts. Default 0.
	CASShare float64 `json:",omitempty"`
	// InsertShare is the share of SETs, 0 to 1, that write a new key, which no other operation uses. A final read reveals
	// the loss of any such write. It is ignored if KeyDist.Inserts. Default 0.
	InsertShare float64 `json:",omitempty"`
	// Preload writes Keys keys before the warm-up, so that reads find a value. Default false.
	Preload bool `json:",omitempty"`
	// PayloadBytes is the size of written values, including the ID. Default 128, unless Sizes is set.
	PayloadBytes int
	// Sizes is a distribution of value sizes, as an alternative to PayloadBytes.
	Sizes Sizes `json:",omitzero"`
	// Filler selects the content that follows the ID in each value. Default FillerRandom.
	Filler Filler
	// KeyPrefix prefixes every key. Default: the run ID and a colon, so that runs with different seeds share no keys.
	KeyPrefix string
}

func (w Workload) withDefaults(seed uint64) Workload {
	w.Keys = cmp.Or(w.Keys, 10_000)
	w.KeyDist = cmp.Or(w.KeyDist, KeysUniform)
	w.ZipfS = cmp.Or(w.ZipfS, 1.01)
	if w.KeyDist == KeysHotspot {
		w.HotspotKeys = cmp.Or(w.HotspotKeys, 0.2)
		w.HotspotOps = cmp.Or(w.HotspotOps, 0.8)
	}
	if w.Sizes.Dist == "" {
		w.PayloadBytes = cmp.Or(w.PayloadBytes, 128)
	}
	w.Filler = cmp.Or(w.Filler, FillerRandom)
	w.KeyPrefix = cmp.Or(w.KeyPrefix, fmt.Sprintf("%06x:", RunID(seed)))
	return w
}

func (w Workload) validate() error {
	var errs valid.Errors
	errs.Field(w.Keys > 0 && w.Keys <= KeysMax, "Keys", "%d: want 1 to %d", w.Keys, KeysMax)
	dists := []KeyDist{
		KeysUniform, KeysZipfian, KeysSequential, KeysLatest, KeysHashed, KeysScrambled, KeysHotspot, KeysCyclic,
	}
	errs.Field(slices.Contains(dists, w.KeyDist), "KeyDist", "%q: want one of %q", w.KeyDist, dists)
	errs.Field(w.ZipfS > 1 && w.ZipfS <= 10, "ZipfS", "%v: want above 1 and at most 10", w.ZipfS)
	errs = append(errs, w.validateMix(), w.validateSizes())
	errs.Field(w.Filler == FillerRandom || w.Filler == FillerText || w.Filler == FillerConstant,
		"Filler", "%q: want %q, %q or %q", w.Filler, FillerRandom, FillerText, FillerConstant)
	errs.Field(len(w.KeyPrefix) <= KeyPrefixBytes && !strings.ContainsAny(w.KeyPrefix, ",\"\r\n"),
		"KeyPrefix", "%q: want at most %d bytes without comma, quote or line break", w.KeyPrefix, KeyPrefixBytes)
	return errs.Err()
}

// Limits of workloads that keep state per key.
const (
	casKeysMax     = 1 << 22 // each key takes 8 B of memory
	preloadKeysMax = 1 << 20
	shareSlack     = 1e-9 // rounding tolerance for sums of shares
)

// SetShare returns the share of SETs.
func (w Workload) SetShare() float64 {
	rest := 1 - w.ReadShare - w.IncrShare - w.CASShare
	if rest < shareSlack {
		return 0
	}
	return rest
}

// validateMix returns all validation errors of the operation mix and its key requirements.
func (w Workload) validateMix() error {
	var errs valid.Errors
	for _, share := range []struct {
		field string
		value float64
	}{
		{"ReadShare", w.ReadShare}, {"IncrShare", w.IncrShare}, {"CASShare", w.CASShare}, {"HotShare", w.HotShare},
		{"InsertShare", w.InsertShare}, {"HotspotKeys", w.HotspotKeys}, {"HotspotOps", w.HotspotOps},
	} {
		errs.Field(share.value >= 0 && share.value <= 1, share.field, "%v: want 0 to 1", share.value)
	}

	errs.Field(w.ReadShare+w.IncrShare+w.CASShare <= 1+shareSlack,
		"ReadShare + IncrShare + CASShare", "%v: want at most 1", w.ReadShare+w.IncrShare+w.CASShare)
	ownKeys := w.KeyDist.Inserts()
	errs.Field(w.HotShare == 0 || !ownKeys,
		"HotShare", "%v with key distribution %q: want 0 because every write uses a new key", w.HotShare, w.KeyDist)
	errs.Field(w.CASShare == 0 || !ownKeys,
		"CASShare", "%v with key distribution %q: want 0 because every write uses a new key", w.CASShare, w.KeyDist)
	errs.Field(w.CASShare == 0 || w.Keys <= casKeysMax,
		"Keys", "%d with CAS: want at most %d", w.Keys, casKeysMax)
	errs.Field(!w.Preload || w.Keys <= preloadKeysMax,
		"Keys", "%d with a preload: want at most %d", w.Keys, preloadKeysMax)
	return errs.Err()
}
