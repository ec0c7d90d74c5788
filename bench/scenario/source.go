package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/textfile"
)

// Source is a scenario file.
type Source struct {
	Name string // the file's path, for error messages and for the files that it names
	Text []byte
	// Stored is set if the file is part of a result directory. Such a file may have identical arms, which earlier releases
	// allowed.
	Stored bool
	// Axes has the axes that the caller will add, in the form of [Scenario.Axis]. The file may omit their keys.
	Axes []string
}

// Load parses the file and applies override, which may be nil. It returns a note for each key and axis of the file that
// has no effect, for a load that exceeds a bandwidth, for a jitter that exceeds its delay, and for timeouts that
// disconnect hints skip. An axis that yields identical arms is an error, unless src.Stored is set or override caused
// the duplicates. In those cases the duplicate values are removed. Call [Arms] to validate the modified scenario.
func (src Source) Load(override func(*Scenario) error) (s Scenario, notes []string, err error) {
	file, err := src.decode(Default())
	if err != nil {
		return Scenario{}, nil, err
	}
	return src.load(file, override)
}

// decoded is a scenario file before its validation.
type decoded struct {
	scenario Scenario
	doc      *textfile.Document
	notes    []string
}

// decode returns base with the keys of the file, and with the content of the files that it names.
func (src Source) decode(base Scenario) (d decoded, err error) {
	if d.scenario, d.doc, err = decodeScenario(base, src.Text); err != nil {
		return d, &Error{File: src.Name, Line: textfile.ErrorLine(err), Err: err}
	}
	if d.notes, err = d.scenario.resolveRoundTrips(d.doc, filepath.Dir(src.Name)); err != nil {
		return d, locate(src.Name, d.doc, err)
	}
	return d, nil
}

// Thresholds returns the thresholds of the file, and the line of each.
func (src Source) Thresholds() (texts []string, lines []int, err error) {
	s, doc, err := decodeScenario(Default(), src.Text)
	if err != nil {
		return nil, nil, &Error{File: src.Name, Line: textfile.ErrorLine(err), Err: err}
	}
	for i := range s.Thresholds {
		lines = append(lines, doc.Line(fmt.Sprintf("thresholds[%d]", i)))
	}
	return s.Thresholds, lines, nil
}

// load is [Source.Load] for the decoded file.
func (src Source) load(d decoded, override func(*Scenario) error) (s Scenario, notes []string, err error) {
	doc := d.doc
	file := d.scenario.completed(src.Axes, func(key string) bool { return textfile.Find(doc.Root, key) != nil })
	if err := file.Validate(); err != nil {
		return Scenario{}, nil, locate(src.Name, doc, err)
	}

	arms, err := validArms(file)
	if err != nil {
		return Scenario{}, nil, locate(src.Name, doc, err)
	}

	s = file.Clone()
	if override != nil {
		if err := override(&s); err != nil {
			return Scenario{}, nil, err
		}
		s = s.completed(nil, func(string) bool { return false })
	}
	if notes, err = s.reconcile(file, arms, src.Stored); err != nil {
		return Scenario{}, nil, locate(src.Name, doc, err)
	}
	return s, slices.Concat(d.notes, notes, linkNotes(s), hintsNotes(s)), nil
}

// reconcile checks that the axes and keys that s inherited from a file still have an effect. It returns a note for each
// one that does not, and removes duplicate axis values.
func (s *Scenario) reconcile(file Scenario, fileArms []Arm, stored bool) (notes []string, err error) {
	arms, invalid := validArms(*s)
	if invalid != nil {
		return nil, nil // Arms reports this error
	}

	was := valuesOf(file)
	now := valuesOf(*s)
	inFile := ineffectiveKeys(file, fileArms)
	ineffective := ineffectiveKeys(*s, arms)
	for _, key := range slices.Sorted(maps.Keys(ineffective)) {
		if reflect.DeepEqual(was[key], now[key]) {
			why := cmp.Or(inFile[key].String(), ineffective[key].why)
			notes = append(notes, fmt.Sprintf("%s has no effect: %s", key, why))
		}
	}

	for _, key := range slices.Sorted(maps.Keys(file.Axes)) {
		if !slices.Equal(s.Axes[key], file.Axes[key]) {
			continue
		}
		if why := s.Unused(key); why != "" && len(s.Axes[key]) == 1 {
			notes = append(notes, fmt.Sprintf("the axis %s has no effect: %s", key, why))
		}

		distinct, after := checkAxis(*s, arms, key)
		if after == nil {
			continue
		}
		if _, before := checkAxis(file, fileArms, key); before != nil && !stored {
			return nil, before
		}

		why := cmp.Or(s.unused(key).why, "its other values run the same experiments")
		notes = append(notes, fmt.Sprintf("the axis %s is reduced to %s: %s", key, strings.Join(distinct, ","), why))
		s.Axes[key] = distinct

		if len(distinct) == 1 {
			delete(s.Axes, key)
			if err := s.Set(key, distinct[0]); err != nil {
				return nil, err
			}
		}
		if arms, err = validArms(*s); err != nil {
			return nil, err
		}
	}

	return notes, nil
}
