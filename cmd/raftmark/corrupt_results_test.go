package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/tools/verify/claims"
)

// The test corrupts a result in several ways. Every command must reject the result, and print none of its measurements.
func TestCommandsRejectCorruptResults(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	intactDir := filepath.Join(t.TempDir(), "run")
	options := resulttest.Options{Trials: 6, Noops: 1, RatePS: 40, SteadyS: 1}
	if err := resulttest.Write(intactDir, options); err != nil {
		t.Fatal(err)
	}

	base := filepath.Join(t.TempDir(), "base")
	if err := resulttest.Write(base, options); err != nil {
		t.Fatal(err)
	}

	for _, c := range corruptions() {
		t.Run(c.name, func(t *testing.T) {
			root := t.TempDir()
			dir := filepath.Join(root, "run")
			if err := os.CopyFS(dir, os.DirFS(intactDir)); err != nil {
				t.Fatal(err)
			}

			c.corrupt(t, dir)
			documentPath := filepath.Join(root, "text.md")
			claimMarkup := "<!-- claims:\nrun = run\n-->\n<!-- claim: run.arms.count -->2<!-- /claim -->\n"
			if err := os.WriteFile(documentPath, []byte(claimMarkup), 0o644); err != nil {
				t.Fatal(err)
			}

			for _, args := range [][]string{
				{"report", dir}, {"compare", base, dir}, {"compare", dir, base},
				{"publish", dir, "-o", filepath.Join(root, "site")},
			} {
				if c.onlyOpsReaders && args[0] != "report" && args[0] != "publish" {
					continue // the other commands do not read the corrupt file
				}
				var stdout, stderr bytes.Buffer
				got := run(t.Context(), args, &stdout, &stderr)
				if got != int(exit.UsageError) || !strings.Contains(stderr.String(), c.substr) || stdout.Len() > 0 {
					t.Errorf("%s: got exit code %d, want 2 and an error with %q; standard error %q, standard output %q", args[0], got,
						c.substr, &stderr, &stdout)
				}
			}

			_, checkErr := claims.Check([]string{documentPath})
			_, writeErr := claims.Write([]string{documentPath})
			for _, err := range []error{checkErr, writeErr} {
				if !c.onlyOpsReaders && (err == nil || !strings.Contains(err.Error(), c.substr)) {
					t.Errorf("the check of the manual's numbers: got the error %v, want one with %q", err, c.substr)
				}
			}

			for _, outputDir := range []string{filepath.Join(dir, result.ReportDir), filepath.Join(root, "site")} {
				if _, err := os.Stat(outputDir); err == nil {
					t.Errorf("%s was created", outputDir)
				}
			}
		})
	}
}

// corruption is one way to corrupt a result directory.
type corruption struct {
	name, substr string
	corrupt      func(t *testing.T, dir string)
	// onlyOpsReaders is set if only the commands that read ops.csv.gz can detect the corruption.
	onlyOpsReaders bool
}

func corruptions() []corruption {
	truncate := func(name string) func(*testing.T, string) {
		return func(t *testing.T, dir string) {
			editFile(t, dir, name, func(data []byte) []byte { return data[:len(data)*2/3] })
		}
	}

	remove := func(names ...string) func(*testing.T, string) {
		return func(t *testing.T, dir string) {
			for _, name := range names {
				if err := os.Remove(filepath.Join(dir, name)); err != nil {
					t.Fatal(err)
				}
			}
		}
	}

	replaceText := func(name, old, replacement string) func(*testing.T, string) {
		return func(t *testing.T, dir string) {
			remove(result.ChecksumsFile)(t, dir) // otherwise the checksum would catch the change
			editFile(t, dir, name, func(data []byte) []byte {
				if !bytes.Contains(data, []byte(old)) {
					t.Fatalf("%s has no %q", name, old)
				}
				return bytes.Replace(data, []byte(old), []byte(replacement), 1)
			})
		}
	}

	withoutChecksums := func(corrupt func(*testing.T, string)) func(*testing.T, string) {
		return func(t *testing.T, dir string) {
			remove(result.ChecksumsFile)(t, dir)
			corrupt(t, dir)
		}
	}

	return []corruption{
		{name: "no manifest", substr: "manifest.json is missing", corrupt: remove(result.ManifestFile)},
		{name: "no summary", substr: "summary.json is missing", corrupt: remove(result.SummaryFile)},
		{name: "trials missing", substr: "trials.csv: missing", corrupt: remove(result.TrialsFile)},
		{name: "trials missing, no checksums", substr: "trials", corrupt: remove(result.TrialsFile, result.ChecksumsFile)},
		{name: "summary truncated", substr: "summary.json", corrupt: truncate(result.SummaryFile)},
		{
			name:    "summary truncated, no checksums",
			substr:  "summary.json",
			corrupt: withoutChecksums(truncate(result.SummaryFile)),
		},
		{name: "trials truncated", substr: "trials.csv: truncated or changed", corrupt: truncate(result.TrialsFile)},
		{
			name:    "trials truncated, no checksums",
			substr:  "trials.csv",
			corrupt: withoutChecksums(truncate(result.TrialsFile)),
		},
		{
			name:    "timeline truncated, no checksums",
			substr:  "timeline.csv",
			corrupt: withoutChecksums(truncate(result.TimelineFile)),
		},
		{
			name:    "events truncated, no checksums",
			substr:  "events.jsonl",
			corrupt: withoutChecksums(truncate(result.EventsFile)),
		},
		{name: "ops truncated", substr: "ops.csv.gz: truncated or changed", corrupt: truncate(result.OpsFile)},
		{
			name:           "ops truncated, no checksums",
			substr:         "ops.csv.gz",
			corrupt:        withoutChecksums(truncate(result.OpsFile)),
			onlyOpsReaders: true,
		},
		{
			name:   "bit flip",
			substr: "summary.json",
			corrupt: func(t *testing.T, dir string) {
				editFile(t, dir, result.SummaryFile, func(data []byte) []byte { data[len(data)/2] ^= 1; return data })
			},
		},
		{
			name:    "newer summary schema",
			substr:  "raftmark.summary/2",
			corrupt: replaceText(result.SummaryFile, "raftmark.summary/1", "raftmark.summary/2"),
		},
		{
			name:    "newer manifest schema",
			substr:  "raftmark.manifest/9",
			corrupt: replaceText(result.ManifestFile, "raftmark.manifest/1", "raftmark.manifest/9"),
		},
		{
			name:    "schema of another tool",
			substr:  "k6.summary/1",
			corrupt: replaceText(result.SummaryFile, "raftmark.summary/1", "k6.summary/1"),
		},
		{
			name:    "trials from another run",
			substr:  "trials.csv",
			corrupt: replaceText(result.TrialsFile, "transport=tcp", "transport=udp"),
		},
		{name: "no schema", substr: "schema", corrupt: replaceText(result.SummaryFile, `"schema"`, `"scheme"`)},
	}
}

// editFile rewrites a file in dir with the result of change.
func editFile(t *testing.T, dir, name string, change func([]byte) []byte) {
	t.Helper()
	path := filepath.Join(dir, name)
	data, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, change(data), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}
