package kv

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
)

// TestLayeredMapMatchesPlainMap compares a layered (copy-on-write) map with a plain map under random operations:
// writes, deletes, taking and releasing read-only views, and incremental merges of the layers.
func TestLayeredMapMatchesPlainMap(t *testing.T) {
	type view struct {
		base map[string][]byte
		want map[string]string
		era  int
	}

	toStrings := func(base map[string][]byte) map[string]string {
		out := map[string]string{}
		for k, v := range base {
			out[k] = string(v)
		}
		return out
	}

	rng := rand.New(rand.NewPCG(23, 24))
	l := newLayered()
	model := map[string]string{}
	views := []view{}
	copyCount := 0

	for i := range 20_000 {
		key := fmt.Appendf(nil, "%d", rng.IntN(40))
		switch n := rng.IntN(40); {
		case n == 0:
			eraBefore := l.era
			base, eraAfter := l.freeze()
			if eraAfter != eraBefore {
				copyCount++
			}
			views = append(views, view{base, maps.Clone(model), eraAfter})
		case n <= 2 && len(views) > 0:
			viewIndex := rng.IntN(len(views))
			if v := views[viewIndex]; !maps.Equal(toStrings(v.base), v.want) {
				t.Fatalf("step %d: a view changed: got %v, want %v", i, toStrings(v.base), v.want)
			}
			l.release(views[viewIndex].era)
			views = append(views[:viewIndex], views[viewIndex+1:]...)
		case n <= 4:
			l.settle(rng.IntN(5))
		case n < 12:
			l.del(key)
			delete(model, string(key))
		default:
			value := fmt.Sprint(i)
			l.set(key, []byte(value))
			model[string(key)] = value
		}

		if value, found := l.get(key); found != (model[string(key)] != "") || string(value) != model[string(key)] {
			t.Fatalf("step %d: get(%s) = %q, want %q", i, key, value, model[string(key)])
		}
		if i%50 == 0 && !maps.Equal(toStrings(l.all()), model) {
			t.Fatalf("step %d: all() = %v, want %v", i, toStrings(l.all()), model)
		}
	}

	if copyCount == 0 {
		t.Error("freeze never copied the map, so the copy-on-write path is untested")
	}
}
