package kv

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// TestCacheMatchesModel runs writes, delayed flushes, evictions and cache fills in random order. A cache fill stores a
// value that was read from the storage engine after a cache miss. A lookup that tries the cache and then the engine
// must always return the latest value of the key.
func TestCacheMatchesModel(t *testing.T) {
	for seed := range uint64(4) {
		rng := rand.New(rand.NewPCG(seed, 1))
		c := newCache(256<<10, true)
		latestValues := map[string]string{}
		engineValues := map[string]string{}
		var pendingFlushes []frozen
		flushOne := func() {
			if len(pendingFlushes) == 0 {
				pendingFlushes = append(pendingFlushes, c.freeze())
			}
			for r := range pendingFlushes[0].sorted() {
				engineValues[string(r.key()[1:])] = string(r.value())
				if r.tombstone() {
					delete(engineValues, string(r.key()[1:]))
				}
			}
			c.flushed = pendingFlushes[0].epoch
			pendingFlushes = pendingFlushes[1:]
		}

		var delayedFills []func()
		for step := range 40_000 {
			key := fmt.Append(nil, rng.IntN(1+rng.IntN(5000)))
			switch n := rng.IntN(1000); {
			case n < 450:
				value := fmt.Sprint(step, strings.Repeat("v", 40*rng.IntN(3)+20_000*(rng.IntN(2000)/1999)))
				c.put(&change{prefix: prefixData, key: key, value: []byte(value)})
				latestValues[string(key)] = value
			case n < 500:
				c.put(&change{prefix: prefixData, key: key, tombstone: true})
				delete(latestValues, string(key))
			case n < 503:
				pendingFlushes = append(pendingFlushes, c.freeze())
			case n < 505:
				flushOne()
			case n < 510 && len(delayedFills) > 0:
				delayedFills[0]()
				delayedFills = delayedFills[1:]
			default:
				c.prefetch([][]byte{key}) // must stay within the index and the segments in every state
				value, found, cached := c.get(key)
				if !cached {
					engineValue, exists := engineValues[string(key)]
					value = []byte(engineValue)
					found = exists
					ch := &change{prefix: prefixData, key: key, value: value, tombstone: !found}
					missPosition := c.mark()
					if fill := func() { c.fill(ch, missPosition) }; n < 600 { // this fill runs many steps later
						delayedFills = append(delayedFills, fill)
					} else {
						fill()
					}
				}
				if want, exists := latestValues[string(key)]; found != exists || string(value) != want {
					t.Fatalf("seed %d, step %d, key %s: got value %.20q (found: %v), want %.20q (found: %v)", seed, step, key, value,
						found, want, exists)
				}
			}

			for !c.evict() {
				flushOne()
			}
		}

		for pendingFlushes = append(pendingFlushes, c.freeze()); len(pendingFlushes) > 0; {
			flushOne()
		}
		if !maps.Equal(engineValues, latestValues) || c.complete || c.size() > c.limit {
			t.Errorf(
				"seed %d: got %d flushed keys, want %d; got complete = %v, want false; got %d cached bytes, want at most the limit",
				seed, len(engineValues), len(latestValues), c.complete, c.size())
		}
		c.close()
	}
}

// Freezing the cache collects the unflushed records for a flush. The test keys have long common prefixes, zero bytes
// and different lengths, to cover every branch of the sort.
func TestFrozenRecordsAreSorted(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	c := newCache(64<<20, true)
	defer c.close()
	keys := map[string]bool{}
	for range 20_000 {
		key := bytes.Repeat([]byte{0}, []int{0, 7, 30, sortDepthMax + 9}[rng.IntN(4)])
		for range rng.IntN(6) {
			key = append(key, []byte{0, 1, 'a', 0xff}[rng.IntN(4)])
		}
		prefix := []byte{prefixData, prefixSession}[rng.IntN(2)]
		c.put(&change{prefix: prefix, key: key, value: make([]byte, rng.IntN(30))})
		keys[string(prefix)+string(key)] = true
	}

	var got []string
	frozenRecords := c.freeze()
	for r := range frozenRecords.sorted() {
		got = append(got, string(r.key()))
	}
	if want := slices.Sorted(maps.Keys(keys)); !slices.Equal(got, want) {
		t.Errorf("got %d keys, want the %d written keys in sorted order", len(got), len(want))
	}
}

// After a cache miss, the caller reads the storage engine and then fills the cache with the value. The cache must drop
// that fill if a newer value was written, flushed and evicted during the read.
func TestStaleCacheFillIsDropped(t *testing.T) {
	c := newCache(256<<10, false)
	defer c.close()
	key := []byte("k")
	missPosition := c.mark()
	c.put(&change{prefix: prefixData, key: key, value: []byte("new")})
	for i, cached := 0, true; cached; _, _, cached = c.get(key) {
		i++
		c.put(&change{prefix: prefixData, key: fmt.Append(nil, i), value: make([]byte, 1000)})
		c.flushed = c.freeze().epoch
		c.evict()
	}

	c.fill(&change{prefix: prefixData, key: key, value: []byte("old")}, missPosition)
	if value, _, cached := c.get(key); cached {
		t.Errorf("the cache returned %q, want a miss because the storage engine has a newer value", value)
	}

	c.fill(&change{prefix: prefixData, key: key, value: []byte("new")}, c.mark())
	if value, _, _ := c.get(key); string(value) != "new" {
		t.Errorf("after an up-to-date fill: got value %q, want \"new\"", value)
	}
}

// The sort skips the prefix that all keys share. Here that prefix is itself a key, and may exceed sortDepthMax.
func TestFrozenRecordsWithSharedPrefixAreSorted(t *testing.T) {
	for _, prefix := range []string{"", "key:000000", strings.Repeat("k", sortDepthMax+1)} {
		c := newCache(64<<20, true)
		var got, want []string
		for _, n := range rand.New(rand.NewPCG(1, 1)).Perm(1000) {
			key := prefix + strings.TrimPrefix(fmt.Sprint(n), "0")
			c.put(&change{prefix: prefixData, key: []byte(key)})
			want = append(want, key)
		}
		frozenRecords := c.freeze()
		for r := range frozenRecords.sorted() {
			got = append(got, string(r.key()[1:]))
		}
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("prefix %.12q: got %d keys, want the %d written keys in sorted order", prefix, len(got), len(want))
		}
		c.close()
	}
}
