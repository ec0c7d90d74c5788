package scenario

import (
	"errors"
	"fmt"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/loadgen"
)

// Error is an error in a scenario file, with its location.
type Error struct {
	File string // the file name that the caller passed
	Line int    // 1-based; 0 if the error has no specific line
	Err  error
}

// Error implements error.
func (e *Error) Error() string {
	return fmt.Sprintf("%s: %v", textfile.Position(e.File, e.Line), e.Err)
}

// Unwrap returns the underlying error.
func (e *Error) Unwrap() error { return e.Err }

// Parse parses a scenario. file is its path, as in [Source]. Unknown keys are errors. All invalid values are
// reported together, each with its line number.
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

// givenValues holds sections as the file has them: without defaults, and with YAML's types.
type givenValues struct {
	Load       map[string]any   `yaml:"load"`
	Link       map[string]any   `yaml:"link"`
	ClientLink map[string]any   `yaml:"client_link"`
	Links      []map[string]any `yaml:"links"`
	Node       map[string]any   `yaml:"node"`
	Vars       map[string]any   `yaml:"vars"`
	Axes       map[string][]any `yaml:"axes"`
}

// decodeScenario returns base with the keys of a file.
func decodeScenario(base Scenario, text []byte) (Scenario, *textfile.Document, error) {
	s := scenarioFile{Scenario: base.Clone()}
	doc, err := textfile.Load(text, scenarioVersion, &s)
	if err != nil {
		return Scenario{}, nil, err
	}

	var given givenValues
	if err := doc.Root.Decode(&given); err != nil {
		return Scenario{}, nil, err
	}

	declinesPreload := !s.Load.Preload && given.Load["preload"] != nil
	s.Load.AllowMisses = s.Load.AllowMisses || declinesPreload
	s.setImplied(doc)
	s.respellLiterals(given)
	s.normalize()
	s.markExplicitLinks(given)
	return s.Scenario, doc, nil
}

// setImplied sets the keys that a file omits, and whose values follow from its other keys.
func (s *Scenario) setImplied(doc *textfile.Document) {
	omits := func(key string) bool { return textfile.Find(doc.Root, key) == nil }
	if len(s.Regions) > 0 && omits("nodes") {
		s.Nodes = len(s.Regions.byNode())
	}
	if len(s.Regions) > 0 && omits("placement") {
		s.Placement = PlacementNetns
	}
	if len(s.Load.Steps) > 0 && omits("load.schedule") {
		s.Load.Schedule = string(loadgen.ScheduleStep)
	}
	if len(s.Load.Steps) > 0 && omits("steady") {
		s.Steady = s.Load.Steps.wholeCycles(s.Steady)
	}
}

// Marshal encodes s as YAML that Parse accepts.
func Marshal(s Scenario) ([]byte, error) {
	root, err := s.encode()
	if err != nil {
		return nil, fmt.Errorf("encode scenario: %w", err)
	}
	if Foreign(s) {
		dropNodeSettings(root, PlacementOf(s))
	}
	return textfile.Format(root)
}

// encode returns the YAML tree of a scenario.
func (s Scenario) encode() (*yaml.Node, error) {
	root, err := textfile.Encode(s)
	if err != nil {
		return nil, err
	}

	s.Link.appendZeros(textfile.Find(root, "link"))
	s.ClientLink.appendZeros(textfile.Find(root, "client_link"))
	for i, pair := range s.Links {
		pair.appendZeros(textfile.Find(root, fmt.Sprintf("links[%d]", i)))
	}
	return root, nil
}

// splitErrors undoes errors.Join.
func splitErrors(err error) []error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok { //nolint:errorlint // errors.Join's own form
		return joined.Unwrap()
	}
	if err == nil {
		return nil
	}
	return []error{err}
}

// locate annotates each of the joined validation errors with the line number of its field.
func locate(file string, doc *textfile.Document, err error) error {
	var located []error
	for _, one := range splitErrors(err) {
		line := textfile.ErrorLine(one)
		if f, ok := errors.AsType[*FieldError](one); ok {
			line = doc.Line(f.Field)
		}
		located = append(located, &Error{File: file, Line: line, Err: one})
	}
	return errors.Join(located...)
}
