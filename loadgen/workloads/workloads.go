package workloads

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen"
)

//go:embed presets/*.yaml
var presetFiles embed.FS

const presetDir = "presets"

// mixSlack is the tolerance for the check that the shares of an operation mix add up to 1.
const mixSlack = 1e-6

// fileVersion is the newest supported version of a workload file; see package textfile.
const fileVersion = 1

// document is the schema of a workload file. Pointers distinguish absent keys from zero values.
type document struct {
	Version     int      `yaml:"version"`
	Description string   `yaml:"description"`
	Mix         *mix     `yaml:"mix"`
	Keys        *int     `yaml:"keys"`
	KeyDist     *string  `yaml:"key_dist" choice:"uniform,zipfian,scrambled,sequential,hashed,latest"`
	ZipfS       *float64 `yaml:"zipf_s"`
	HotShare    float64  `yaml:"hot_share" unit:"share"`
	Preload     bool     `yaml:"preload"`
	Sizes       *string  `yaml:"sizes"`
	Filler      *string  `yaml:"filler" choice:"random,text,constant"`
}

type mix struct {
	Get  float64 `yaml:"get" unit:"share"`
	Set  float64 `yaml:"set" unit:"share"`
	Incr float64 `yaml:"incr" unit:"share"`
	CAS  float64 `yaml:"cas" unit:"share"`
}

// Preset is a built-in workload.
type Preset struct {
	Name        string
	Description string
	Workload    loadgen.Workload
}

// Presets returns all presets, sorted by name.
func Presets() ([]Preset, error) {
	entries, err := fs.ReadDir(presetFiles, presetDir)
	if err != nil {
		return nil, fmt.Errorf("list presets: %w", err)
	}

	presets := make([]Preset, 0, len(entries))
	for _, entry := range entries {
		text, err := presetFiles.ReadFile(path.Join(presetDir, entry.Name()))
		if err != nil {
			return nil, fmt.Errorf("read preset: %w", err)
		}
		w, description, err := parse(entry.Name(), text)
		if err != nil {
			return nil, err
		}
		presets = append(presets, Preset{
			Name:        strings.TrimSuffix(entry.Name(), ".yaml"),
			Description: description,
			Workload:    w,
		})
	}

	return presets, nil
}

// Load is like [LoadWithNotes], without the notes.
func Load(name string) (loadgen.Workload, error) {
	w, _, err := LoadWithNotes(name)
	return w, err
}

// LoadWithNotes loads a preset, or else a file in YAML or with YCSB's properties. The notes name the properties that
// are ignored or approximated.
func LoadWithNotes(name string) (w loadgen.Workload, notes []string, err error) {
	presets, err := Presets()
	if err != nil {
		return w, nil, err
	}
	var names []string
	for _, preset := range presets {
		if strings.EqualFold(preset.Name, name) {
			return preset.Workload, nil, nil
		}
		names = append(names, preset.Name)
	}

	if _, err := os.Stat(name); err != nil && !strings.ContainsAny(name, "/.") {
		return w, nil, fmt.Errorf("workload %q: want a YAML or YCSB property file, or one of %s (ycsb-e would need scans)",
			name, strings.Join(names, ", "))
	}
	text, err := textfile.Read(name)
	if err != nil {
		return w, nil, fmt.Errorf("read workload: %w", err)
	}

	w, err = Parse(name, text)
	if p := parseProperties(name, text); err != nil && p.isYCSB() {
		return p.workload()
	}
	return w, nil, err
}

// Parse parses the text of a workload file. The file name is used only in error messages. Omitted keys stay zero, which
// selects loadgen's defaults. The values are validated by package loadgen.
func Parse(file string, text []byte) (loadgen.Workload, error) {
	w, _, err := parse(file, text)
	return w, err
}

func parse(file string, text []byte) (w loadgen.Workload, description string, err error) {
	if text, err = textfile.Document(text, fileVersion); err != nil {
		return w, "", atLine(file, err)
	}
	var d document
	if err := textfile.Unmarshal(text, &d); err != nil {
		return w, "", atLine(file, err)
	}
	if w, err = d.workload(); err != nil {
		return w, "", fmt.Errorf("%s: %s", file, strings.ReplaceAll(err.Error(), "\n", "; "))
	}
	return w, d.Description, nil
}

// workload validates the document and converts it to a Workload.
func (d document) workload() (w loadgen.Workload, err error) {
	var errs valid.Errors
	fault := func(bad bool, format string, args ...any) {
		errs.Check(!bad, format, args...)
	}
	w = loadgen.Workload{HotShare: d.HotShare, Preload: d.Preload}
	if d.Mix != nil {
		m := *d.Mix
		sum := m.Get + m.Set + m.Incr + m.CAS
		fault(!(math.Abs(sum-1) <= mixSlack), "mix: the shares add up to %v, want 1", sum)
		fault(m.Set < 0, "mix.set = %v: want 0 to 1", m.Set)
		w.ReadShare = m.Get
		w.IncrShare = m.Incr
		w.CASShare = m.CAS
	}

	if d.Keys != nil {
		w.Keys = *d.Keys
		fault(w.Keys <= 0, "keys = %d: want above 0", w.Keys)
	}
	if d.ZipfS != nil {
		w.ZipfS = *d.ZipfS
		fault(!(w.ZipfS > 1), "zipf_s = %v: want above 1", w.ZipfS)
	}
	if d.KeyDist != nil {
		w.KeyDist = loadgen.KeyDist(*d.KeyDist)
		fault(w.KeyDist == "", "key_dist is empty")
	}
	if d.Filler != nil {
		w.Filler = loadgen.Filler(*d.Filler)
		fault(w.Filler == "", "filler is empty")
	}

	if d.Sizes != nil {
		var sizeErr error
		w.PayloadBytes, w.Sizes, sizeErr = loadgen.ParseSizes(*d.Sizes)
		fault(sizeErr == nil && w.PayloadBytes == 0 && w.Sizes.Dist == "", "sizes = %s: want above 0", *d.Sizes)
		errs = append(errs, sizeErr)
	}
	if err := errs.Err(); err != nil {
		return loadgen.Workload{}, err
	}
	return w, loadgen.Options{Workload: w, InflightMax: 1}.WithDefaults().Validate()
}

// atLine reduces a decoder error, which includes a source excerpt, to one line with its position.
func atLine(file string, err error) error {
	var fault *textfile.Error
	if errors.As(err, &fault) && fault.Line > 0 {
		return fmt.Errorf("%s:%d: %w", file, fault.Line, err)
	}
	var positioned yaml.Error
	if !errors.As(err, &positioned) {
		return fmt.Errorf("%s: %w", file, err)
	}
	message, _, _ := strings.Cut(strings.TrimSpace(positioned.GetMessage()), "\n")
	if token := positioned.GetToken(); token != nil && token.Position != nil {
		return fmt.Errorf("%s:%d: %s", file, token.Position.Line, message)
	}
	return fmt.Errorf("%s: %s", file, message)
}
