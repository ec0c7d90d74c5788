package settings

import (
	"encoding"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/textfile"
)

func whole(t reflect.Type) bool { return t.Kind() == reflect.Int || t.Kind() == reflect.Int64 }

// Set parses text as a YAML value, and stores it in a field of the struct *to. key is the field's YAML path, such as
// "raft.tail_bytes_max". If once is true, Set returns an error if the field is already set.
func Set(to any, key, text string, once bool) error {
	field := reflect.ValueOf(to).Elem()
	for part := range strings.SplitSeq(key, ".") {
		field = byKey(field, part)
		if !field.IsValid() {
			return fmt.Errorf("%s: unknown node setting", key)
		}
	}

	if once && !field.IsZero() {
		return fmt.Errorf("%s: %q, but it is set already", key, text)
	}
	if plainNumber(field.Type()) && textfile.CountsBytes(key) && !isWhole(text) {
		n, ok := quantity.Bytes(text)
		if !ok {
			return fmt.Errorf("%s: %q, want a number of bytes such as 8MiB", key, text)
		}
		text = strconv.FormatInt(n, 10)
	}
	if plainNumber(field.Type()) && !isWhole(text) {
		return fmt.Errorf("%s: %q, want a whole number", key, text)
	}
	if field.Kind() == reflect.Pointer { // copies of the struct share the old value
		field.SetZero()
	}
	if err := textfile.Unmarshal([]byte(text), field.Addr().Interface()); errors.Is(err, textfile.ErrEmpty) {
		field.SetZero()
	} else if err != nil {
		return fmt.Errorf("%s: %w", key, err)
	}

	choice.Normalize(to)
	return nil
}

// isWhole reports whether text is an integer in the syntax of package quantity or of YAML, up to the maximum uint64.
func isWhole(text string) bool {
	_, is := quantity.Whole(text)
	_, err := strconv.ParseUint(text, 0, 64)
	return is || err == nil
}

// plainNumber reports whether t is an integer type without a unit.
func plainNumber(t reflect.Type) bool {
	hasUnit := t == reflect.TypeFor[time.Duration]() ||
		reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
	return !hasUnit && (whole(t) || t.Kind() == reflect.Uint64)
}

// byKey returns the struct field with the given YAML key, or the zero Value.
func byKey(of reflect.Value, key string) reflect.Value {
	if of.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	for _, field := range reflect.VisibleFields(of.Type()) { // all embedded structs are inline
		name, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		if name == key && name != "-" && name != "" {
			return of.FieldByIndex(field.Index)
		}
	}
	return reflect.Value{}
}
