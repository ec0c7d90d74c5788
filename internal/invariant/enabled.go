//go:build invariants

package invariant

// Enabled reports whether expensive checks are compiled in (build tag "invariants").
const Enabled = true

// Mangle overwrites a released buffer, to expose any use after release.
func Mangle(b []byte) {
	for i := range b {
		b[i] = 0xdb
	}
}
