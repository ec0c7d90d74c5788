package bench

import (
	"embed"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/textfile"
)

//go:embed scenarios/*.yaml
var scenarioFiles embed.FS

const scenarioDir = "scenarios"

// DefaultScenarioName names the scenario that raftmark bench runs by default.
const DefaultScenarioName = "standard"

// Builtin returns the built-in scenarios, sorted by file name.
func Builtin() ([]Scenario, error) {
	entries, err := fs.ReadDir(scenarioFiles, scenarioDir)
	if err != nil {
		return nil, fmt.Errorf("list scenarios: %w", err)
	}
	scenarios := make([]Scenario, 0, len(entries))
	for _, entry := range entries {
		s, err := LoadScenario(strings.TrimSuffix(entry.Name(), ".yaml"))
		if err != nil {
			return nil, err
		}
		scenarios = append(scenarios, s)
	}
	return scenarios, nil
}

// BuiltinYAML returns the file of a built-in scenario, including its comments, or nil if the name is unknown.
func BuiltinYAML(name string) []byte {
	name = strings.ToLower(name)
	text, _ := scenarioFiles.ReadFile(scenarioDir + "/" + name + ".yaml") // the only possible error is an unknown name
	return text
}

// LoadScenario loads a scenario file or a built-in scenario. A name that ends in .yaml or .yml, or contains a slash, is
// a file. It logs a warning with [slog.Default] for each key that has no effect.
func LoadScenario(name string) (Scenario, error) {
	s, notes, err := LoadScenarioWith(name, nil)
	for _, note := range notes {
		slog.Warn(note, "scenario", name)
	}
	return s, err
}

// LoadScenarioWith is like LoadScenario, but calls override to modify the scenario, for example to apply command-line
// flags. Instead of logging warnings, it returns a note for each key and axis that has no effect after the override. If
// override makes an axis ineffective, only its first value is kept. Call [scenario.Arms] to validate the modified
// scenario. axes has the axes that override adds, such as "lost_region=east,west", whose keys the file may omit.
func LoadScenarioWith(
	name string, override func(*Scenario) error, axes ...string,
) (s Scenario, notes []string, err error) {
	src, err := ReadScenario(name)
	if err != nil {
		return Scenario{}, nil, err
	}
	if _, err := ReadThresholds(src); err != nil {
		return Scenario{}, nil, err
	}
	if !isFile(name) {
		override = droppingStaleDescription(override)
	}
	src.Axes = axes
	return src.Load(override)
}

// ReadScenario returns the text of a scenario file or of a built-in scenario.
func ReadScenario(name string) (src scenario.Source, err error) {
	src.Name = name
	if !isFile(name) {
		if src.Text = BuiltinYAML(name); src.Text == nil {
			return src, fmt.Errorf("scenario %q: must be a file ending in .yaml, or one of %s", name,
				strings.Join(builtinNames(), ", "))
		}
		return src, nil
	}

	if src.Text, err = textfile.Read(name); err != nil {
		return src, fmt.Errorf("read scenario: %w", err)
	}
	src.Stored = inResult(name)
	return src, nil
}

func isFile(name string) bool {
	return strings.Contains(name, "/") || strings.HasSuffix(name, ".yaml") || strings.HasSuffix(name, ".yml")
}

// inResult reports whether name is the scenario file stored in a result directory.
func inResult(name string) bool {
	_, err := os.Stat(filepath.Join(filepath.Dir(name), result.ManifestFile))
	return err == nil && filepath.Base(name) == result.ScenarioFile
}

func builtinNames() []string {
	entries, err := fs.ReadDir(scenarioFiles, scenarioDir)
	if err != nil {
		return nil
	}
	names := make([]string, 0, len(entries))
	for _, entry := range entries {
		names = append(names, strings.TrimSuffix(entry.Name(), ".yaml"))
	}
	return names
}

// droppingStaleDescription makes an override remove the description of a built-in scenario that it changes. A report
// opens with the description, which names loads and axes that may no longer be true.
func droppingStaleDescription(override func(*Scenario) error) func(*Scenario) error {
	if override == nil {
		return nil
	}

	return func(s *Scenario) error {
		before := s.Clone()
		err := override(s)
		if s.Description == before.Description && !reflect.DeepEqual(s.Clone(), before) {
			s.Description = ""
		}
		return err
	}
}
