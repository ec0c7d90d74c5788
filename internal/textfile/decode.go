package textfile

import (
	"bytes"
	"encoding"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/internal/quantity"
)

// noBreakSeparator matches a no-break space where YAML expects a space: in the indentation, or after "-" or a key.
var noBreakSeparator = regexp.MustCompile(`(?m)^ *(?:- +)?(?:-|[\w.]+: *)?\x{a0}`)

// Load parses a file, checks that its version is at most known, and decodes it into the value *into, like [Unmarshal].
func Load(raw []byte, known int, into any) (*Document, error) {
	d, err := Parse(raw)
	if err == nil {
		err = d.checkVersion(known)
	}
	if err == nil {
		err = d.decode(into)
	}
	if err == nil {
		return d, nil
	}

	// A no-break space looks like a space, so the error that it causes does not help.
	text := Decode(raw)
	if at := noBreakSeparator.FindIndex(text); at != nil {
		if line := 1 + bytes.Count(text[:at[0]], []byte("\n")); line <= ErrorLine(err) {
			return nil, &Error{Line: line, Err: errNoBreak}
		}
	}
	return nil, err
}

// Unmarshal decodes YAML text into the value *into. Unknown keys are errors, and so is input that the library would
// silently misread: a fraction for an integer, a number with a leading zero, and a missing value.
//
// A field with the tag unit:"share" also accepts a percentage: 1% is 0.01. An integer whose key contains the word
// "bytes" accepts a unit, as in 8MiB, and so does one with the tag unit:"bandwidth", as in 1Gbit/s. A field with the
// tag choice accepts any letter case; see [choice.Normalize].
func Unmarshal(text []byte, into any) error {
	d, err := Parse(text)
	if err != nil {
		return err
	}
	return d.decode(into)
}

// UnmarshalNode is like [Unmarshal], for the node that a yaml.Unmarshaler gets.
func UnmarshalNode(node *yaml.Node, into any) error { return (&Document{Root: node}).decode(into) }

func (d *Document) decode(into any) error {
	root, err := convert(d.Root, field{typ: reflect.TypeOf(into).Elem(), required: true})
	if err != nil {
		return err
	}
	if err := root.Decode(into); err != nil {
		return located(err)
	}

	choice.Normalize(into)
	return nil
}

// convert checks a node against its destination, and returns a copy with plain numbers and without aliases.
func convert(node *yaml.Node, f field) (*yaml.Node, error) {
	converted := *Resolve(node)
	if f.typ.Kind() == reflect.Pointer {
		f.typ = f.typ.Elem()
		f.required = true // for a section, even {} differs from its absence
	}

	var err error
	switch {
	case f.typ.Kind() == reflect.Interface:
	case isNull(&converted):
		err = convertNull(&converted, f)
	case f.implements(reflect.TypeFor[yaml.Unmarshaler]()):
		err = located(reflect.New(f.typ).Interface().(yaml.Unmarshaler).UnmarshalYAML(&converted))
	case converted.Kind != f.nodeKind():
		err = f.mismatch(&converted)
	case converted.Kind == yaml.MappingNode:
		return &converted, convertEntries(&converted, f)
	case converted.Kind == yaml.SequenceNode:
		f.typ = f.typ.Elem()
		f.required = true // the library drops an item without a value
		return &converted, convertItems(&converted, f)
	default:
		err = convertScalar(&converted, f)
	}

	if err != nil {
		return nil, f.errorAt(node, err)
	}
	return &converted, nil
}

func convertItems(list *yaml.Node, item field) (err error) {
	list.Content = slices.Clone(list.Content)
	for i, node := range list.Content {
		if list.Content[i], err = convert(node, item); err != nil {
			return err
		}
	}
	return nil
}

func convertEntries(mapping *yaml.Node, f field) (err error) {
	mapping.Content = slices.Clone(mapping.Content)
	for entry := range slices.Chunk(mapping.Content, 2) {
		key := Resolve(entry[0])
		value, known := f.child(key.Value)
		switch {
		case key.ShortTag() == "!!merge":
			value = f
			if entry[1].Kind == yaml.SequenceNode {
				value.typ = reflect.SliceOf(f.typ)
			}
		case !known:
			return f.errorAt(entry[0], fmt.Errorf("%w %.80q", ErrUnknownKey, key.Value))
		case f.typ.Kind() == reflect.Map:
			if entry[0], err = convert(key, field{path: f.path, typ: f.typ.Key(), required: true}); err != nil {
				return err
			}
		}

		if entry[1], err = convert(entry[1], value); err != nil {
			return err
		}
	}
	return nil
}

// convertNull handles a missing value, for which the library would keep the default. Only free text and collections may
// be empty. Where text is required, null is a word, as in "machine: null".
func convertNull(node *yaml.Node, f field) error {
	isText := f.typ.Kind() == reflect.String
	switch {
	case isText && f.required && node.Value != "":
		node.Tag = "!!str"
	case f.required && f.nodeKind() == yaml.MappingNode:
		return errors.New("no value, want a mapping; {} selects the defaults")
	case f.required, !isText && f.nodeKind() == yaml.ScalarNode:
		return fmt.Errorf("no value, want %s", f.want())
	}
	return nil
}

// convertScalar rewrites a scalar in the notation of the library, and checks that it fits its destination.
func convertScalar(node *yaml.Node, f field) error {
	target := reflect.New(f.typ)
	if parser, ok := target.Interface().(encoding.TextUnmarshaler); ok {
		return parser.UnmarshalText([]byte(node.Value))
	}

	mismatch := f.mismatch(node)
	switch value := target.Elem(); {
	case f.typ == reflect.TypeFor[time.Duration]():
		node.Tag = "!!str"
	case value.CanInt(), value.CanUint(), value.CanFloat():
		if leadingZero.MatchString(node.Value) {
			return fmt.Errorf("%.40q could be octal or decimal: remove the leading zero", node.Value)
		}
		if quantity.DottedThousands(node.Value) && !value.CanFloat() {
			return fmt.Errorf("%q is ambiguous: write a whole number without a dot, such as 10 or 10_000", node.Value)
		}

		number := plainNumber(node.Value, f)
		*node = yaml.Node{Kind: yaml.ScalarNode, Tag: tagOf(number), Value: number, Line: node.Line}
		if node.Tag != "!!int" && (node.Tag != "!!float" || !value.CanFloat()) {
			return mismatch // the library would truncate 2.5 to 2
		}
	}

	if node.Decode(target.Interface()) != nil {
		return mismatch
	}
	return nil
}

// tagOf returns the type that text has without quotes, such as !!int, or "" if it is not one scalar.
func tagOf(text string) string {
	values, err := parseDocuments([]byte(text))
	if err != nil || len(values) != 1 || values[0].Value != text {
		return ""
	}
	return values[0].ShortTag()
}

// plainNumber returns a number without a unit. It returns other text unchanged.
func plainNumber(text string, f field) string {
	if n, ok := quantity.Share(text); ok && f.unit == "share" {
		return strconv.FormatFloat(n, 'g', -1, 64)
	}
	if n, ok := quantity.BytesPerSecond(text); ok && f.unit == "bandwidth" {
		return strconv.FormatFloat(n, 'f', 0, 64)
	}
	if n, ok := quantity.Bytes(text); ok && CountsBytes(f.path) {
		return strconv.FormatInt(n, 10)
	}
	if n, ok := quantity.Whole(text); ok { // such as 1e6
		return strconv.FormatInt(n, 10)
	}
	return text
}

// CountsBytes reports whether the last key of a path, such as raft.tail_bytes_max, names a number of bytes.
func CountsBytes(path string) bool {
	key := path[strings.LastIndex(path, ".")+1:]
	return slices.Contains(strings.Split(key, "_"), "bytes")
}
