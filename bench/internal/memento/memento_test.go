package memento

import (
	"errors"
	"reflect"
	"testing"
)

type owner struct{ name string }

type record struct {
	owner    *owner
	zero     *float64
	rows     []int64
	empty    []string
	values   map[string]any
	byOwner  map[*owner][2]bool
	next     *record
	callback func()
	skipped  string `memento:"-"`
}

func sample(o *owner) *record {
	return &record{
		owner:   o,
		zero:    new(float64),
		rows:    []int64{-1, 1 << 40},
		empty:   []string{},
		values:  map[string]any{"f": 0.5, "s": "x", "b": true, "nil": nil},
		byOwner: map[*owner][2]bool{o: {false, true}},
		next:    &record{owner: o},
	}
}

func TestRestoreReturnsToTheSavedState(t *testing.T) {
	before := &owner{"before"}
	after := &owner{"after"}
	data, err := Save([]any{before}, sample(before))
	if err != nil {
		t.Fatal(err)
	}

	got := &record{rows: []int64{7, 8, 9}, values: map[string]any{"stale": 1}, skipped: "kept", callback: func() {}}
	if err := Restore(data, []any{after}, got); err != nil || got.callback == nil {
		t.Fatalf("got the error %v, or the function was lost", err)
	}

	want := sample(after)
	want.skipped = "kept"
	got.callback = nil
	if !reflect.DeepEqual(got, want) || got.next.owner != after {
		t.Errorf("got %+v, want %+v", got, want)
	}

	for n := range data {
		if err := Restore(data[:n], []any{after}, &record{}); err == nil {
			t.Errorf("got no error for %d of %d bytes", n, len(data))
		}
	}
}

func TestSaveRejectsAnUnknownTypeInAnInterface(t *testing.T) {
	if _, err := Save(nil, &record{values: map[string]any{"error": errors.New("x")}}); err == nil {
		t.Error("got no error")
	}
}
