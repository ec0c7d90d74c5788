package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
)

var (
	errNotUnicode = errors.New("the text is neither UTF-8 nor UTF-16 with a byte order mark: save the file as UTF-8")
	errDocuments  = errors.New("a second document begins here: a file must contain only one")
	errNoBreak    = errors.New("found a no-break space (U+00A0), as in text from a web page: replace it with a space")
	errComplexKey = errors.New("a key must be a name, not a list or a mapping")
)

const commaHint = "a comma within braces or brackets ends the value; write numbers as 0.01, 20000 or 20_000"

// Document is a parsed YAML or JSON file.
type Document struct {
	Text []byte     // as returned by Decode
	Root *yaml.Node // the top-level value

	offsets [][]int // the offset in Text of each character, by line and column; see Span
}

// Parse parses a file that contains one document. The document has no duplicate keys, and its aliases are neither
// recursive nor excessive.
func Parse(raw []byte) (*Document, error) {
	if len(raw) > BytesMax {
		return nil, errTooLong
	}

	text, err := Text(raw)
	if err != nil {
		return nil, err
	}

	values, err := parseDocuments(text)
	if err != nil {
		return nil, withHint(bytes.SplitAfter(text, []byte("\n")), err)
	}
	for i := 1; i < len(values); i++ {
		if !isBlank(values[i]) {
			return nil, &Error{Line: values[i].Line, Err: errDocuments}
		}
	}
	if len(values) == 0 || isBlank(values[0]) {
		return nil, ErrEmpty
	}

	root := values[0]
	if err := checkCollections(root); err != nil {
		return nil, err
	}
	if err := root.Decode(new(any)); err != nil { // the library checks aliases only while it decodes
		return nil, located(err)
	}
	return &Document{Text: text, Root: root}, nil
}

// Text is like [Decode], but refuses a file that is not Unicode or has a [Forbidden] character.
func Text(raw []byte) ([]byte, error) {
	text := Decode(raw)
	for i, line := range bytes.SplitAfter(text, []byte("\n")) {
		if !utf8.Valid(line) || bytes.Contains(line, []byte{0}) {
			return nil, &Error{Line: i + 1, Err: errNotUnicode}
		}
		if at := bytes.IndexFunc(line, Forbidden); at >= 0 {
			r, _ := utf8.DecodeRune(line[at:])
			return nil, &Error{Line: i + 1, Err: fmt.Errorf("found the invisible character %U: delete it", r)}
		}
	}
	return text, nil
}

// Forbidden reports whether a file must not contain a character: a control character other than a tab or a line feed,
// or a Unicode line break, which only some YAML parsers treat as one.
func Forbidden(r rune) bool {
	return (unicode.IsControl(r) && r != '\t' && r != '\n') || r == '\u2028' || r == '\u2029'
}

func isNull(node *yaml.Node) bool { return node.ShortTag() == "!!null" }

// isBlank reports whether nothing is written where a value could be.
func isBlank(node *yaml.Node) bool { return isNull(node) && node.Value == "" }

// checkCollections checks the keys and the commas of all mappings and lists in a node.
func checkCollections(node *yaml.Node) error {
	keyLines := map[string]int{}
	for i, item := range node.Content {
		if node.Style&yaml.FlowStyle != 0 && i > 0 && continuesNumber(node, i) {
			number := node.Content[i-1].Value + "," + item.Value
			return &Error{Line: item.Line, Err: fmt.Errorf("%.40q: %s", number, commaHint)}
		}
		if node.Kind == yaml.MappingNode && i%2 == 0 {
			if err := checkKey(Resolve(item), keyLines); err != nil {
				return &Error{Line: item.Line, Err: err}
			}
		}
		if err := checkCollections(item); err != nil {
			return err
		}
	}
	return nil
}

// checkKey checks the next key of a mapping, and adds it to the lines of the earlier keys.
func checkKey(key *yaml.Node, lines map[string]int) error {
	switch {
	case key.Kind != yaml.ScalarNode:
		return errComplexKey
	case key.Style == 0 && strings.HasPrefix(key.Value, "\u00a0"):
		return errNoBreak
	case lines[key.Value] != 0:
		return fmt.Errorf("the key %.80q is already defined in line %d", key.Value, lines[key.Value])
	}
	lines[key.Value] = key.Line
	return nil
}

var (
	digitsAroundComma = regexp.MustCompile(`\d,\d`)
	leadingZero       = regexp.MustCompile(`^[-+]?0[\d_]`)
)

// continuesNumber reports whether item i of a collection is the part of a number after a comma. YAML reads {loss: 0,01}
// as having an extra key without a value, and [1,000] as two items. [1,64] and {1: a,2: b} are valid.
func continuesNumber(collection *yaml.Node, i int) bool {
	before := collection.Content[i-1]
	item := collection.Content[i]
	if before.Style != 0 || item.Style != 0 || !digitsAroundComma.MatchString(before.Value+","+item.Value) {
		return false
	}
	if collection.Kind == yaml.MappingNode {
		return i%2 == 0 && isBlank(collection.Content[i+1])
	}
	adjacent := item.Line == before.Line && item.Column == before.Column+utf8.RuneCountInString(before.Value)+1
	return adjacent && leadingZero.MatchString(item.Value)
}
