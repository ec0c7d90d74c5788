// Package memento saves and restores the state of Go values, including their unexported fields. An experiment with a
// budget uses it to return to its last complete round, whatever its kind has accumulated.
//
//	data, err := memento.Save(shared, &a, &b)
//	err = memento.Restore(data, shared, &a, &b)
//
// The encoding has no field names, so only the same build can restore it.
//
//  1. A pointer that is listed in shared is saved as its position in that list, and is not followed. All other pointers
//     must form a tree.
//  2. Restore leaves functions, channels and fields with the tag `memento:"-"` as they are. It restores a pointer's
//     target in place, and replaces slices and maps, in whose elements such fields are therefore zero.
//  3. An interface must be nil, or hold a bool, float64, int, int64 or string.
//  4. No other goroutine may use the values during a call.
package memento
