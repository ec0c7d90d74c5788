package filler

import (
	"bytes"
	"compress/flate"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"
)

// values returns consecutive values of the given size, each with its own seed.
func values(fill func([]byte, uint64), size, total int) []byte {
	seeds := rand.NewPCG(1, 2)
	all := make([]byte, total)
	for value := range slices.Chunk(all, size) {
		fill(value, seeds.Uint64())
	}
	return all
}

func compressionRatio(t *testing.T, data []byte) float64 {
	t.Helper()
	var compressed bytes.Buffer
	w, err := flate.NewWriter(&compressed, flate.DefaultCompression)
	if err != nil {
		t.Fatal(err)
	}
	_, _ = w.Write(data) // a buffer does not fail
	_ = w.Close()
	return float64(len(data)) / float64(compressed.Len())
}

// repeats counts the stretches of 8 bytes, at any offset, that have appeared earlier.
func repeats(data []byte) int {
	words := make([]uint64, len(data)-7)
	for at := range words {
		words[at] = binary.LittleEndian.Uint64(data[at:])
	}
	slices.Sort(words)
	return len(words) - len(slices.Compact(words))
}

func TestRandomValuesNeitherCompressNorRepeat(t *testing.T) {
	for _, size := range []int{1, 63, 112, 4080, 1 << 17} {
		data := values(Random, size, 1<<18)
		if ratio, n := compressionRatio(t, data), repeats(data); ratio > 1 || n > 0 {
			t.Errorf("values of %d bytes: got the ratio %.3f and %d repeats, want at most 1 and none", size, ratio, n)
		}
	}
}

func TestTextCompressesLikeJSON(t *testing.T) {
	data := values(Text, 4080, 1<<18)
	if one, all := compressionRatio(t, data[:4080]), compressionRatio(t, data); one < 4 || all > 9 {
		t.Errorf("got the ratio %.1f for one value and %.1f for all, want both from 4 to 9", one, all)
	}

	// A long window finds nothing but the keys: no field repeats with its value.
	seen := map[string]bool{}
	for field := range slices.Chunk(data, fieldBytes) {
		seen[string(field)] = true
	}
	if fields := len(data) / fieldBytes; len(seen) < fields {
		t.Errorf("got %d different fields of %d", len(seen), fields)
	}
}

// The generator reuses its buffers, and regenerates the value that a CAS expects.
func TestEachByteDependsOnlyOnTheSeed(t *testing.T) {
	constant := func(b []byte, _ uint64) { Constant(b) }
	for i, fill := range []func([]byte, uint64){Random, Text, constant} {
		for size := range 2 * len(record) {
			clean := make([]byte, size)
			used := bytes.Repeat([]byte{0xff}, size)
			fill(clean, 7)
			fill(used, 7)
			if !bytes.Equal(clean, used) {
				t.Fatalf("filler %d: got %q and %q from one seed", i, clean, used)
			}
		}
	}
}

// A seed gives the same values on every architecture.
func TestMaskEqualsItsPortableForm(t *testing.T) {
	for size := range 300 {
		got := make([]byte, size+1) // the last byte must remain 0
		want := make([]byte, size+1)
		mask(got[:size], pool[size:], step)
		maskWords(want[:size], pool[size:], step)
		if !bytes.Equal(got, want) {
			t.Fatalf("%d bytes: got %x, want %x", size, got, want)
		}
	}
}
