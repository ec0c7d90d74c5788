package filler

import (
	"encoding/binary"
	"math/bits"
	"strings"
)

const (
	// Random masks each block with a new key.
	blockBytes = 4 << 10
	// offsetBits is the number of a key's bits that select a block of the pool, which thus fits in the L1 cache.
	offsetBits = 13
)

var pool = func() (p [1<<offsetBits + blockBytes]byte) {
	var state uint64
	for at := 0; at < len(p); at += 8 {
		state += step
		binary.LittleEndian.PutUint64(p[at:], mix(state))
	}
	return p
}()

// step and mix are the generator wyrand: its state advances by step, and mix turns a state into an output.
const step = 0xa0761d6478bd642f

func mix(state uint64) uint64 {
	high, low := bits.Mul64(state, state^0xe7037ed1a0b428db)
	return high ^ low
}

// Random fills b with incompressible bytes. Each block is a block of the pool, XORed with a random 64-bit key. That is
// several times faster than drawing a random number for each word.
func Random(b []byte, seed uint64) {
	for state := seed + step; len(b) > 0; state += step {
		key := mix(state)
		n := min(len(b), blockBytes)
		mask(b[:n], pool[key>>(64-offsetBits):], key)
		b = b[n:]
	}
}

// maskWords fills to with the bytes of from, XORed with the repeated bytes of key.
func maskWords(to, from []byte, key uint64) {
	le := binary.LittleEndian
	for ; len(to) >= 16; to, from = to[16:], from[16:] {
		le.PutUint64(to, le.Uint64(from)^key)
		le.PutUint64(to[8:], le.Uint64(from[8:])^key)
	}
	for i := range to {
		to[i] = from[i] ^ byte(key>>(i%8*8))
	}
}

// record is the JSON object that Text repeats. Each field has fieldBytes, and begins with a value of 8 bytes that Text
// replaces. The share of these bytes determines the compression ratio.
const record = `________","status":"active","customer_account":"` +
	`________","created_at":"2024-05-17","order_id":"` +
	`________","verified":true,"tags":[],"username":"` +
	`________","type":"purchase","count":1,"coupon":"` +
	`________","parent":null,"url":"https://a.test/p/` +
	`________","price":{"currency":"EUR"},"invoice":"` +
	`________","language":"en","retries":0,"device":"` +
	`________"},{"version":2,"region":"europe","id":"`

const fieldBytes = 48

// records lets Text fill most values with one copy.
var records = strings.Repeat(record, 16)

// Text fills b with text that compresses about as well as JSON documents do: fixed keys alternate with random strings.
func Text(b []byte, seed uint64) {
	const nibbles, letterA = 0x0f0f0f0f0f0f0f0f, 0x6161616161616161
	for state := seed; len(b) > 0; {
		n := copy(b, records)
		for at := 0; at+8 <= n; at += fieldBytes {
			state += step
			binary.LittleEndian.PutUint64(b[at:], mix(state)&nibbles+letterA) // letters from a to p
		}
		b = b[n:]
	}
}

// Constant fills b with the letter x.
func Constant(b []byte) {
	for filled := copy(b, "xxxxxxxxxxxxxxxx"); filled < len(b); {
		filled += copy(b[filled:], b[:filled])
	}
}
