package study

import (
	"archive/zip"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
)

// The archives are the studies that those releases published.
func TestStudyOfEarlierReleaseIsResumed(t *testing.T) {
	need.FullSuite(t)
	for file, plan := range map[string]Plan{
		"ea6dfe55/study.zip":             Earlier(false, false),
		"dd7037bf/study-with-budget.zip": Earlier(false, true).WithBudget(time.Hour),
	} {
		archive, err := zip.OpenReader(filepath.Join("../../reports/testdata", file))
		if errors.Is(err, fs.ErrNotExist) {
			t.Skip("the archives are absent from a downloaded Go module")
		}

		dir := t.TempDir()
		if err == nil {
			err = errors.Join(os.CopyFS(dir, archive), archive.Close())
		}
		if err != nil {
			t.Fatal(err)
		}

		cells, err := os.ReadDir(filepath.Join(dir, CellsDir))
		if err != nil || len(cells) != len(plan.Cells) || !IsEarlier(dir) {
			t.Fatalf("%s: got %d cells and error %v, want an earlier study of %d", file, len(cells), err, len(plan.Cells))
		}

		folder := Folder{Path: dir}
		for _, c := range plan.Cells {
			s, errPlan := plan.scenario(c)
			summary, errRead := folder.summary(c.Name())
			done, err := folder.Finished(c.Name(), s)
			if err := errors.Join(errPlan, errRead, err, s.Validate()); err != nil || (!done && summary.Verdict == "ok") {
				t.Errorf("%s: %s: got finished = %v and error %v, want a valid cell to be kept", file, c.Name(), done, err)
			}
		}

		writeCell(t, dir, Quick().Plan(), Quick().Plan().Cells[0], "{}")
		if IsEarlier(dir) {
			t.Errorf("%s: a study that 46b49023 continued with its own plan counts as an earlier one", file)
		}
	}
}
