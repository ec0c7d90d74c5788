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

// fieldError is an error whose field [Rename] can replace.
type fieldError struct{ field, problem string }

func (e fieldError) Error() string { return e.field + " = " + e.problem }

// Field is like Check, for the message "field = ..." whose field [Rename] can replace.
func (e *Errors) Field(ok bool, field, format string, args ...any) {
	if !ok {
		*e = append(*e, fieldError{field, fmt.Sprintf(format, args...)})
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

// Rename replaces the names of the fields in joined errors, so that they name the flag or the key that the user wrote.
// The name of a struct also applies to its fields: "Sizes.Min" becomes "--payload: Min".
func Rename(err error, names map[string]string) error {
	switch err := err.(type) { //nolint:errorlint // a wrapper's text already has the old name
	case interface{ Unwrap() []error }:
		var renamed Errors
		for _, one := range err.Unwrap() {
			renamed = append(renamed, Rename(one, names))
		}
		return renamed.Err()
	case fieldError:
		outer, inner, isInner := strings.Cut(err.field, ".")
		if name, ok := names[err.field]; ok {
			err.field = name
		} else if name, ok := names[outer]; ok && isInner {
			err.field = name + ": " + inner
		}
		return err
	}
	return err
}
