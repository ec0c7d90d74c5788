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

	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/redact"
)

// secrets adds the secrets in the manifest's command line and variables to r.
func (m Manifest) secrets(r redact.Redactor) redact.Redactor {
	for _, system := range m.Systems {
		r = r.WithPairs(system.Vars)
	}
	return r.WithCommands(m.Command...)
}

// redacted returns a copy of the manifest without secrets.
func (m Manifest) redacted(r redact.Redactor) Manifest {
	m.Command, m.Labels, m.Systems = r.Args(m.Command), r.Pairs(m.Labels), slices.Clone(m.Systems)
	for i := range m.Systems {
		s := &m.Systems[i]
		s.Vars, s.Title, s.Version, s.Promise = r.Pairs(s.Vars), r.Text(s.Title), r.Text(s.Version), r.Text(s.Promise)
		s.Features = r.Text(s.Features)
		s.Tuning = slices.Clone(s.Tuning)
		for j, text := range s.Tuning {
			s.Tuning[j] = r.Text(text)
		}
	}
	return m
}

// redactedYAML returns the scenario or a system file without secrets.
func redactedYAML(name string, text []byte, r redact.Redactor) []byte {
	if name == ScenarioFile {
		return r.Scenario(text)
	}
	return r.YAML(text)
}

func redactedTrials(trials []Trial, r redact.Redactor) []Trial {
	trials = slices.Clone(trials)
	for i := range trials {
		trials[i].Note = r.Text(trials[i].Note)
	}
	return trials
}

func (s Summary) redacted(r redact.Redactor) Summary {
	s.Arms = slices.Clone(s.Arms)
	for i := range s.Arms {
		arm := &s.Arms[i]
		arm.Validity, arm.Config = slices.Clone(arm.Validity), r.Config(arm.Config)
		arm.Workload = r.Text(arm.Workload)
		for j, note := range arm.Validity {
			_, text := cutSeverity(note)
			arm.Validity[j] = note[:len(note)-len(text)] + r.Text(text)
		}
		arm.Errors, arm.Safety.Witness = slices.Clone(arm.Errors), arm.Safety.Witness.redacted(r)
		for j := range arm.Errors {
			arm.Errors[j].Example = r.Text(arm.Errors[j].Example)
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

// redact removes the given secrets, and those that the result itself reveals, because earlier releases stored them. It
// returns a redactor that knows both.
func (r *Result) redact(known redact.Redactor) redact.Redactor {
	known = r.Manifest.secrets(known).WithYAML(r.Scenario)
	r.Manifest, r.Summary = r.Manifest.redacted(known), r.Summary.redacted(known)
	r.Scenario, r.Trials = known.Scenario(r.Scenario), redactedTrials(r.Trials, known)
	return known
}

// Redact verifies the copy of a result that is to be published, and removes the secrets and the output of other
// programs from its files. Earlier releases stored more secrets, and the environment may have further ones, such as
// REDISCLI_AUTH. Redact updates SHA256SUMS, and reports whether any file changed. It does not rename arms or regenerate
// the report.
func Redact(dir string) (changed bool, err error) {
	stored := &Result{Dir: dir, arms: map[string]bool{}}
	if err = stored.readStored(); err == nil {
		changed, err = stored.redactFiles()
	}
	if err != nil {
		return false, fmt.Errorf("redact %s: %w", dir, err)
	}
	return changed, nil
}

// redactFiles replaces the files that contain a secret or the output of another program.
func (r *Result) redactFiles() (changed bool, err error) {
	known := redact.New()
	texts := map[string][]byte{ScenarioFile: r.Scenario}
	names, err := fs.Glob(os.DirFS(r.Dir), SystemFile("*"))
	if err != nil {
		return false, err
	}

	for _, name := range names {
		if texts[name], err = r.readFile(name); err != nil {
			return false, err
		}
		known = known.WithYAML(texts[name])
	}

	clean := *r
	known = clean.redact(known)
	hadSecrets := !reflect.DeepEqual(clean.Manifest, r.Manifest) || !reflect.DeepEqual(clean.Summary, r.Summary)
	hadOutput := clean.withholdOutput()

	w := &Writer{
		manifest:   clean.Manifest,
		trials:     clean.Trials,
		exchange:   r.Exchange,
		saturation: r.Saturation,
		checksums:  map[string]string{},
		redactor:   known,
	}

	writes, err := r.withholdFromRecords(w)
	if err != nil {
		return false, err
	}
	for name, text := range texts {
		if !bytes.Equal(redactedYAML(name, text, known), text) {
			writes = append(writes, func() error { return w.writeYAML(name, text) })
		}
	}

	if !slices.EqualFunc(clean.Trials, r.Trials, func(a, b Trial) bool { return a.Note == b.Note }) {
		writes = append(writes, func() error { return w.WriteTrials(clean.Trials) })
	}
	if hadSecrets || hadOutput {
		writes = append(writes, func() error {
			return errors.Join(w.writeJSON(ManifestFile, clean.Manifest), w.WriteSummary(clean.Summary),
				w.redactCI(r, clean.Summary))
		})
	}
	if len(writes) == 0 {
		return false, nil
	}

	return true, r.rewrite(w, writes)
}

// rewrite replaces files with those that the functions write to w. It adds none, as a published copy may omit some.
// The files and their checksums are replaced together, so that an interruption cannot make the result corrupt.
func (r *Result) rewrite(w *Writer, writes []func() error) error {
	return atomicfile.ReplaceFiles(r.Dir, func(fresh string) error {
		w.dir = fresh
		for _, write := range writes {
			if err := write(); err != nil {
				return err
			}
		}

		for name := range w.checksums {
			if _, err := os.Stat(filepath.Join(r.Dir, name)); !errors.Is(err, fs.ErrNotExist) {
				continue
			}
			if err := os.Remove(filepath.Join(fresh, name)); err != nil {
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
		return writeChecksums(fresh, sums)
	})
}
