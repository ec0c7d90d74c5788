package transportkind

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// Setting is one field of a [Tuning].
type Setting struct {
	Key        string // in node files and scenarios
	Field      string // in Go
	Transports Names  // the transports that support it
	Value      reflect.Value
	Default    reflect.Value
}

// Settings lists the fields of *t. Setting their values changes *t.
func Settings(t *Tuning) (settings []Setting) {
	defaults := reflect.ValueOf(WithDefaults(Tuning{}))
	for field, value := range reflect.ValueOf(t).Elem().Fields() {
		key, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		settings = append(settings, Setting{
			Key:        key,
			Field:      field.Name,
			Transports: strings.Split(field.Tag.Get("only"), ","),
			Value:      value,
			Default:    defaults.FieldByIndex(field.Index),
		})
	}
	return settings
}

// TuningKeys returns the keys of the fields of [Tuning].
func TuningKeys() (keys []string) {
	for _, s := range Settings(&Tuning{}) {
		keys = append(keys, s.Key)
	}
	return keys
}

// StackKeys returns the keys that a stack, such as quic/fec, sets together with its transport. Compression is
// independent of the stack, so that compared stacks share it.
func StackKeys() []string {
	return slices.DeleteFunc(TuningKeys(), func(key string) bool { return key == "compression" })
}

// Supports reports whether the setting applies to the transport.
func (k Kind) Supports(s Setting) bool { return slices.Contains(s.Transports, k.Name) }

// CheckSupport returns the settings that differ from their defaults, although the transport would ignore them.
func (k Kind) CheckSupport(t Tuning) (found Violations) {
	t = WithDefaults(t)
	for _, s := range Settings(&t) {
		if k.Supports(s) || s.Value.Equal(s.Default) {
			continue
		}

		want := fmt.Sprint(s.Default)
		if want == "" {
			want = "the default"
		}
		found.add(s, fmt.Sprintf("%s unless transport is %s", want, s.Transports.Or()))
	}
	return found
}

// Violation is an invalid setting. Node files, scenarios and Go options each word it in their own way.
type Violation struct {
	Key   string // as in [Setting]
	Field string // as in [Setting]
	Value string // quoted if it is text
	Want  string
}

// Violations lists invalid settings.
type Violations []Violation

func (v *Violations) add(s Setting, want string) {
	value := fmt.Sprint(s.Value)
	if s.Value.Kind() == reflect.String {
		value = strconv.Quote(value)
	}
	*v = append(*v, Violation{Key: s.Key, Field: s.Field, Value: value, Want: want})
}

// check adds a violation unless ok. field points to a field of *t.
func (v *Violations) check(ok bool, t *Tuning, field any, want string, args ...any) {
	if ok {
		return
	}
	settings := Settings(t)
	i := slices.IndexFunc(settings, func(s Setting) bool { return s.Value.Addr().Interface() == field })
	v.add(settings[i], fmt.Sprintf(want, args...))
}
