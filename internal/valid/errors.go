package valid

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Errors is a list of validation errors. The zero value is ready for use.
type Errors []error

// Check adds an error if ok is false. The message should name the field, the value and the bound.
func (e *Errors) Check(ok bool, format string, args ...any) {
	if !ok {
		*e = append(*e, fmt.Errorf(format, args...))
	}
}

// Between checks that low <= value <= high.
func (e *Errors) Between(field string, value, low, high int) {
	e.Check(value >= low && value <= high, "%s: %d, want %d to %d", field, value, low, high)
}

// OneOf checks that value is one of values.
func OneOf[T ~string](e *Errors, field string, value T, values ...T) {
	if slices.Contains(values, value) {
		return
	}
	names := make([]string, len(values))
	for i, v := range values {
		names[i] = string(v)
	}
	e.Check(false, "%s: %q, want one of %s", field, value, strings.Join(names, ", "))
}

// Err joins the errors, one per line. It returns nil if there are none.
func (e Errors) Err() error { return errors.Join(e...) }

// Rename replaces the fields in errors of the form "Field = value: want ...", so that they name the flag or the key
// that the user wrote. The name of a struct also applies to its fields: "Sizes.Min" becomes "--payload: Min".
func Rename(err error, names map[string]string) error {
	if err == nil {
		return nil
	}

	lines := strings.Split(err.Error(), "\n")
	for i, line := range lines {
		field, _, _ := strings.Cut(line, " = ")
		outer, _, isInner := strings.Cut(field, ".")
		if name, ok := names[field]; ok {
			lines[i] = name + line[len(field):]
		} else if name, ok := names[outer]; ok && isInner {
			lines[i] = name + ": " + line[len(outer)+1:]
		}
	}
	return errors.New(strings.Join(lines, "\n"))
}
