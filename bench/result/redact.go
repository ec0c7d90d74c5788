package result

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/redact"
)

// redacted returns a copy of the manifest without secrets. User-supplied text can also appear in findings that quote an
// error, and in the scenario's description. The Writer redacts all of these. Open redacts them too, because earlier
// releases did not.

func (m Manifest) redacted(r redact.Redactor) Manifest {
	m.Command, m.Labels = r.Args(m.Command), redactedPairs(m.Labels, r)
	m.Systems = slices.Clone(m.Systems)
	for i := range m.Systems {
		m.Systems[i].Vars = redactedPairs(m.Systems[i].Vars, r)
	}
	return m
}

func redactedPairs(pairs map[string]string, r redact.Redactor) map[string]string {
	pairs = maps.Clone(pairs)
	for key, value := range pairs {
		var ok bool
		if pairs[key], ok = strings.CutPrefix(r.Text(key+"="+value), key+"="); !ok {
			pairs[key] = r.Text(value)
		}
	}
	return pairs
}

func (s Summary) redacted(r redact.Redactor) Summary {
	s.Arms = slices.Clone(s.Arms)
	for i := range s.Arms {
		arm := &s.Arms[i]
		arm.Validity, arm.Config = slices.Clone(arm.Validity), maps.Clone(arm.Config)
		for j, note := range arm.Validity {
			_, text := cutSeverity(note)
			arm.Validity[j] = note[:len(note)-len(text)] + r.Text(text)
		}
		arm.Errors = slices.Clone(arm.Errors)
		for j := range arm.Errors {
			arm.Errors[j].Example = r.Text(arm.Errors[j].Example)
		}
		if text, ok := arm.Config["description"].(string); ok {
			arm.Config["description"] = r.Text(text)
		}
	}
	s.Findings = slices.Clone(s.Findings)
	for i := range s.Findings {
		values := maps.Clone(s.Findings[i].Values)
		for name, value := range values {
			if text, ok := finding.Scalar(value).(string); ok {
				values[name] = r.Text(text)
			}
		}
		s.Findings[i].Values = values
	}
	return s
}

// redactedScenario redacts only the description. Elsewhere, a short secret could match a YAML key or a number.
func redactedScenario(yaml []byte, r redact.Redactor) []byte {
	var out []byte
	within := false
	for line := range bytes.Lines(yaml) {
		if line[0] != ' ' && line[0] != '\n' {
			within = bytes.HasPrefix(line, []byte("description:"))
		}
		if text, ended := strings.CutSuffix(string(line), "\n"); within && ended {
			line = []byte(r.Text(text) + "\n")
		}
		out = append(out, line...)
	}
	return out
}

// redact removes the given secrets, and any secrets found in the result's own command line.
func (r *Result) redact(known redact.Redactor) {
	known = known.WithCommands(r.Manifest.Command...)
	r.Manifest, r.Summary = r.Manifest.redacted(known), r.Summary.redacted(known)
	r.Scenario = redactedScenario(r.Scenario, known)
}

// Redact removes secrets from the files of a result directory, and updates SHA256SUMS. Use it before publishing a
// result, because earlier releases stored passwords given on the command line. It also removes the values of
// environment variables such as REDISCLI_AUTH. It reports whether any file changed. It does not regenerate the report.
func Redact(dir string) (changed bool, err error) {
	known := redact.New().WithEnvironment(os.Environ())
	stored := &Result{Dir: dir, arms: map[string]bool{}}
	if err = stored.readRequired(); err == nil {
		stored.Scenario, err = stored.readFile(ScenarioFile)
	}
	if err != nil {
		return false, fmt.Errorf("redact %s: %w", dir, err)
	}
	clean := *stored
	if clean.redact(known); reflect.DeepEqual(clean.Manifest, stored.Manifest) &&
		reflect.DeepEqual(clean.Summary, stored.Summary) && bytes.Equal(clean.Scenario, stored.Scenario) {
		return false, nil
	}
	if err = stored.readStored(); err == nil { // load the remaining files and verify the checksums
		stored.redact(known)
		err = stored.rewrite()
	}
	if err != nil {
		return false, fmt.Errorf("redact %s: %w", dir, err)
	}
	return true, nil
}

// rewrite replaces the files that contain the user's text. It adds no files, because a published copy may omit some.
func (r *Result) rewrite() error {
	fresh, err := os.MkdirTemp(r.Dir, ".redacted-*")
	if err != nil {
		return err
	}
	defer os.RemoveAll(fresh)
	w := &Writer{dir: fresh, manifest: r.Manifest, trials: r.Trials, exchange: r.Exchange, saturation: r.Saturation,
		checksums: map[string]string{}}
	err = errors.Join(w.writeJSON(ManifestFile, r.Manifest), w.WriteScenario(r.Scenario), w.WriteSummary(r.Summary))
	if err != nil {
		return err
	}
	for name := range w.checksums {
		if _, err := os.Stat(filepath.Join(r.Dir, name)); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := os.Rename(filepath.Join(fresh, name), filepath.Join(r.Dir, name)); err != nil {
			return err
		}
	}
	sums, err := readChecksums(r.Dir)
	if sums == nil || err != nil {
		return err
	}
	for name, sum := range sums {
		sums[name] = cmp.Or(w.checksums[name], sum)
	}
	return writeChecksums(r.Dir, sums)
}
