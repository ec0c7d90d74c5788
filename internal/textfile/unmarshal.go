package textfile

import (
	"encoding"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/internal/quantity"
)

// ErrEmpty is returned by Unmarshal if the text contains no value.
var ErrEmpty = errors.New("the file is empty")

// Unmarshal decodes YAML text, as returned by Document, into the value *into. Unknown keys are errors. It also returns
// an *Error for input that the decoder would silently misread:
//
//   - a comma in a number, which starts another key or list item;
//   - a non-string key in a struct, which makes the decoder skip the whole struct;
//   - a fraction in an integer field, which the decoder truncates.
//
// A field with the tag unit:"share" also accepts a percentage: 1% is 0.01. An integer whose key contains the word
// "bytes" accepts a unit, as in 8MiB. A field with the tag choice accepts any letter case; see [choice.Normalize].
func Unmarshal(text []byte, into any) error {
	tokens := lexer.Tokenize(string(text))
	if err := checkCommas(tokens); err != nil {
		return err
	}

	root, err := parser.Parse(tokens, 0)
	if err != nil {
		return err
	}

	for _, document := range root.Docs {
		body := document.Body
		if body == nil || body.Type() == ast.DirectiveType {
			continue
		}

		w := walker{anchors: map[string]ast.Node{}}
		for _, node := range ast.Filter(ast.AnchorType, body) {
			if anchor, ok := node.(*ast.AnchorNode); ok {
				w.anchors[anchor.Name.GetToken().Value] = anchor.Value
			}
		}

		if err := w.walk(body, field{typ: reflect.TypeOf(into)}); err != nil {
			return err
		}
		if err := yaml.NodeToValue(body, into, yaml.Strict()); err != nil {
			return err
		}

		choice.Normalize(into)
		return nil
	}

	return ErrEmpty
}

// checkCommas rejects numbers that contain a comma. YAML would parse {loss: 0,01} as having an extra key without a
// value, and [1,000] as two items. [1,64] is a valid list, and {1: a,2: b} is a valid mapping.
func checkCommas(tokens token.Tokens) error {
	var inList []bool // stack of open brackets: true for a list, false for a mapping
	digit := func(s string, i int) bool { return i >= 0 && i < len(s) && '0' <= s[i] && s[i] <= '9' }
	for i, t := range tokens {
		switch {
		case t.Type == token.SequenceStartType, t.Type == token.MappingStartType:
			inList = append(inList, t.Type == token.SequenceStartType)
		case len(inList) == 0:
		case t.Type == token.SequenceEndType, t.Type == token.MappingEndType:
			inList = inList[:len(inList)-1]
		case t.Type == token.CollectEntryType && i+2 < len(tokens):
			before := tokens[i-1].Value
			after := tokens[i+1]
			if !digit(before, len(before)-1) || !digit(after.Origin, 0) {
				continue
			}
			split := tokens[i+2].Type != token.MappingValueType
			if inList[len(inList)-1] {
				split = after.Value[0] == '0' && digit(after.Value, 1)
			}
			if split {
				return &Error{Line: t.Position.Line, Err: fmt.Errorf("%.40q: %s", before+","+after.Value, commaHint)}
			}
		}
	}

	return nil
}

const commaHint = "a comma within braces or brackets ends the value; write numbers as 0.01, 20000 or 20_000"

// field describes the Go destination that a YAML value is decoded into.
type field struct {
	path  string // keys, joined with dots
	typ   reflect.Type
	share bool
}

// CountsBytes reports whether the last key of a path, such as raft.tail_bytes_max, names a number of bytes.
func CountsBytes(path string) bool {
	key := path[strings.LastIndex(path, ".")+1:]
	return slices.Contains(strings.Split(key, "_"), "bytes")
}

// walker checks a document against the type of its destination, and converts percentages and sizes.
type walker struct {
	anchors map[string]ast.Node
	steps   int // nodes visited; limited because aliases can form a cycle
}

var unmarshaler = reflect.TypeFor[encoding.TextUnmarshaler]()

func (w *walker) walk(node ast.Node, f field) error {
	for f.typ != nil && f.typ.Kind() == reflect.Pointer {
		f.typ = f.typ.Elem()
	}
	if f.typ == nil || reflect.PointerTo(f.typ).Implements(unmarshaler) {
		return nil
	}

	w.steps++
	if w.steps > tokensMax {
		return &Error{Err: errMultiplied}
	}

	switch node := node.(type) {
	case *ast.AnchorNode:
		return w.walk(node.Value, f)
	case *ast.TagNode:
		return w.walk(node.Value, f)
	case *ast.AliasNode:
		return w.walk(w.anchors[node.Value.GetToken().Value], f)
	case *ast.MappingNode:
		for _, value := range node.Values {
			if err := w.walk(value, f); err != nil {
				return err
			}
		}
	case *ast.MappingValueNode:
		return w.entry(node, f)
	case *ast.SequenceNode:
		if f.typ.Kind() == reflect.Slice { // otherwise the sequence holds the mappings of a merge key
			f.typ = f.typ.Elem()
		}
		for _, value := range node.Values {
			if err := w.walk(value, f); err != nil {
				return err
			}
		}
	case *ast.FloatNode:
		return checkInteger(node, node.Value, f)
	case *ast.StringNode:
		if n, ok := quantity.Share(node.Value); ok && f.share {
			node.Value = strconv.FormatFloat(n, 'f', -1, 64) // the decoder accepts a string for a float field
		} else if n, err := strconv.ParseFloat(node.Value, 64); err == nil {
			return checkInteger(node, n, f)
		} else if isInteger(f.typ) && CountsBytes(f.path) {
			return convertSize(node, f)
		}
	}

	return nil
}

// entry checks one key and its value.
func (w *walker) entry(node *ast.MappingValueNode, f field) error {
	if node.Key.IsMergeKey() {
		return w.walk(node.Value, f)
	}

	var key ast.Node = node.Key
	if explicit, ok := key.(*ast.MappingKeyNode); ok && explicit.Value != nil {
		key = explicit.Value
	}

	at := key.GetToken()
	path := strings.TrimPrefix(f.path+"."+at.Value, ".")
	if key.Type() != ast.StringType && f.typ.Kind() == reflect.Struct {
		cause := "a key must be the name of a setting"
		if node.CollectEntry != nil && node.Value.GetToken().Type == token.ImplicitNullType {
			cause = commaHint
		}
		return &Error{Line: at.Position.Line, Err: fmt.Errorf("unknown key %.80q: %s", path, cause)}
	}

	inner := fieldOf(f.typ, at.Value)
	inner.path = path
	return w.walk(node.Value, inner)
}

// convertSize replaces a size with its number of bytes. The decoder accepts a string for an integer field.
func convertSize(node *ast.StringNode, f field) error {
	n, ok := quantity.Bytes(node.Value)
	if !ok {
		return &Error{
			Line: node.GetToken().Position.Line,
			Err:  fmt.Errorf("%s: %.40q, want a number of bytes such as 8MiB", f.path, node.Value),
		}
	}

	node.Value = strconv.FormatInt(n, 10)
	return checkInteger(node, float64(n), f)
}

func isInteger(t reflect.Type) bool { return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 }

func checkInteger(node ast.Node, n float64, f field) error {
	if !isInteger(f.typ) || (n == math.Trunc(n) && math.Abs(n) < 1<<63) {
		return nil
	}
	at := node.GetToken()
	message := at.Value + ", want a whole number"
	if f.path != "" {
		message = f.path + ": " + message
	}
	return &Error{Line: at.Position.Line, Err: errors.New(message)}
}

// fieldOf returns the destination of a key. Its type is nil if the key is unknown.
func fieldOf(of reflect.Type, key string) field {
	switch of.Kind() {
	case reflect.Map:
		return field{typ: of.Elem()}
	case reflect.Struct:
		for i := range of.NumField() {
			f := of.Field(i)
			name, options, _ := strings.Cut(f.Tag.Get("yaml"), ",")
			if name == key && name != "" {
				return field{typ: f.Type, share: f.Tag.Get("unit") == "share"}
			}
			if strings.Contains(options, "inline") {
				if found := fieldOf(f.Type, key); found.typ != nil {
					return found
				}
			}
		}
	default:
	}

	return field{}
}
