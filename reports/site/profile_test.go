package site

import (
	"bytes"
	"runtime/pprof"
	"strings"
	"testing"
)

// A rewritten profile must still be one, and a change of its paths must be reversible.
func FuzzRewriteProfile(f *testing.F) {
	var stored bytes.Buffer
	if err := pprof.Lookup("goroutine").WriteTo(&stored, 0); err != nil {
		f.Fatal(err)
	}
	seed, err := unpack(stored.Bytes())
	if err != nil {
		f.Fatal(err)
	}
	same := func(path string) string { return path }
	if got, err := rewriteProfile(seed, same); err != nil || !bytes.Equal(got, seed) {
		f.Fatalf("a real profile changed without a replacement: %v", err)
	}

	f.Add(seed)
	f.Fuzz(func(t *testing.T, data []byte) {
		want, err := rewriteProfile(data, same)
		if err != nil {
			return
		}
		prefix := strings.Repeat("/long", 40)
		longer, _ := rewriteProfile(data, func(path string) string { return prefix + path })
		got, err := rewriteProfile(longer, func(path string) string { return strings.TrimPrefix(path, prefix) })
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	})
}
