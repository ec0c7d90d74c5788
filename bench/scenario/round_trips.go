package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v4"
	"golang.org/x/text/unicode/norm"

	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/textfile"
)

const keyRoundTrips = "round_trips"

// tableCell is a round trip as tables write it: a duration, or a number of milliseconds.
type tableCell Duration

// belowOneMs matches what ping, and tables of whole milliseconds, write for a shorter round trip.
var belowOneMs = regexp.MustCompile(`^< ?1 ?(ms)?$`)

// UnmarshalText implements encoding.TextUnmarshaler.
func (c *tableCell) UnmarshalText(text []byte) error {
	value := belowOneMs.ReplaceAllString(clean(text), "1ms")
	if ms, bare := quantity.Number(value); bare {
		value = strconv.FormatFloat(ms, 'f', -1, 64) + "ms"
	}

	trip, ok := quantity.Duration(value)
	if !ok {
		return fmt.Errorf("%.40q is not a round trip such as 12.3ms or 12.3", clean(text))
	}
	*c = tableCell(trip)
	return nil
}

// UnmarshalYAML implements yaml.Unmarshaler. The name of a file gives an empty table, which [Source] fills.
func (t *RoundTrips) UnmarshalYAML(node *yaml.Node) error {
	*t = RoundTrips{}
	if node.ShortTag() == "!!str" {
		return nil
	}

	var cells map[string]map[string]tableCell
	if err := textfile.UnmarshalNode(node, &cells); err != nil {
		return err
	}
	for from, row := range cells {
		for to, cell := range row {
			t.set(from, to, Duration(cell))
		}
	}
	return nil
}

func (t RoundTrips) set(from, to string, trip Duration) {
	if t[from] == nil {
		t[from] = map[string]Duration{}
	}
	t[from][to] = trip
}

func (t RoundTrips) has(from, to string) bool {
	_, ok := t[from][to]
	return ok
}

// names returns the sorted names of the rows and the columns.
func (t RoundTrips) names() (names []string) {
	for from, row := range t {
		names = slices.AppendSeq(append(names, from), maps.Keys(row))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// resolveRoundTrips reads the file that the key round_trips may name, and keeps only the round trips between the
// scenario's regions. The scenario then runs without that file.
func (s *Scenario) resolveRoundTrips(doc *textfile.Document, dir string) (notes []string, err error) {
	var given struct {
		RoundTrips any `yaml:"round_trips"`
	}
	if err := doc.Root.Decode(&given); err != nil {
		return nil, err
	}

	file, inFile := given.RoundTrips.(string)
	if inFile {
		if !filepath.IsAbs(file) {
			file = filepath.Join(dir, file)
		}
		if s.RoundTrips, err = readRoundTrips(file); err != nil {
			return nil, &textfile.Error{Line: doc.Line(keyRoundTrips), Err: fmt.Errorf("%s: %w", keyRoundTrips, err)}
		}
	}

	regions := s.Regions.names()
	if len(regions) == 0 || len(regions) > regionsMax || slices.ContainsFunc(regions, isInvalidRegionName) {
		return nil, nil // Validate reports the regions
	}

	if inFile && len(regions) > 1 {
		if err := s.RoundTrips.checkListed(regions, file); err != nil {
			return nil, err
		}
	}
	s.RoundTrips, notes, err = s.RoundTrips.selected(regions)
	return notes, err
}

// readRoundTrips reads a CSV file. It refuses a pipe or a device, which could block.
func readRoundTrips(file string) (RoundTrips, error) {
	if info, err := os.Stat(file); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", file)
	}
	raw, err := textfile.Read(file)
	if err != nil {
		return nil, err
	}

	table, err := parseRoundTrips(raw)
	if err != nil {
		return nil, &Error{File: file, Line: textfile.ErrorLine(err), Err: err}
	}
	return table, nil
}

// selected returns the round trips between the given regions, under their names.
//
// A misspelled name looks like a region that is not needed. It is an error if a pair is missing because of it.
// Otherwise it gets a note, unlike a region of a published table, which has both directions to all others.
func (t RoundTrips) selected(regions []string) (selected RoundTrips, notes []string, err error) {
	others := t.names()
	regionOf, err := matchRegions(others, regions)
	if err != nil {
		return nil, nil, err
	}
	others = slices.DeleteFunc(others, func(name string) bool { return regionOf[name] != "" })

	selected = RoundTrips{}
	for from, a := range regionOf {
		for to, b := range regionOf {
			if t.has(from, to) {
				selected.set(a, b, t[from][to])
			}
		}
	}
	if err := selected.checkSpelling(regions, others); err != nil {
		return nil, nil, err
	}

	var doubtful []string
	for _, other := range others {
		for name := range regionOf {
			if !t.has(name, other) || !t.has(other, name) {
				doubtful = append(doubtful, quoted(other))
				break
			}
		}
	}
	if len(doubtful) > 0 {
		notes = append(notes, "round_trips: ignored, because they are not in regions: "+strings.Join(doubtful, ", "))
	}
	return selected.clone(), notes, nil
}

// checkListed returns an error for each region that the table of a file lacks.
func (t RoundTrips) checkListed(regions []string, file string) error {
	const listedMax = 20

	names := t.names()
	regionOf, err := matchRegions(names, regions)
	if err != nil {
		return err
	}
	found := slices.Collect(maps.Values(regionOf))
	others := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return regionOf[name] != "" })

	list := strings.Join(shortNames(names[:min(len(names), listedMax)]), ", ")
	if len(names) > listedMax {
		list += fmt.Sprintf(" and %d more", len(names)-listedMax)
	}

	var f fieldErrors
	for _, region := range regions {
		hint := ": " + list
		if similar := similarRegion(region, others); similar != "" {
			hint = suggestion + quoted(similar) + "?"
		}
		f.need(slices.Contains(found, region), "regions."+region, "not in "+file, "one of its regions%s", hint)
	}
	return errors.Join(f...)
}

// shortNames returns the names of a table as a scenario can write them.
func shortNames(names []string) (short []string) {
	for _, name := range names {
		short = append(short, cmp.Or(regionCode.FindString(name), strings.ReplaceAll(name, " ", "-")))
	}
	return short
}

// similarRegion returns the short form of the only name that contains a region's name, or else of the nearest, or "".
func similarRegion(region string, names []string) string {
	containing := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !strings.Contains(foldName(name), foldName(region))
	})
	if len(containing) == 1 {
		return shortNames(containing)[0]
	}
	return choice.Nearest(region, shortNames(names))
}

// checkSpelling returns an error if a region lacks a round trip, and one of the other names of the table is similar.
func (t RoundTrips) checkSpelling(regions, others []string) error {
	var f fieldErrors
	present := t.names()
	for _, region := range regions {
		similar := choice.Nearest(region, others)
		if similar != "" && len(regions) > 1 && !slices.Contains(present, region) && len(present) > 0 {
			f.need(false, "regions."+region, "not in round_trips", "one of its regions%s%q?", suggestion, similar)
		}
	}
	if len(f) > 0 {
		return errors.Join(f...)
	}

	for _, pair := range t.missingPairs(regions) {
		for _, region := range pair {
			if similar := choice.Nearest(region, others); similar != "" {
				f.need(false, "round_trips."+pair[0]+"."+pair[1], "missing",
					"the round trip between them; the table also has %q, which is not in regions", similar)
				break
			}
		}
	}
	return errors.Join(f...)
}

// missingPairs returns the pairs of regions that have a round trip in neither direction.
func (t RoundTrips) missingPairs(regions []string) (pairs [][2]string) {
	for i, from := range regions {
		for _, to := range regions[i+1:] {
			if !t.has(from, to) && !t.has(to, from) {
				pairs = append(pairs, [2]string{from, to})
			}
		}
	}
	return pairs
}

// regionCode matches the code in a name such as "US East (Ohio) us-east-2".
var regionCode = regexp.MustCompile(`\b[a-z]+(?:-[a-z]+)+-?\d+\b`)

// matchRegions maps names of a table to the regions that they mean. If the table lacks a region's exact name, the
// region eastus2 also matches "East US 2", and us-east-2 a name that contains that code.
func matchRegions(names, regions []string) (regionOf map[string]string, err error) {
	regionOf = map[string]string{}
	for _, region := range regions {
		if slices.Contains(names, region) {
			regionOf[region] = region
		}
	}

	for _, region := range regions {
		if regionOf[region] != "" {
			continue
		}

		matches := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			same := foldName(name) == foldName(region) || foldName(regionCode.FindString(name)) == foldName(region)
			return !same || regionOf[name] != ""
		})
		if len(matches) > 1 {
			return nil, &FieldError{
				Field: "regions." + region,
				Value: fmt.Sprintf("both %q and %q in round_trips", matches[0], matches[1]),
				Bound: "spelled in one way there",
			}
		}
		if len(matches) == 1 {
			regionOf[matches[0]] = region
		}
	}
	return regionOf, nil
}

// foldName returns the letters, marks and digits of a name, in lower case and in one Unicode normal form.
func foldName(name string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.In(r, unicode.L, unicode.M, unicode.Nd) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFC.String(name))
}
