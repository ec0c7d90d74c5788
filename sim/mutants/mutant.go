package mutants

import (
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Class is the kind of property that a mutant breaks.
type Class uint8

// The classes. A safety mutant must be killed (detected) by the simulator or, if it is marked as scripted, by a test
// script.
const (
	Safety Class = iota
	Liveness
	Checker
)

// String returns the class's name.
func (c Class) String() string { return [...]string{"safety", "liveness", "checker"}[c] }

// Mutant is a source change that deliberately breaks one rule.
type Mutant struct {
	Name  string // such as "M06"
	Class Class
	Rule  string // short description of the broken rule
	Edits []Edit
	// Scripted is set if scripts and tests must kill the mutant, and the simulator need not.
	Scripted bool
	// Tests lists the packages whose tests must kill the mutant, instead of the simulator and the core's tests. It may
	// also contain flags for go test.
	Tests []string
}

// Edit replaces one occurrence of a text in a file.
type Edit struct {
	File     string // slash-separated, relative to the project root
	Old, New string
}

// Apply returns the mutated files, keyed by their path relative to root. It fails if a text is missing or not unique.
func (m Mutant) Apply(root string) (map[string]string, error) {
	changed := map[string]string{}
	for _, e := range m.Edits {
		text, ok := changed[e.File]
		if !ok {
			data, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(e.File)))
			if err != nil {
				return nil, fmt.Errorf("mutant %s: %w", m.Name, err)
			}
			text = string(data)
		}
		if n := strings.Count(text, e.Old); n != 1 {
			return nil, fmt.Errorf("mutant %s: %s has %d places like %q, want 1", m.Name, e.File, n, e.Old)
		}
		changed[e.File] = strings.Replace(text, e.Old, e.New, 1)
	}

	return changed, nil
}

//go:embed mutants.txt
var source string

// All returns all mutants, in the order of mutants.txt.
func All() ([]Mutant, error) { return parse(source) }

// parse parses the format described at the top of mutants.txt.
func parse(text string) ([]Mutant, error) {
	var p parser
	number := 0
	for line := range strings.Lines(text) {
		number++
		if err := p.line(strings.TrimSuffix(line, "\n")); err != nil {
			return nil, fmt.Errorf("mutants.txt:%d: %q: %w", number, line, err)
		}
	}
	return p.mutants, nil
}
