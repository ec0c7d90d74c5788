package result

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/redact"
)

// Writer writes a result directory. See the package comment for the order of calls.
type Writer struct {
	dir         string
	manifest    Manifest
	trials      []Trial
	exchange    []ExchangeRow
	saturation  []SaturationRow
	wholeShares []SaturationRow
	elections   electionStudy
	checksums   map[string]string // file name to hexadecimal SHA-256
	histories   map[string]string // like checksums, for the files in HistoryDir
	redactor    redact.Redactor
	logBytes    int // the size of LogsDir
}

// Create creates dir and its parents for a new result. It refuses a directory that is not empty.
func Create(dir string) (*Writer, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("create result directory: %w", err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("create result directory: %w", err)
	}
	if len(entries) > 0 {
		return nil, fmt.Errorf("create result directory: %s is not empty (it has %s)", dir, entries[0].Name())
	}
	return &Writer{dir: dir, checksums: map[string]string{}, histories: map[string]string{}, redactor: redact.New()}, nil
}

// AddSecrets removes the given values from the text in all files that are written afterwards.
func (w *Writer) AddSecrets(secrets ...string) { w.redactor = w.redactor.With(secrets...) }

// Dir returns the directory given to Create.
func (w *Writer) Dir() string { return w.dir }

// WriteManifest writes manifest.json. It sets CSV, fills in Schema if it is empty, and removes the output directory
// from the command. Secrets in the command are redacted, here and in all files that are written afterwards.
func (w *Writer) WriteManifest(m Manifest) error {
	m.Schema = cmp.Or(m.Schema, ManifestSchema)
	if err := checkSchema(ManifestFile, m.Schema, ManifestSchema); err != nil {
		return err
	}
	m.CSV = csvVersion
	w.redactor = m.secrets(w.redactor)
	m.Command = CommandWithoutOutput(m.Command)
	m = m.redacted(w.redactor)
	w.manifest = m
	return w.writeJSON(ManifestFile, m)
}

// WriteScenario writes scenario.yaml: the scenario with its flags applied.
func (w *Writer) WriteScenario(yaml []byte) error { return w.writeYAML(ScenarioFile, yaml) }

// writeYAML stores a file without its secrets, and removes them from all files that are written afterwards.
func (w *Writer) writeYAML(name string, text []byte) error {
	w.redactor = w.redactor.WithYAML(text)
	return w.write(name, func(out io.Writer) error {
		_, err := out.Write(redactedYAML(name, text, w.redactor))
		return err
	})
}

// WriteCalibration writes calibration.json.
func (w *Writer) WriteCalibration(c Calibration) error { return w.writeJSON(CalibrationFile, c) }

// WriteTrials writes trials.csv: the trials of all arms.
func (w *Writer) WriteTrials(trials []Trial) error {
	w.trials = redactedTrials(trials, w.redactor)
	return writeCSV(w, TrialsFile, w.trials)
}

// WriteTimeline writes timeline.csv: the bins of all arms, in chronological order within each arm.
func (w *Writer) WriteTimeline(bins []TimelineBin) error { return writeCSV(w, TimelineFile, bins) }

// WriteStages writes stages.csv.
func (w *Writer) WriteStages(rows []StageRow) error { return writeCSV(w, StagesFile, rows) }

// WriteFollowerStages writes stages_followers.csv.
func (w *Writer) WriteFollowerStages(rows []FollowerStageRow) error {
	return writeCSV(w, FollowersFile, rows)
}

// WriteEvents writes events.jsonl.
func (w *Writer) WriteEvents(events []Event) error {
	return w.write(EventsFile, func(out io.Writer) error {
		encoder := json.NewEncoder(out)
		for _, event := range events {
			event.Note = w.redactor.Known(event.Note)
			if err := encoder.Encode(&event); err != nil {
				return err
			}
		}
		return nil
	})
}

// WriteOps writes ops.csv.gz from a sequence. Use an OpsWriter to write it during a run.
func (w *Writer) WriteOps(rows iter.Seq[OpRow]) error {
	ops, err := w.NewOpsWriter()
	if err != nil {
		return err
	}
	for row := range rows {
		if err := ops.Write(row); err != nil {
			ops.Abort()
			return err
		}
	}
	return ops.Close()
}

// WriteSummary validates s and writes summary.json, summary.csv and benchfmt.txt. It fills in Schema if it is empty,
// and calls [Summary.FillFindings]. Call it after WriteManifest and WriteTrials.
func (w *Writer) WriteSummary(s Summary) error {
	s = s.redacted(w.redactor)
	s.FillFindings()
	if s.Effects == nil {
		s.Effects = []Effect{}
	}

	s.Schema = cmp.Or(s.Schema, SummarySchema)
	if err := s.Validate(); err != nil {
		return fmt.Errorf("write %s: %w", SummaryFile, err)
	}
	if err := w.writeJSON(SummaryFile, s); err != nil {
		return err
	}

	if err := w.write(SummaryCSVFile, func(out io.Writer) error { return writeSummaryCSV(out, s) }); err != nil {
		return err
	}
	return w.write(BenchfmtFile, func(out io.Writer) error { return w.writeBenchfmt(out, s) })
}

// Close writes the checksum files. The Writer must not be used afterwards.
func (w *Writer) Close() error {
	err := writeChecksums(w.dir, w.checksums)
	if len(w.histories) > 0 {
		err = errors.Join(err, writeChecksums(filepath.Join(w.dir, HistoryDir), w.histories))
	}
	return err
}

func (w *Writer) writeJSON(name string, v any) error {
	return w.write(name, func(out io.Writer) error {
		encoder := json.NewEncoder(out)
		encoder.SetIndent("", "  ")
		encoder.SetEscapeHTML(false)
		return encoder.Encode(v)
	})
}

func writeCSV[T any](w *Writer, name string, rows []T) error {
	return w.write(name, func(out io.Writer) error { return encodeCSV(out, rows) })
}

func encodeCSV[T any](out io.Writer, rows []T) error {
	encoder, err := newCSVEncoder[T](out)
	if err != nil {
		return err
	}
	for i := range rows {
		if err := encoder.encode(&rows[i]); err != nil {
			return fmt.Errorf("row %d: %w", i+1, err)
		}
	}
	return encoder.flush()
}

// write atomically replaces a file with the output of fill.
func (w *Writer) write(name string, fill func(io.Writer) error) error {
	sum, err := writeFile(w.dir, name, fill)
	if err == nil {
		w.checksums[name] = sum
	}
	return err
}

// stream is a file that is written incrementally during a run, so that its contents need not fit in memory.
type stream struct {
	owner    *Writer
	name     string
	file     *atomicFile
	buffered *bufio.Writer
}

func (w *Writer) stream(name string) (stream, error) {
	file, err := createAtomic(w.dir, name)
	if err != nil {
		return stream{}, err
	}
	return stream{owner: w, name: name, file: file, buffered: bufio.NewWriterSize(file, 1<<16)}, nil
}

// end commits the file, or discards it if err is not nil.
func (s *stream) end(err error) error {
	if err := errors.Join(err, s.buffered.Flush()); err != nil {
		s.Abort()
		return fmt.Errorf("write %s: %w", s.name, err)
	}
	sum, err := s.file.commit()
	if err != nil {
		return err
	}
	s.owner.checksums[s.name] = sum
	return nil
}

// Abort discards the file.
func (s *stream) Abort() { s.file.abort() }

// writeFile atomically replaces a file in dir with the output of fill, and returns its SHA-256.
func writeFile(dir, name string, fill func(io.Writer) error) (sum string, err error) {
	file, err := createAtomic(dir, name)
	if err != nil {
		return "", err
	}
	buffered := bufio.NewWriterSize(file, 1<<16)
	if err := errors.Join(fill(buffered), buffered.Flush()); err != nil {
		file.abort()
		return "", fmt.Errorf("write %s: %w", filepath.Join(dir, name), err)
	}
	return file.commit()
}
