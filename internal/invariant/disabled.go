//go:build !invariants

package invariant

// Enabled reports whether expensive checks are compiled in (build tag "invariants").
const Enabled = false

// Mangle overwrites a released buffer in builds with the tag "invariants", and does nothing in others.
func Mangle([]byte) {}
