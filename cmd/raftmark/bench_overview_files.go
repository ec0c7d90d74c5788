package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/scenario"
)

// overviewFiles holds the arguments of raftmark bench overview.
type overviewFiles struct {
	replacements map[string]string // the files that have the name of a part, by that name
	overlay      *scenario.Overlay // the file that applies to all other parts, or nil
	thresholds   []bench.Threshold // of that file
	notes        []string          // about the keys of that file that have no effect
}

func readOverviewFiles(files, axes []string) (overviewFiles, error) {
	given := overviewFiles{replacements: map[string]string{}}
	for _, file := range files {
		src, err := bench.ReadScenario(file)
		if err != nil {
			return given, err
		}
		src.Axes = axes
		overlay, err := src.Overlay()
		if err != nil {
			return given, cmp.Or(systemAsScenario(file), err)
		}

		name := overlay.Scenario.Name
		switch {
		case slices.Contains(overview.Parts(), name):
			given.replacements[name] = file
		case bench.BuiltinYAML(file) != nil || given.overlay != nil:
			return given, fmt.Errorf("%s: name %q: must be the part that it replaces: %s; only one file of your own can "+
				"apply to all parts", file, name, strings.Join(overview.Parts(), ", "))
		default:
			given.overlay = &overlay
			if given.thresholds, err = bench.ReadThresholds(src); err != nil {
				return given, err
			}
			if given.notes, err = checkOverlay(file, overlay); err != nil {
				return given, err
			}
		}
	}
	return given, nil
}

// checkOverlay validates a file that applies to all parts, and returns the notes about it.
func checkOverlay(file string, overlay scenario.Overlay) (notes []string, err error) {
	ineffective, err := overlay.Validate()
	for _, note := range ineffective {
		notes = append(notes, file+": "+note)
	}
	if ignored := overlay.Ignored(); len(ignored) > 0 {
		notes = append(notes, fmt.Sprintf("%s: left out, because each part has its own: %s; use flags such as --budget",
			file, strings.Join(ignored, ", ")))
	}
	return notes, err
}

// axesOf returns the axes of a file, which may be nil, in the form of the flag -L. It omits those that flags replace.
func axesOf(file *scenario.Overlay, flags []string) (settings []string) {
	if file == nil {
		return nil
	}
	for _, axis := range slices.Sorted(maps.Keys(file.Scenario.Axes)) {
		if !slices.ContainsFunc(flags, func(flag string) bool { return strings.HasPrefix(flag, axis+"=") }) {
			settings = append(settings, axis+"="+strings.Join(file.Scenario.Axes[axis], ","))
		}
	}
	return settings
}
