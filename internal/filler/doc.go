// Package filler generates the bytes of the values that a benchmark writes.
//
// The bytes depend only on a seed. No stretch of them repeats under another seed, so a compressor with a long window,
// or a store that deduplicates blocks, gains no more from many values than from real data. The functions run on the
// load generator's thread, and are therefore built for speed. They are not cryptographic.
package filler
