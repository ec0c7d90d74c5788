package loadcommand

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/loadgen"
)

// answeringTarget acknowledges each operation at once.
type answeringTarget struct{ unresponsiveTarget }

func (answeringTarget) Submit(op *loadgen.Op, done func(*loadgen.Op)) { done(op) }

func runAgainstAnsweringTarget(args string) (stdout []byte, err error) {
	cmd := New(Destination{
		AddressFlag: "somewhere",
		Check:       func(Reach, loadgen.Options) error { return nil },
		Open:        func(Reach) (Target, error) { return answeringTarget{}, nil },
	})
	var out bytes.Buffer
	cmd.SetOut(&out)
	cmd.SetErr(io.Discard)
	cmd.SilenceUsage = true
	cmd.SetArgs(strings.Fields("--somewhere a:1 -q --json " + args))
	err = cmd.Execute()
	return out.Bytes(), err
}

func TestAllOpsHasTheOperationsOfTheReport(t *testing.T) {
	for args, steps := range map[string]int{"-c 2 -d 20ms": 1, "--steps 500/s:100ms,1000/s:100ms": 2} {
		path := filepath.Join(t.TempDir(), "ops.csv.gz")
		// A busy host can make the load invalid, which does not change its rows.
		stdout, _ := runAgainstAnsweringTarget(args + " -w 20ms --read-share 0 --payload 100 --all-ops " + path)
		var report Report
		if err := json.Unmarshal(stdout, &report); err != nil || len(report.Failures) > 0 {
			t.Fatalf("%s: got the report %s and the error %v", args, stdout, err)
		}

		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		unzipped, err := gzip.NewReader(bytes.NewReader(data))
		if err != nil {
			t.Fatal(err)
		}
		rows, err := csv.NewReader(unzipped).ReadAll()
		if err != nil {
			t.Fatal(err)
		}

		var steady int64
		seen := map[string]bool{}
		for _, row := range rows[1:] {
			field := func(name string) string { return row[slices.Index(rows[0], name)] }
			if field("phase") == "steady" && field("value_bytes") == "100" {
				steady++
				seen[field("step")] = true
			}
		}
		if steady != report.Stats.Offered || len(seen) != steps {
			t.Errorf("%s: got %d steady rows in the steps %v, want %d in %d", args, steady, seen, report.Stats.Offered, steps)
		}
	}
}

func TestAllOpsRefusesAnUnusableFile(t *testing.T) {
	dir := t.TempDir()
	if err := os.Symlink("a.gz", dir+"/link.gz"); err != nil {
		t.Fatal(err)
	}

	for _, args := range []string{
		"--all-ops " + dir + "/ops.csv",
		"--all-ops " + dir + "/missing/ops.csv.gz",
		"--all-ops " + dir + "/a.gz --history " + dir + "/./a.gz",
		"--all-ops " + dir + "/link.gz --history " + dir + "/a.gz",
	} {
		if _, err := runAgainstAnsweringTarget(args); err == nil || !strings.HasPrefix(err.Error(), "--all-ops") {
			t.Errorf("%s: got %v, want an error about --all-ops", args, err)
		}
	}
}

func newTestAllOps(t *testing.T) *allOps {
	t.Helper()
	path := filepath.Join(t.TempDir(), "ops.csv.gz")
	a, err := newAllOps(t.Context(), path, loadgen.Options{Clock: loadgen.NewClock()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(a.end)
	return a
}

func TestAllOpsReportsMissingRows(t *testing.T) {
	a := newTestAllOps(t)
	a.Record(&loadgen.Op{})
	if err := a.complete(2); err == nil || !strings.Contains(err.Error(), "1 of 2 operations") {
		t.Errorf("got %v, want an error about the missing operation", err)
	}
}

// Without its temporary file, an endless load would fill the memory.
func TestAllOpsStopsTheLoadIfItCannotSpill(t *testing.T) {
	full := errors.New("no space")
	failed, fail := context.WithCancelCause(t.Context())
	fail(full)

	o := loadgen.Options{Rate: 100}.WithDefaults()
	o.Duration = 0
	r := &loadRun{target: answeringTarget{}, allOps: newTestAllOps(t)}
	r.allOps.failed = failed
	var err, guardErr error
	r.generator, err = loadgen.New(o, r.target, r.allOps)
	r.guard, guardErr = space.Start(t.Context(), space.Options{})
	if err := errors.Join(err, guardErr); err != nil {
		t.Fatal(err)
	}
	defer r.guard.Close()

	if err := r.offer(t.Context()); !errors.Is(err, full) {
		t.Errorf("got %v, want the error of the temporary file", err)
	}
}
