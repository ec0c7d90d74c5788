package site

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// point names a result in a trend.
type point struct{ date, system, labels string }

// points names the results of the family. It omits the labels that all of them share.
func (f *family) points() []point {
	points := make([]point, len(f.entries))
	for i, date := range f.dates() {
		m := f.entries[i].Result
		labels := maps.Clone(m.Labels)
		maps.DeleteFunc(labels, func(key, value string) bool {
			return !slices.ContainsFunc(f.entries, func(e *entry) bool { return e.Result.Labels[key] != value })
		})
		points[i] = point{date: date, system: m.System, labels: labelsOf(labels)}
	}
	return points
}

// dates formats the start of each result, with the time of day if the dates do not distinguish the results.
func (f *family) dates() (dates []string) {
	for _, layout := range []string{time.DateOnly, "2006-01-02 15:04", time.DateTime} {
		dates = nil
		for _, e := range f.entries {
			dates = append(dates, e.started().UTC().Format(layout))
		}
		if len(slices.Compact(slices.Clone(dates))) == len(dates) { // the dates are sorted
			break
		}
	}
	return dates
}

// build names what was measured.
func (p point) build() string { return strings.Join(format.Distinct(p.system, p.labels), ", ") }

// namesOf returns the name of each point, with one line per field.
func namesOf(points []point) (names []string) {
	for _, p := range points {
		names = append(names, strings.Join(format.Distinct(p.date, p.system, p.labels), "\n"))
	}
	return names
}

// labelsOf lists the labels of a result, sorted by key.
func labelsOf(labels map[string]string) string {
	var texts []string
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		texts = append(texts, strings.Join(strings.Fields(key+"="+labels[key]), " "))
	}
	return strings.Join(texts, ", ")
}

// versionsOf names the measured systems and their versions. The version in the manifest belongs to the benchmark, so
// it applies only if the benchmark ran its own nodes.
func versionsOf(m *result.Manifest) string {
	var names []string
	for _, s := range m.Systems {
		names = append(names, strings.TrimSpace(s.Name+" "+s.Version))
	}
	if len(names) == 0 {
		for _, s := range m.Service {
			names = append(names, s.Program)
		}
	}
	if len(names) > 0 {
		return cmp.Or(strings.Join(format.Distinct(names...), ", "), "unknown system")
	}

	versions := model.Commits(m, 7, "+dirty")
	builds := model.Builds(m)
	if v := builds[0].Version; len(builds) == 1 && semver.IsValid(v) && semver.Build(v) == "" &&
		!module.IsPseudoVersion(v) {
		versions = []string{v}
		if builds[0].Dirty {
			versions[0] += "+dirty"
		}
	}
	return strings.Join(strings.Fields("raftmark "+format.Listed(versions)), " ")
}
