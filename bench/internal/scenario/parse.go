package scenario

import (
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/raftmark/raftmark/internal/textfile"
)

// Error is an error in a scenario file, with its location.
type Error struct {
	File string // the file name that the caller passed
	Line int    // 1-based; 0 if the error has no specific line
	Err  error
}

// Error implements error.
func (e *Error) Error() string {
	if e.Line == 0 {
		return fmt.Sprintf("%s: %v", e.File, e.Err)
	}
	return fmt.Sprintf("%s:%d: %v", e.File, e.Line, e.Err)
}

// Unwrap returns the underlying error.
func (e *Error) Unwrap() error { return e.Err }

// Parse parses a scenario. file is the file name used in error messages. Unknown keys are errors. All invalid values
// are reported together, each with its line number.
func Parse(file string, text []byte) (Scenario, error) {
	s, _, err := Source{Name: file, Text: text}.Load(nil)
	return s, err
}

// scenarioVersion is the newest supported version of the scenario file format; see package textfile.
const scenarioVersion = 1

// scenarioFile is the top-level structure of a scenario file.
type scenarioFile struct {
	Version  int `yaml:"version"`
	Scenario `yaml:",inline"`
}

func decodeScenario(text []byte) (Scenario, error) {
	s := scenarioFile{Scenario: Default()}
	if err := textfile.Unmarshal(text, &s); err != nil {
		return s.Scenario, err
	}
	s.Load.AllowMisses = s.Load.AllowMisses || declinesPreload(text, s.Load)
	s.normalize()
	return s.Scenario, s.markExplicitLinks(text)
}

// Marshal encodes s as YAML that Parse accepts.
func Marshal(s Scenario) ([]byte, error) {
	text, err := yaml.MarshalWithOptions(s, yaml.IndentSequence(true), marshalLinks)
	if err != nil {
		return nil, fmt.Errorf("encode scenario: %w", err)
	}
	if Foreign(s) {
		return withoutNodes(text, PlacementOf(s))
	}
	return text, nil
}

// atLine reduces a decoder error, which includes a source excerpt, to one line with a location.
func atLine(file string, err error) error {
	var unit *unitError
	if errors.As(err, &unit) {
		return &Error{File: file, Line: unit.line, Err: unit}
	}

	var fault *textfile.Error
	if errors.As(err, &fault) {
		return &Error{File: file, Line: fault.Line, Err: fault.Err}
	}

	var kind *yaml.TypeError
	if errors.As(err, &kind) && kind.Token != nil && kind.Token.Position != nil {
		return &Error{File: file, Line: kind.Token.Position.Line, Err: wrongKind(kind)}
	}

	var positioned yaml.Error
	if errors.As(err, &positioned) {
		line := 0
		if at := positioned.GetToken(); at != nil && at.Position != nil {
			line = at.Position.Line
		}
		return &Error{File: file, Line: line, Err: errors.New(firstLine(positioned.GetMessage()))}
	}
	return &Error{File: file, Err: errors.New(firstLine(err.Error()))}
}

// wrongKind describes a type error in terms of YAML rather than Go types.
func wrongKind(e *yaml.TypeError) error {
	key := ""
	if colon := e.Token.Prev; colon != nil && colon.Type == token.MappingValueType && colon.Prev != nil {
		key = colon.Prev.Value + ": "
	}

	want := "text"
	switch e.DstType.Kind() {
	case reflect.Int, reflect.Int64, reflect.Uint8, reflect.Uint64:
		want = "a whole number"
	case reflect.Float64:
		want = "a number"
	case reflect.Bool:
		want = "true or false"
	case reflect.Slice:
		want = "a list"
	case reflect.Struct, reflect.Map, reflect.Pointer:
		want = "a mapping"
	default:
	}

	return fmt.Errorf("%s%.80q, want %s", key, e.Token.Value, want)
}

func firstLine(message string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(message), "\n")
	return line
}

// locate annotates each of the joined validation errors with the line number of its field.
func locate(file string, text []byte, err error) error {
	root, parseErr := parser.ParseBytes(text, 0)
	if parseErr != nil {
		return &Error{File: file, Err: err}
	}

	all := []error{err}
	if joined, ok := err.(interface{ Unwrap() []error }); ok { //nolint:errorlint // errors.Join's own form
		all = joined.Unwrap()
	}

	located := make([]error, 0, len(all))
	for _, one := range all {
		line := 0
		var f *FieldError
		if errors.As(one, &f) {
			line = lineOf(root, f.Field)
		}
		located = append(located, &Error{File: file, Line: line, Err: one})
	}
	return errors.Join(located...)
}

// lineOf returns the line of the field, or of its nearest enclosing section in the file, or 0.
func lineOf(root *ast.File, field string) int {
	for field != "" {
		if path, err := yaml.PathString("$." + field); err == nil {
			if node, err := path.FilterFile(root); err == nil && node != nil && node.GetToken() != nil {
				return node.GetToken().Position.Line
			}
		}
		cut := strings.LastIndexAny(field, ".[")
		if cut < 0 {
			return 0
		}
		field = field[:cut]
	}
	return 0
}
