package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
	"github.com/raftmark/raftmark/tools/verify/claims"
)

// documentFiles returns the files of the repository that may quote measurements.
func documentFiles(t *testing.T) []string {
	t.Helper()
	files := []string{"../../README.md"}
	for _, pattern := range []string{"../../docs/*.md", "../../docs/*/*.md"} {
		matches, err := filepath.Glob(pattern)
		if err != nil || len(matches) == 0 {
			t.Fatalf("pattern %s: got %d files (error %v), want at least one", pattern, len(matches), err)
		}
		files = append(files, matches...)
	}
	return files
}

// The test checks the numbers in the README and the manual against the published results. It also verifies the
// checksums of those results.
func TestDocumentedNumbersMatchResults(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	need.Checkout(t, "../..")
	findings, err := claims.Check(documentFiles(t))
	if err != nil {
		t.Fatal(err)
	}

	hasClaims := map[string]bool{}
	for _, f := range findings {
		hasClaims[filepath.Base(f.File)] = true
		if f.State == claims.Parted {
			t.Errorf("%s:%d: %s (%s); run make publish, then make verify WRITE=--write", f.File, f.Line, f.Why, f.Expression)
		}
	}

	for _, name := range []string{"README.md", "throughput.md", "failover.md", "transports.md"} {
		if !hasClaims[name] {
			t.Errorf("%s quotes measurements, but has no <!-- claim --> markers that link them to results", name)
		}
	}

	problems, err := site.Check("../../docs/results")
	if err != nil || len(problems) > 0 {
		t.Errorf("docs/results differs from its checksums: problems %q, error %v; run make publish", problems, err)
	}
}

func TestMismatchFailsUntilItIsWritten(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := resulttest.Write("run", resulttest.Options{Trials: 6, Noops: 1, RatePS: 40, SteadyS: 1}); err != nil {
		t.Fatal(err)
	}
	text := "<!-- claims:\nrun = run\n-->\n<!-- claim: run.arms.count -->77<!-- /claim -->\n"
	if err := os.WriteFile("text.md", []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}

	var out strings.Builder
	if err := run([]string{"text.md"}, false, &out); err == nil || !strings.Contains(out.String(), "text.md:4: MISMATCH") {
		t.Errorf("got the error %v and the output %q, want a mismatch", err, &out)
	}
	for _, write := range []bool{true, false} {
		if err := run([]string{"text.md"}, write, io.Discard); err != nil {
			t.Errorf("write=%t: %v", write, err)
		}
	}
}
