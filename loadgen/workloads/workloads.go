package workloads

import (
	"embed"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/raftmark/raftmark/loadgen"
)

//go:embed presets/*.yaml
var presetFiles embed.FS

const presetDir = "presets"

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

// parse parses a YAML workload. Omitted keys stay zero, which selects loadgen's defaults.
func parse(file string, text []byte) (w loadgen.Workload, description string, err error) {
	d, err := decode(file, text)
	if err != nil {
		return w, "", err
	}

	m := Merged{Origins: map[string]string{}}
	if err := d.applyTo(&m); err != nil {
		return w, "", err
	}
	return m.Workload, d.Description, m.validate()
}
