package loadgen

// IDBytes is the length of the ID that starts each written value: 6 hex digits for the run and 10 for the operation.
const IDBytes = 16

const keyDigits = 12

// counterKeys is the offset of the key numbers that INCR uses. Counters hold plain numbers without an ID.
const counterKeys = 900_000_000_000

// IsCounter reports whether key number n is a counter, which only INCR writes.
func IsCounter(n uint64) bool { return n >= counterKeys && n < counterKeys+KeysMax }

// HashedKeys is the size of the range over which key numbers are scattered. It lies below the counters.
const HashedKeys = PreloadSeq

// Inserted returns the number of the key that operation seq writes with KeysSequential or KeysHashed.
func (w Workload) Inserted(seq uint64) uint64 { return w.nthKey(w.preloaded() + seq) }

// preloaded returns the number of keys that exist before the first operation.
func (w Workload) preloaded() uint64 {
	if !w.Preload {
		return 0
	}
	return uint64(w.Keys)
}

// The factors of nthKey, and their inverses modulo 2^64.
var (
	scatterFactors  = [...]uint64{0xbf58476d1ce4e5b9, 0x94d049bb133111eb}
	scatterInverses = [...]uint64{0x96de1b173f119089, 0x319642b2d24d8ec3}
)

func (w Workload) scatters() bool {
	return w.KeyDist == KeysHashed || (w.Scatter && w.KeyDist != KeysSequential)
}

// nthKey returns the number of the key at position n in the order of insertion.
func (w Workload) nthKey(n uint64) uint64 {
	if !w.scatters() {
		return n
	}
	// Each step is a bijection on the numbers below HashedKeys, so no two writes share a key.
	for _, odd := range scatterFactors {
		n = (n + 1) * odd % HashedKeys
		n ^= n >> 20
	}
	return n
}

// position is the inverse of nthKey.
func (w Workload) position(key uint64) uint64 {
	if !w.scatters() || key >= HashedKeys {
		return key
	}
	for i := len(scatterInverses) - 1; i >= 0; i-- {
		key ^= key >> 20 // its own inverse, because a key has fewer than 40 bits
		key = (key*scatterInverses[i] - 1) % HashedKeys
	}
	return key
}

// Key returns the key with number n.
func (w Workload) Key(n uint64) string { return string(appendKey(make([]byte, 0, 64), w.KeyPrefix, n)) }

func appendKey(b []byte, prefix string, n uint64) []byte {
	b = append(b, prefix...)
	return appendDigits(b, n, keyDigits, 10)
}

// appendDigits appends the last digits of n, at most 16, with leading zeros. base is 10 or 16. Dividing by a variable
// would be several times slower.
func appendDigits(b []byte, n uint64, digits int, base uint64) []byte {
	at := len(b)
	b = append(b, "0000000000000000"[:digits]...)
	for i := at + digits - 1; i >= at && n > 0; i-- {
		if base == 10 {
			b[i], n = '0'+byte(n%10), n/10
		} else {
			b[i], n = "0123456789abcdef"[n%16], n/16
		}
	}
	return b
}

func parseDigits(b []byte, base uint64) (n uint64, ok bool) {
	for _, c := range b {
		digit := base
		if c >= '0' && c <= '9' {
			digit = uint64(c - '0')
		} else if c >= 'a' {
			digit = uint64(c-'a') + 10
		}
		if digit >= base {
			return 0, false
		}
		n = n*base + digit
	}
	return n, true
}

// KeyNumber is the inverse of Workload.Key.
func KeyNumber(key []byte) (n uint64, ok bool) {
	if len(key) < keyDigits {
		return 0, false
	}
	return parseDigits(key[len(key)-keyDigits:], 10)
}

// RunID derives the 24-bit run ID from a seed. Every value written in the run starts with this ID.
func RunID(seed uint64) uint64 { return scramble(seed) >> 40 }

// ValueID parses the ID at the start of a value: the run and the operation that wrote it.
func ValueID(value []byte) (run, seq uint64, ok bool) {
	if len(value) < IDBytes {
		return 0, 0, false
	}
	run, okRun := parseDigits(value[:6], 16)
	seq, okSeq := parseDigits(value[6:IDBytes], 16)
	return run, seq, okRun && okSeq
}

// FormatValueID formats an ID as it appears in values and history files.
func FormatValueID(run, seq uint64) string {
	return string(appendValueID(make([]byte, 0, IDBytes), run, seq))
}

func appendValueID(b []byte, run, seq uint64) []byte {
	return appendDigits(appendDigits(b, run, 6, 16), seq, IDBytes-6, 16)
}

// scramble is the finalizer of splitmix64: neighboring inputs give unrelated outputs.
func scramble(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
