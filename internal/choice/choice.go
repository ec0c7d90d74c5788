package choice

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Match returns the name that equals text in any letter case, or else text. An exact match takes precedence.
func Match[T ~string](text T, names ...T) T {
	i := slices.IndexFunc(names, func(name T) bool { return strings.EqualFold(string(name), string(text)) })
	if i < 0 || slices.Contains(names, text) {
		return text
	}
	return names[i]
}

// Normalize converts the choices in the value that v points to, at any depth. A choice is a string field with a tag:
//
//	choice:"EIO,ENOSPC"  these values are choices; any other value is left unchanged, so an error shows it as typed
//	choice:"lower"       the valid values are not listed, but all are lower-case names
func Normalize(v any) { normalize(reflect.ValueOf(v), "") }

func normalize(v reflect.Value, tag string) {
	switch v.Kind() {
	case reflect.Pointer:
		normalize(v.Elem(), tag)
	case reflect.Slice:
		for i := range v.Len() {
			normalize(v.Index(i), tag)
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem() // a map's values are not addressable
			value.Set(v.MapIndex(key))
			normalize(value, tag)
			if !reflect.DeepEqual(value.Interface(), v.MapIndex(key).Interface()) {
				v.SetMapIndex(key, value)
			}
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() && f.Tag.Get("yaml") != "-" {
				normalize(v.Field(i), f.Tag.Get("choice"))
			}
		}
	case reflect.String:
		if text := canonical(v.String(), tag); text != v.String() { // copies of a struct can share a slice
			v.SetString(text)
		}
	default:
	}
}

// plainName matches the possible names of a congestion control algorithm, which Linux limits to 15 characters, and the
// other short keywords with the tag "lower". Any other text is left as typed, for the error message.
var plainName = regexp.MustCompile(`^[\w-]{1,15}$`)

func canonical(text, tag string) string {
	switch tag {
	case "lower":
		if !plainName.MatchString(text) {
			return text
		}
		return strings.ToLower(text)
	default:
		return Match(text, strings.Split(tag, ",")...)
	}
}

// Spelling returns the canonical spelling of text whose destination is not known to be a choice, such as the value of
// an axis. That is its lower case, if parse gives the same result for both. A quantity such as 5K keeps its spelling.
func Spelling[T any](text string, parse func(string) (T, error)) string {
	lower := strings.ToLower(text)
	if lower == text || !unicode.IsLetter(rune(text[0])) {
		return text
	}
	given, err := parse(text)
	if other, otherErr := parse(lower); err != nil || otherErr != nil || !reflect.DeepEqual(given, other) {
		return text
	}
	return lower
}

// Untagged returns the YAML keys in t that hold text but are not choices. Tests compare them with a list of free text,
// so that a new choice cannot lack its tag.
func Untagged(t reflect.Type) (keys []string) {
	for f := range t.Fields() {
		key, _, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		of := f.Type
		for of.Kind() == reflect.Pointer || of.Kind() == reflect.Slice || of.Kind() == reflect.Map {
			of = of.Elem()
		}
		switch {
		case !f.IsExported() || key == "-" || f.Tag.Get("choice") != "":
		case of.Kind() == reflect.Struct:
			keys = append(keys, Untagged(of)...)
		case of.Kind() == reflect.String:
			keys = append(keys, key)
		}
	}

	slices.Sort(keys)
	return slices.Compact(keys)
}
