package run

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
)

var update = flag.Bool("update", false, "rewrite golden files")

// The golden files hold everything that is stored of one synthetic run. Long files appear as their first lines and a
// checksum.
func TestRecordingMatchesGoldenFiles(t *testing.T) {
	for name, inSlices := range map[string]bool{"whole": false, "slices": true} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			synctest.Test(t, func(t *testing.T) { recordSyntheticRun(t, dir, inSlices) })
			got := archiveOf(t, dir)

			golden := filepath.Join("testdata", name+".txtar")
			if *update {
				if err := os.WriteFile(golden, got, 0o644); err != nil {
					t.Fatal(err)
				}
			}

			want, err := os.ReadFile(golden)
			if err != nil {
				t.Fatal(err)
			}
			if !bytes.Equal(got, want) {
				t.Errorf("the result differs from %s (use -update and git diff to see how):\n%s", golden, got)
			}
		})
	}
}

// recordSyntheticRun executes the second run of an arm, and writes its result to dir.
func recordSyntheticRun(t *testing.T, dir string, inSlices bool) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	e := newSyntheticExperiment()
	defer e.Progress.Stop()
	arm := e.Arms[0]
	arm.Follow(0, time.Second) // the first run

	var err error
	e.Writer, err = result.Create(dir)
	must(err)
	e.Ops, err = e.Writer.NewOpsWriter()
	must(err)
	e.Intervals, err = e.Writer.NewIntervalsWriter()
	must(err)

	c := NewClusters(e, nil)
	p := newSyntheticRun(e, inSlices)
	start := func(context.Context) (*sut.Cluster, error) { return sut.New(p.system, e.Scenario, e.Clock), nil }
	must(p.execute(t.Context(), start, p))
	p.observed.wall.Boot = syntheticBoot // the real one depends on the uptime
	must(c.conclude(arm, p.Run, p, nil))

	var sum result.Arm
	findings := c.Summarise(arm, &sum)
	summary, err := json.MarshalIndent(map[string]any{"arm": sum, "findings": findings, "host": e.Measured}, "", " ")
	must(err)
	must(errors.Join(e.Ops.Close(), e.Intervals.Close(), e.WriteArms(), c.Write(e.Writer)))
	must(os.WriteFile(filepath.Join(dir, summaryName), summary, 0o644))
}

// summaryName is the file that holds the arm's summary and findings, and the host's samples.
const summaryName = "arm.json"

// archiveOf returns the files below dir as one text.
func archiveOf(t *testing.T, dir string) []byte {
	t.Helper()
	var archive txtar.Archive
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}

		data, err := readUnpacked(filepath.Join(dir, name))
		text := portable(string(data))
		if name != summaryName && name != result.EventsFile {
			text = abridged(text)
		}
		archive.Files = append(archive.Files, txtar.File{Name: name, Data: []byte(text)})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return txtar.Format(&archive)
}

func readUnpacked(path string) ([]byte, error) {
	data, err := os.ReadFile(path)
	if err != nil || !strings.HasSuffix(path, result.PackedSuffix) {
		return data, err
	}

	unpacked, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(unpacked)
}

// portable removes what depends on the platform: the last digits of a float, and the compression of a histogram.
func portable(text string) string {
	text = regexp.MustCompile(`HISTF\S+`).ReplaceAllString(text, "HISTOGRAM")
	return regexp.MustCompile(`\d+\.\d{7,}`).ReplaceAllStringFunc(text, func(number string) string {
		value, _ := strconv.ParseFloat(number, 64) // the pattern matches only valid numbers
		return strconv.FormatFloat(value, 'f', 6, 64)
	})
}

// abridged returns the first lines of a long text, and a checksum of all of it.
func abridged(text string) string {
	const linesMax, columnsMax = 8, 200
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")

	var out strings.Builder
	for _, line := range lines[:min(len(lines), linesMax)] {
		fmt.Fprintln(&out, line[:min(len(line), columnsMax)])
	}
	fmt.Fprintf(&out, "(%d lines, SHA-256 %x)\n", len(lines), sha256.Sum256([]byte(text)))
	return out.String()
}
