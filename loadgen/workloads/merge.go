package workloads

import (
	"errors"
	"fmt"
	"os"
	"path"
	"strings"

	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen"
)

// Merged is the result of [Merge].
type Merged struct {
	Workload loadgen.Workload
	// Notes name the settings that are ignored or approximated.
	Notes []string
	// Origins says what set a field of Workload, for error messages. For example, "Keys" is "mine:3: recordcount".
	Origins map[string]string
}

// layer is a preset, a YAML file, or one or more property files.
type layer interface {
	applyTo(m *Merged) error
}

// Merge loads presets, YAML files and YCSB property files. As with YCSB's option -P, a later one overrides the settings
// that it has, and keeps the others. Merge does not check the limits on the number of keys, which the caller may still
// change.
func Merge(names ...string) (Merged, error) {
	layers, err := readLayers(names)
	if err != nil {
		return Merged{}, err
	}

	m := Merged{Origins: map[string]string{}}
	for _, l := range layers {
		if err := l.applyTo(&m); err != nil {
			return Merged{}, err
		}
	}

	oneKey := m
	oneKey.Workload.Keys = 1
	if err := oneKey.validate(); err != nil {
		return Merged{}, err
	}

	m.dropHotspot()
	if d := m.Workload.KeyDist; d == loadgen.KeysSequential || d == loadgen.KeysHashed {
		m.Workload.Scatter = false // it has no effect, but would make equal workloads look different
	}
	return m, nil
}

// readLayers joins consecutive property files, because a proportion has a meaning only relative to the others.
func readLayers(names []string) (layers []layer, err error) {
	var previous *properties
	for _, name := range names {
		l, err := readLayer(name, len(names) > 1)
		if err != nil {
			return nil, err
		}

		p, isProperties := l.(*properties)
		if isProperties && previous != nil {
			previous.merge(p)
			continue
		}
		if isProperties {
			p.first = len(layers) == 0
		}
		previous = p
		layers = append(layers, l)
	}
	return layers, nil
}

// readLayer reads a preset or a file. Among several files, one may hold only the properties of a database.
func readLayer(name string, several bool) (layer, error) {
	presets, err := Presets()
	if err != nil {
		return nil, err
	}

	var names []string
	for _, preset := range presets {
		if strings.EqualFold(preset.Name, name) {
			return readPreset(preset.Name)
		}
		names = append(names, preset.Name)
	}

	if _, err := os.Stat(name); err != nil && !strings.ContainsAny(name, "/.") {
		return nil, fmt.Errorf("workload %q: want a YAML or YCSB property file, or one of %s (ycsb-e would need scans)",
			name, strings.Join(names, ", "))
	}
	text, err := textfile.Read(name)
	if err != nil {
		return nil, fmt.Errorf("read workload: %w", err)
	}

	f, err := decode(name, text)
	if err == nil {
		return f, nil
	}

	p := parseProperties(name, text)
	switch {
	case p.isYCSB(), several && p.onlyAssignments():
		return p, nil
	case p.onlyAssignments():
		return nil, fmt.Errorf("%s: want a property of YCSB's core workload, such as recordcount or readproportion", name)
	}
	return nil, err
}

func readPreset(name string) (layer, error) {
	text, err := presetFiles.ReadFile(path.Join(presetDir, name+".yaml"))
	if err != nil {
		return nil, fmt.Errorf("read preset: %w", err)
	}
	f, err := decode(name, text)
	if err != nil {
		return nil, err
	}

	f.doc = nil
	return f, nil
}

// validate returns loadgen's validation errors, with the origins of the fields instead of their names.
func (m *Merged) validate() error {
	err := loadgen.Options{Workload: m.Workload, InflightMax: 1}.WithDefaults().Validate()
	return oneLine(valid.Rename(err, m.Origins))
}

// dropHotspot removes the parameters of a hot spot if the keys have another distribution.
func (m *Merged) dropHotspot() {
	w := &m.Workload
	if w.KeyDist == loadgen.KeysHotspot {
		return
	}

	for _, field := range []string{"HotspotKeys", "HotspotOps"} {
		if origin, ok := m.Origins[field]; ok {
			m.Notes = append(m.Notes, origin+" is ignored, because the key distribution is not hotspot")
		}
	}
	w.HotspotKeys = 0
	w.HotspotOps = 0
}

func oneLine(err error) error {
	if err == nil {
		return nil
	}
	return errors.New(strings.ReplaceAll(err.Error(), "\n", "; "))
}
