package reports_test

import (
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/reports"
)

// This example renders the report of a stored result, and saves its plain-text summary, as a CI job would.
func ExampleRender() {
	dir, err := os.MkdirTemp("", "result")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	// Render writes into the result directory, so this example uses a copy.
	if err := os.CopyFS(dir, os.DirFS("../bench/result/testdata/standard")); err != nil {
		log.Fatal(err)
	}

	rendered, err := reports.Render(dir)
	if err != nil {
		log.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "headline.txt"), []byte(rendered.Headline), 0o644); err != nil {
		log.Fatal(err)
	}
	fmt.Println(filepath.Base(rendered.Page), filepath.Base(rendered.Markdown))
	// Output: index.html report.md
}
