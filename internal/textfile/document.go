package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// The size limits for a file. The largest file that ships with raftmark has 4 KiB, 5 nesting levels and 200 values.
const (
	BytesMax   = 128 << 10
	NestingMax = 32
	ValuesMax  = 10_000
)

// tokensMax allows five tokens per value: the value itself, a key, a colon, a comma and a comment.
const tokensMax = 5 * ValuesMax

var (
	errTooLong    = fmt.Errorf("the file is longer than the maximum of %d KiB", BytesMax>>10)
	errTooMany    = fmt.Errorf("the file has more than the maximum of %d values", ValuesMax)
	errTooNested  = fmt.Errorf("nesting exceeds the maximum of %d levels", NestingMax)
	errMultiplied = fmt.Errorf("aliases expand to more than the maximum of %d values", ValuesMax)
	errNotUnicode = errors.New("the text is neither UTF-8 nor UTF-16: save the file as UTF-8")
	errDocuments  = errors.New("a second document begins here: a file must contain only one")
)

// Error is an error at a line of a file.
type Error struct {
	Line int // 1-based; 0 if the error has no specific line
	Err  error
}

// Error implements error. It omits the line, which each caller formats in its own way.
func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Document returns the text of a YAML or JSON file, ready for decoding. The parameter known is the highest supported
// version. Document returns an *Error if the file exceeds a limit or has an unsupported version.
func Document(raw []byte, known int) ([]byte, error) {
	if len(raw) > BytesMax {
		return nil, &Error{Err: errTooLong}
	}

	text := plainSpaces(Decode(raw))
	tokens := lexer.Tokenize(string(text))
	if err := checkTokens(tokens, !utf8.Valid(text) || bytes.IndexByte(text, 0) >= 0); err != nil {
		return nil, err
	}
	if err := checkDocuments(tokens); err != nil {
		return nil, err
	}

	root, err := parser.Parse(tokens, 0)
	if err != nil {
		return text, nil
	}
	if err := checkTree(root); err != nil {
		return nil, err
	}
	if err := checkVersion(root, known); err != nil {
		return nil, err
	}

	return text, nil
}

// noBreak matches the start of a line up to its value, including any no-break spaces.
var noBreak = regexp.MustCompile(`(?m)^[ \x{a0}]*(?:-[ \x{a0}]+)?(?:[\w.]+:)?\x{a0}*`)

// plainSpaces replaces no-break spaces, as in text copied from a web page, with the spaces that YAML expects. It leaves
// those inside values unchanged.
func plainSpaces(text []byte) []byte {
	if !bytes.Contains(text, []byte("\u00a0")) {
		return text
	}
	return noBreak.ReplaceAllFunc(text, func(start []byte) []byte {
		return bytes.ReplaceAll(start, []byte("\u00a0"), []byte(" "))
	})
}

// checkTokens rejects input that is unsafe to parse: a wrong encoding, deep nesting, or too many tokens.
func checkTokens(tokens token.Tokens, foreign bool) error {
	var columns []int // indentation of the open blocks
	brackets := 0
	for i, t := range tokens {
		if foreign && t.Type != token.CommentType && strings.ContainsAny(t.Value, "\x00\ufffd") {
			return &Error{Line: t.Position.Line, Err: errNotUnicode}
		}

		column := t.Position.Column
		switch t.Type {
		case token.SequenceStartType, token.MappingStartType:
			brackets++
		case token.SequenceEndType, token.MappingEndType:
			brackets--
		case token.MappingValueType, token.SequenceEntryType, token.MappingKeyType, token.AnchorType, token.TagType:
			if t.Type == token.MappingValueType && i > 0 {
				column = tokens[i-1].Position.Column // the key's column
			}
			for len(columns) > 0 && columns[len(columns)-1] >= column {
				columns = columns[:len(columns)-1]
			}
			if brackets == 0 {
				columns = append(columns, column)
			}
		default:
		}

		if len(columns)+brackets > NestingMax {
			return &Error{Line: t.Position.Line, Err: errTooNested}
		}
	}

	if len(tokens) > tokensMax {
		return &Error{Err: errTooMany}
	}
	return nil
}

// checkDocuments returns an *Error if anything follows the first document, even if that document is empty. Decoders
// would silently ignore the rest.
func checkDocuments(tokens token.Tokens) error {
	begun := false
	ended := false
	directive := false
	for _, t := range tokens {
		switch t.Type {
		case token.DocumentHeaderType, token.DocumentEndType:
			ended = ended || begun
			begun = true
			directive = false
		case token.DirectiveType:
			directive = true
		case token.CommentType:
		default:
			if ended {
				return &Error{Line: t.Position.Line, Err: errDocuments}
			}
			begun = begun || !directive
		}
	}

	return nil
}

// checkTree limits the number of values after alias expansion.
func checkTree(root *ast.File) error {
	for _, document := range root.Docs {
		if document.Body == nil {
			continue
		}
		w := weights{}
		switch n := w.of(document.Body); {
		case n > ValuesMax && len(w) > 0:
			return &Error{Err: errMultiplied}
		case n > ValuesMax:
			return &Error{Err: errTooMany}
		}
	}
	return nil
}

// weights maps each anchor of a document to its number of values.
type weights map[string]int

// of returns the number of values in a node after alias expansion, capped at ValuesMax+1.
func (w weights) of(node ast.Node) int {
	n := 1
	switch node := node.(type) {
	case *ast.MappingNode:
		for _, value := range node.Values {
			n = min(n+w.of(value), ValuesMax+1)
		}
	case *ast.MappingValueNode:
		n = w.of(node.Value)
		if _, merged := node.Key.(*ast.MergeKeyNode); !merged {
			n += w.of(node.Key) - 1
		}
	case *ast.SequenceNode:
		for _, value := range node.Values {
			n = min(n+w.of(value), ValuesMax+1)
		}
	case *ast.MappingKeyNode:
		n = w.of(node.Value)
	case *ast.TagNode:
		n = w.of(node.Value)
	case *ast.AnchorNode:
		name := node.Name.GetToken().Value
		w[name] = ValuesMax + 1 // an alias inside its own anchor would expand forever
		n = w.of(node.Value)
		w[name] = n
	case *ast.AliasNode:
		n = max(1, w[node.Value.GetToken().Value])
	}

	return min(n, ValuesMax+1)
}
