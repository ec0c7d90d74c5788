package layout

import (
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// Names of the files in result.ReportDir.
const (
	PageFile     = "index.html"
	MarkdownFile = "report.md"
	figuresDir   = "figures"
)

// Write writes the report into the directory out, and leaves the user's files there untouched.
func Write(out string, d page.Document) error {
	return outdir.Update(out, func(fresh string) error { return writeFiles(fresh, d) })
}

func writeFiles(fresh string, d page.Document) error {
	writeFigures := plot.Write
	if d.VectorsOnly {
		writeFigures = plot.WriteVectors
	}
	if err := writeFigures(filepath.Join(fresh, figuresDir), Figures(d)); err != nil {
		return err
	}
	if err := page.Write(fresh, PageFile, d); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(fresh, MarkdownFile), []byte(page.Markdown(d)), 0o644)
}
