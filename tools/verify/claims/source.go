package claims

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/site"
)

// invalidMarker follows the path of a source that is known to be invalid.
const invalidMarker = "(invalid)"

// source is a named result, CSV file, or part of one.
type source struct {
	dir   string // the path as written
	root  any
	steps []step // path from root to the selected part
	fault error  // set if the result is invalid and must not be quoted
}

// sourceCache opens each result and template file once, even if several files quote it.
type sourceCache struct {
	opened map[string]*opened
	read   map[string]*templates
}

// opened is a loaded result or CSV file, or the error from loading it.
type opened struct {
	root       any
	whyInvalid string // empty if the result is valid
	err        error
}

func (l *sourceCache) open(path string) *opened {
	if o, ok := l.opened[path]; ok {
		return o
	}
	o := &opened{}
	if strings.HasSuffix(path, ".csv") {
		o.root, o.err = readRows(path)
	} else {
		o.root, o.whyInvalid, o.err = openResult(path)
	}
	l.opened[path] = o
	return o
}

// resolve returns the sources of a file by their names. Paths are relative to base.
func (l *sourceCache) resolve(base string, definitions []definition) (map[string]*source, error) {
	sources := map[string]*source{}
	for _, d := range definitions {
		if _, ok := sources[d.name]; ok {
			return nil, fmt.Errorf("line %d: %s is already defined", d.line, d.name)
		}
		s, err := l.source(base, d, sources)
		if err != nil {
			return nil, fmt.Errorf("line %d: %s: %w", d.line, d.name, err)
		}
		sources[d.name] = s
	}
	return sources, nil
}

func (l *sourceCache) source(base string, d definition, known map[string]*source) (*source, error) {
	if n := strings.IndexAny(d.from, ".["); n > 0 && known[d.from[:n]] != nil {
		steps, err := parsePath(d.from)
		if err != nil {
			return nil, err
		}
		part := *known[d.from[:n]]
		part.steps = append(append([]step(nil), part.steps...), steps[1:]...)
		_, err = walk(part.root, part.steps)
		return &part, err
	}

	path, flagged := strings.CutSuffix(d.from, invalidMarker)
	path = strings.TrimSpace(path)
	o := l.open(filepath.Join(base, filepath.FromSlash(path)))
	if o.err != nil {
		return nil, o.err
	}

	s := &source{dir: path, root: o.root}
	switch {
	case o.whyInvalid != "" && !flagged:
		s.fault = fmt.Errorf("%s %s; to quote it regardless, add %s after the path", path, o.whyInvalid, invalidMarker)
	case o.whyInvalid == "" && flagged:
		return nil, fmt.Errorf("%s is valid, but marked %s", path, invalidMarker)
	}
	return s, nil
}

// openResult validates a result and returns its data as a tree of maps and lists.
func openResult(dir string) (root any, whyInvalid string, err error) {
	r, err := result.Open(dir)
	if err != nil {
		return nil, "", err
	}

	fields, err := readTree(filepath.Join(dir, result.SummaryFile))
	if err != nil {
		return nil, "", err
	}

	tree, ok := fields.(map[string]any)
	if !ok {
		return nil, "", fmt.Errorf("%s: %s is not a JSON object", dir, result.SummaryFile)
	}
	if err := correct(tree, r); err != nil {
		return nil, "", err
	}
	if tree["manifest"], err = readTree(filepath.Join(dir, result.ManifestFile)); err != nil {
		return nil, "", err
	}

	tree["table"] = lazy(sync.OnceValues(func() (any, error) { return treeOf(analysis.Tabulate(r)) }))
	tree["report"] = lazy(func() (any, error) { return readSections(dir) })
	tree["elections"] = lazy(func() (any, error) {
		if _, _, _, err := r.Elections(); err != nil {
			return nil, err
		}
		return readTree(filepath.Join(dir, result.ElectionsFile))
	})

	for field, name := range map[string]string{
		"trials":          result.TrialsFile,
		"timeline":        result.TimelineFile,
		"stages":          result.StagesFile,
		"exchange":        result.ExchangeFile,
		"election_trials": result.ElectionsTrialsFile,
		"election_hours":  result.ElectionsHoursFile,
	} {
		tree[field] = lazy(func() (any, error) { return readRows(filepath.Join(dir, name)) })
	}

	return tree, invalidReason(r), nil
}

// correct replaces the arm summaries in tree with those in r, whose medians may be more accurate than the stored
// values.
func correct(tree map[string]any, r *result.Result) error {
	arms, _ := tree["arms"].([]any)
	for i, arm := range arms {
		fields, _ := arm.(map[string]any)
		read := &r.Summary.Arms[i]
		for name, sums := range map[string]any{
			"faults":     read.Faults,
			"exchange":   read.Exchange,
			"saturation": read.Saturation,
			"closed":     read.Closed,
		} {
			if fields[name] == nil {
				continue
			}
			var err error
			if fields[name], err = treeOf(sums); err != nil {
				return err
			}
		}
	}

	return nil
}

// invalidReason returns why a result is invalid, or "" if it is valid.
func invalidReason(r *result.Result) string {
	if r.Summary.Verdict != result.VerdictOK {
		return "is " + string(r.Summary.Verdict)
	}
	if r.Manifest.Interrupted {
		return "was interrupted"
	}
	for i := range r.Summary.Arms {
		if r.Summary.Arms[i].Safety.Violated() {
			return "is unsafe"
		}
	}
	return ""
}

// readTree decodes a JSON file and keeps its numbers as they are written.
func readTree(path string) (any, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	tree, err := decodeTree(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return tree, nil
}

// treeOf returns the JSON form of a value as a tree of maps and lists.
func treeOf(value any) (any, error) {
	data, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	return decodeTree(data)
}

func decodeTree(data []byte) (tree any, err error) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	return tree, decoder.Decode(&tree)
}

// readRows reads a CSV file with a header as a list of objects.
func readRows(path string) (any, error) {
	data, err := result.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if len(data) == 0 || data[len(data)-1] != '\n' {
		return nil, fmt.Errorf("%s: truncated: it does not end in a newline", path)
	}

	records, err := csv.NewReader(bytes.NewReader(data)).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if len(records) == 0 {
		return nil, errors.New(path + ": no header")
	}

	rows := []any{}
	for _, record := range records[1:] {
		row := map[string]any{}
		for i, column := range records[0] {
			row[column] = record[i]
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// sections maps the second-level headings of a published report to their text. The key "facts" holds the header.
type sections map[string]string

// readSections reads the report of a published result, after verifying it against the site's checksums.
func readSections(dir string) (any, error) {
	path := filepath.Join(dir, result.ReportDir, "report.md")
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if err := site.Vouch(filepath.Dir(dir), path); err != nil {
		return nil, err
	}

	all := sections{}
	parts := strings.Split(string(data), "\n## ")

	// The text above the first section consists of the title, the question and two lines of metadata.
	above := strings.Split(strings.TrimSpace(parts[0]), "\n\n")
	all["facts"] = strings.Join(above[max(0, len(above)-2):], "\n\n")
	for _, part := range parts[1:] {
		title, body, _ := strings.Cut(part, "\n")
		all[title] = strings.TrimSpace(body)
	}
	return all, nil
}

// section returns the text of a section. It rejects a section with links, which would break on another page.
func (s sections) section(title string) (any, error) {
	text, ok := s[title]
	if !ok {
		return nil, fmt.Errorf("the report has no section %q", title)
	}
	if strings.Contains(text, "](") {
		return nil, fmt.Errorf("section %q of the report cannot be quoted: it has relative links", title)
	}
	return text, nil
}
