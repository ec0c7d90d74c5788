package textfile

import (
	"cmp"
	"encoding"
	"fmt"
	"reflect"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"
)

// field describes the Go value that corresponds to a YAML node.
type field struct {
	path     string // keys, joined with dots
	typ      reflect.Type
	unit     string // "share" accepts a percentage, and "bandwidth" a unit such as Gbit/s
	required bool   // its value must not be missing
}

// child returns the field of a key in a map or a struct.
func (f field) child(key string) (child field, known bool) {
	child.path = strings.TrimPrefix(f.path+"."+key, ".")
	if f.typ.Kind() == reflect.Map {
		child.typ = f.typ.Elem()
		return child, true
	}

	for _, member := range reflect.VisibleFields(f.typ) { // all embedded structs are inline
		if name, _, _ := strings.Cut(member.Tag.Get("yaml"), ","); name == key && name != "" && name != "-" {
			child.typ = member.Type
			child.unit = member.Tag.Get("unit")
			child.required = member.Tag.Get("choice") != ""
			return child, true
		}
	}
	return child, false
}

func (f field) implements(iface reflect.Type) bool { return reflect.PointerTo(f.typ).Implements(iface) }

func (f field) parsesText() bool { return f.implements(reflect.TypeFor[encoding.TextUnmarshaler]()) }

// nodeKind returns the kind of node that holds the field.
func (f field) nodeKind() yaml.Kind {
	switch kind := f.typ.Kind(); {
	case f.parsesText():
	case kind == reflect.Struct, kind == reflect.Map:
		return yaml.MappingNode
	case kind == reflect.Slice:
		return yaml.SequenceNode
	}
	return yaml.ScalarNode
}

// want describes the values that the field accepts, without Go's terms.
func (f field) want() string {
	switch value := reflect.Zero(f.typ); {
	case f.parsesText():
		return "a single value"
	case f.nodeKind() == yaml.MappingNode:
		return "a mapping"
	case f.nodeKind() == yaml.SequenceNode:
		return "a list"
	case f.typ == reflect.TypeFor[time.Duration]():
		return "a duration such as 250ms or 10s"
	case f.unit == "bandwidth":
		return "a bandwidth such as 100MB/s or 1Gbit/s"
	case value.CanInt() && CountsBytes(f.path):
		return "a number of bytes such as 8MiB"
	case value.CanInt():
		return "a whole number"
	case value.CanUint():
		return fmt.Sprintf("a whole number from 0 to 2^%d-1", f.typ.Bits())
	case value.CanFloat():
		return "a number"
	case value.Kind() == reflect.Bool:
		return "true or false"
	}
	return "text"
}

// mismatch returns the error for a node that the field does not accept.
func (f field) mismatch(node *yaml.Node) error {
	return fmt.Errorf("%s, want %s", Describe(node), f.want())
}

// Describe returns a node as an error message shows it.
func Describe(node *yaml.Node) string {
	switch {
	case node.Kind == yaml.MappingNode:
		return "a mapping"
	case node.Kind == yaml.SequenceNode:
		return "a list"
	case isNull(node):
		return "no value"
	case node.Style == 0 && (node.Tag == "!!int" || node.Tag == "!!float"):
		return fmt.Sprintf("%.80s", node.Value)
	}
	return fmt.Sprintf("%.80q", node.Value)
}

// errorAt adds the field's path to an error, and the node's line unless the error has a line.
func (f field) errorAt(node *yaml.Node, err error) error {
	line := cmp.Or(ErrorLine(err), node.Line)
	if f.path != "" {
		err = fmt.Errorf("%s: %w", strings.ReplaceAll(f.path, "\n", `\n`), err)
	}
	return &Error{Line: line, Err: err}
}
