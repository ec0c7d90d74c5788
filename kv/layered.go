package kv

import (
	"bytes"
	"maps"
	"slices"
)

// layered is a map with cheap point-in-time views. While a view is open, the base map is read-only and changes go to an
// overlay. Values are immutable.
type layered struct {
	base    map[string][]byte
	overlay map[string]write
	// views counts the open views of base. Invariant: while views > 0, changes are written to the overlay.
	views int
	// era is incremented each time base is replaced by a copy.
	era int
}

// write is the latest change to a key: a new value or a deletion.
type write struct {
	value   []byte
	removed bool
}

func newLayered() *layered { return &layered{base: map[string][]byte{}} }

func (l *layered) get(key []byte) (value []byte, found bool) {
	if len(l.overlay) > 0 {
		if w, ok := l.overlay[string(key)]; ok {
			return w.value, !w.removed
		}
	}
	value, found = l.base[string(key)]
	return value, found
}

func (l *layered) set(key, value []byte) {
	if l.views > 0 {
		l.overlay[string(key)] = write{value: value}
		return
	}
	if len(l.overlay) > 0 {
		delete(l.overlay, string(key))
	}
	l.base[string(key)] = value
}

func (l *layered) del(key []byte) {
	if l.views > 0 {
		l.overlay[string(key)] = write{removed: true}
		return
	}
	if len(l.overlay) > 0 {
		delete(l.overlay, string(key))
	}
	delete(l.base, string(key))
}

// freeze opens a view. If the overlay is empty, nothing is copied. Otherwise freeze merges the overlay into the base,
// and copies the base first if an earlier view is still open.
func (l *layered) freeze() (base map[string][]byte, era int) {
	switch {
	case l.views == 0:
		l.settle(len(l.overlay))
		l.overlay = map[string]write{}
	case len(l.overlay) > 0:
		l.base = maps.Clone(l.base)
		l.views = 0
		l.era++
		l.settle(len(l.overlay))
		l.overlay = map[string]write{}
	}
	l.views++
	return l.base, l.era
}

// release closes a view. era is the value that freeze returned for that view.
func (l *layered) release(era int) {
	if era == l.era {
		l.views--
	}
}

// settle merges up to n changes from the overlay into the base, in any order, and reports whether more remain. It does
// nothing while views are open.
func (l *layered) settle(n int) (more bool) {
	if l.views > 0 {
		return false
	}

	for key, w := range l.overlay {
		if n == 0 {
			return true
		}
		n--
		if w.removed {
			delete(l.base, key)
		} else {
			l.base[key] = w.value
		}
		delete(l.overlay, key)
	}

	return false
}

// sorted calls yield for each key of base in order, with prefix prepended. yield must not retain key or value.
func sorted(base map[string][]byte, prefix []byte, yield func(key, value []byte) error) error {
	key := bytes.Clone(prefix)
	for _, k := range slices.Sorted(maps.Keys(base)) {
		key = append(key[:len(prefix)], k...)
		if err := yield(key, base[k]); err != nil {
			return err
		}
	}
	return nil
}

// all returns the base merged with the overlay. The result is read-only, and valid until the next change.
func (l *layered) all() map[string][]byte {
	if len(l.overlay) == 0 {
		return l.base
	}
	merged := layered{base: maps.Clone(l.base), overlay: maps.Clone(l.overlay)}
	merged.settle(len(merged.overlay))
	return merged.base
}
