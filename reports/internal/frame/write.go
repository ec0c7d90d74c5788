package frame

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// Names of the files in result.ReportDir.
const (
	PageFile     = "index.html"
	MarkdownFile = "report.md"
	figuresDir   = "figures"
)

// Write writes the report to a temporary directory and renames it, so that a reader never sees a partial report.
func Write(out string, d page.Document) error {
	if err := checkReport(out); err != nil { // fail early, before rendering
		return err
	}
	return atomicfile.ReplaceDir(out, func(fresh string) error {
		if err := writeFiles(fresh, d); err != nil {
			return err
		}
		return checkReport(out)
	})
}

func writeFiles(fresh string, d page.Document) error {
	writeFigures := plot.Write
	if d.VectorsOnly {
		writeFigures = plot.WriteVectors
	}
	if err := writeFigures(filepath.Join(fresh, figuresDir), Figures(d)); err != nil {
		return err
	}
	for name, text := range map[string]string{PageFile: page.HTML(d), MarkdownFile: page.Markdown(d)} {
		if err := os.WriteFile(filepath.Join(fresh, name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// checkReport returns an error unless the directory is missing or contains only an earlier report.
func checkReport(out string) error {
	entries, err := os.ReadDir(out)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, entry := range entries {
		switch entry.Name() {
		case PageFile, MarkdownFile, figuresDir:
		default:
			return fmt.Errorf("%s contains %s, which is not part of a report: move it elsewhere", out, entry.Name())
		}
	}
	return nil
}
