package result

import (
	"bytes"
	"compress/gzip"
	"encoding/csv"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/finding"
)

// quotingFields has the filter of each text field, by name, that can quote another program. raftmark or its user words
// all other fields; TestEveryTextIsClassified fails for a new field that is in neither group.
var quotingFields = map[string]func(string) string{
	"Example": finding.Failure,
	"Failure": finding.Failure,
	"Why":     finding.WithoutErrors,
	"Notes":   publishableLine,
}

// withholdOutput removes the text of other programs from the manifest and the summary, and reports whether there was
// any. It changes their slices in place.
func (r *Result) withholdOutput() (changed bool) {
	set := func(field *string, text string) {
		changed = changed || text != *field
		*field = text
	}

	s := &r.Summary
	s.FillFindings()
	next := 0 // the findings are in the order of the arms' lines
	for i := range s.Arms {
		lines := s.Arms[i].Validity
		for j := range lines {
			f := &s.Findings[next]
			next++
			if values := finding.Publishable(string(f.Code), f.Values); !maps.Equal(values, f.Values) {
				f.Values = values
				lines[j] = f.Line()
				changed = true
			}
		}
	}

	for i := range r.Manifest.Service {
		program := &r.Manifest.Service[i].Program
		set(program, r.Manifest.publishableProgram(*program))
	}
	for _, stored := range []any{&r.Manifest, s} {
		eachText(reflect.ValueOf(stored), "", func(field string, text *string) {
			if filter := quotingFields[field]; filter != nil {
				set(text, filter(*text))
			}
		})
	}
	return changed
}

// eachText calls visit for each string in the structs and slices below v, with the name of its field.
func eachText(v reflect.Value, field string, visit func(field string, text *string)) {
	switch v.Kind() {
	case reflect.Pointer:
		eachText(v.Elem(), field, visit)
	case reflect.Slice:
		for i := range v.Len() {
			eachText(v.Index(i), field, visit)
		}
	case reflect.Struct:
		for f, value := range v.Fields() {
			if f.IsExported() {
				eachText(value, f.Name, visit)
			}
		}
	case reflect.String:
		if text, ok := v.Addr().Interface().(*string); ok { // a named type is an enumeration
			visit(field, text)
		}
	default:
	}
}

// publishableLine applies [finding.Publishable] to the line of a finding.
func publishableLine(line string) string {
	f := ParseFinding(line)
	values := finding.Publishable(string(f.Code), f.Values)
	if maps.Equal(values, f.Values) {
		return line
	}
	f.Values = values
	return f.Line()
}

var (
	// knownServers are the names with which RESP servers identify themselves.
	knownServers  = []string{"dragonfly", "garnet", "keydb", "raftmark", "redis", "valkey"}
	versionSuffix = regexp.MustCompile(` (?:v?\d+\.\d+[\w.+-]*|\(devel\))$`)
)

// publishableProgram keeps the name and the version that a server reported, if the name is known or the user's own.
func (m *Manifest) publishableProgram(program string) string {
	version := versionSuffix.FindString(program)
	name := strings.TrimSuffix(program, version)
	given := func(s System) bool { return strings.EqualFold(s.Title, name) || strings.EqualFold(s.Title, program) }
	if program == "" || slices.Contains(knownServers, name) || slices.ContainsFunc(m.Systems, given) {
		return program
	}
	return "server" + version
}

// withholdFromRecords returns the writes that remove the text of other programs from the record files. They keep all
// other fields as they are, because the absence of a column identifies the release that stored a file.
func (r *Result) withholdFromRecords(w *Writer) (writes []func() error, err error) {
	for name, edit := range map[string]func([]byte) ([]byte, error){
		EventsFile:     withholdFromEvents,
		SaturationFile: withholdFromSearch,
		strings.TrimSuffix(TelemetryFile, PackedSuffix): withholdFromTelemetry,
	} {
		stored, err := ReadFile(filepath.Join(r.Dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}

		data, err := edit(stored)
		if err != nil {
			return nil, &FileError{File: name, Err: err}
		}
		if !bytes.Equal(data, stored) {
			writes = append(writes, func() error { return w.writeLike(r.Dir, name, data) })
		}
	}
	return writes, nil
}

func withholdFromEvents(stored []byte) (data []byte, err error) {
	for line := range bytes.Lines(stored) {
		var e Event
		if bytes.Contains(line, []byte(`"note"`)) {
			if err := json.Unmarshal(line, &e); err != nil {
				return nil, err
			}
		}
		if note := finding.WithoutErrors(e.Note); note != e.Note {
			e.Note = note
			line, _ = json.Marshal(e) // it was just decoded
			line = append(line, '\n')
		}
		data = append(data, line...)
	}
	return data, nil
}

func withholdFromSearch(stored []byte) ([]byte, error) {
	rows, err := csv.NewReader(bytes.NewReader(stored)).ReadAll()
	if err != nil || len(rows) == 0 || !slices.Contains(rows[0], "why") {
		return stored, err
	}

	why := slices.Index(rows[0], "why")
	for _, row := range rows[1:] {
		row[why] = finding.WithoutErrors(row[why])
	}
	var data bytes.Buffer
	err = csv.NewWriter(&data).WriteAll(rows)
	return data.Bytes(), err
}

// scrapeError matches the only field of the telemetry that quotes another program. A quotation mark inside a JSON
// string follows a backslash, so the pattern cannot begin there.
var scrapeError = regexp.MustCompile(`"error":\s*"(?:[^"\\]|\\.)*"`)

func withholdFromTelemetry(stored []byte) ([]byte, error) {
	return scrapeError.ReplaceAllFunc(stored, func(field []byte) []byte {
		_, message, _ := strings.Cut(strings.TrimSuffix(string(field), `"`), `:`)
		if message = strings.TrimLeft(message, ` "`); message == "" {
			return field
		}
		return []byte(`"error":"` + finding.Failure(message) + `"`) // a failure needs no escapes
	}), nil
}

// writeLike writes a file, and compresses it if the result in dir has it compressed.
func (w *Writer) writeLike(dir, name string, data []byte) error {
	if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
		return w.write(name, func(out io.Writer) error {
			_, err := out.Write(data)
			return err
		})
	}
	return w.write(name+PackedSuffix, func(out io.Writer) error {
		zip := gzip.NewWriter(out)
		_, err := zip.Write(data)
		return errors.Join(err, zip.Close())
	})
}
