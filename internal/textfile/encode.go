package textfile

import (
	"bytes"
	"errors"
	"reflect"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Encode returns the YAML tree of a value, for [Format]. It spells values as all releases do, because an earlier
// release compares scenarios as text.
func Encode(v any) (*yaml.Node, error) {
	// Node.Encode writes text and parses it again. Flow style makes it quote a text of several lines, which it would
	// corrupt as a block that begins with white space.
	var wrapper yaml.Node
	if err := wrapper.Encode(struct {
		Value any `yaml:"value,flow"`
	}{v}); err != nil {
		return nil, err
	}

	root := Find(&wrapper, "value")
	respell(root, field{typ: reflect.TypeOf(v)})
	return root, nil
}

// respell selects block style and double quotes. It gives every float a decimal point and no exponent, so that it is
// still a float if it is decoded without a type.
func respell(node *yaml.Node, f field) {
	if f.typ.Kind() == reflect.Pointer {
		f.typ = f.typ.Elem()
	}

	for i, child := range node.Content {
		if f.implements(reflect.TypeFor[yaml.Marshaler]()) { // its children are not those of its type
			break
		}
		if node.Kind == yaml.SequenceNode {
			respell(child, field{typ: f.typ.Elem()})
		} else if i%2 == 1 {
			value, _ := f.child(node.Content[i-1].Value) // the key comes from the type
			respell(child, value)
		}
	}

	node.Style = blockStyle(node)
	if n, err := strconv.ParseFloat(node.Value, 64); err == nil && f.typ == reflect.TypeFor[float64]() {
		node.Tag = "!!float"
		node.Value = strconv.FormatFloat(n, 'f', -1, 64)
		if !strings.Contains(node.Value, ".") {
			node.Value += ".0"
		}
	}
}

// blockStyle returns the style of a node outside of braces and brackets, where fewer texts need quotes.
func blockStyle(node *yaml.Node) yaml.Style {
	if node.Kind != yaml.ScalarNode || node.Style == 0 {
		return 0
	}

	alone, _ := yaml.Marshal(node.Value) // cannot fail for a string
	switch {
	case string(alone) == node.Value+"\n":
		return 0
	case strings.Contains(node.Value, "\n") && strings.TrimLeft(node.Value, " \t\n") == node.Value:
		return yaml.LiteralStyle
	}
	return yaml.DoubleQuotedStyle
}

// Format returns a value or a *yaml.Node as the text of a file.
func Format(v any) ([]byte, error) {
	var text bytes.Buffer
	encoder := yaml.NewEncoder(&text)
	encoder.SetIndent(2)
	err := errors.Join(encoder.Encode(v), encoder.Close())
	return text.Bytes(), err
}
