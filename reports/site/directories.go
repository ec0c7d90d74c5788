package site

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/internal/layout"
)

// File and directory names of a site.
const (
	pageFile     = "index.html"
	listFile     = "results.html"
	markdownFile = "README.md"
	trendsDir    = "trends"
	compareDir   = "compare"
	compareFile  = "compare.md"
	figuresDir   = "figures"
	noJekyllFile = ".nojekyll"
)

// reservedNames are those that a result cannot have.
var reservedNames = []string{trendsDir, compareDir, pageFile, listFile, markdownFile, checksumsFile, outdir.StyleFile}

// goodName matches the directory names that need no escaping in links.
var goodName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._+-]*$`)

func checkName(name string) error {
	switch {
	case !goodName.MatchString(name) || strings.Contains(name, "..") || strings.HasSuffix(name, "."):
		return fmt.Errorf("invalid name %q: use letters, digits and . _ + -, starting with a letter or digit", name)
	case slices.Contains(reservedNames, name):
		return fmt.Errorf("the name %q is reserved: rename the directory", name)
	}
	return nil
}

// looksLikeResult reports whether dir is a result, even a corrupt one. The names of its files do not suffice, because
// a web site may have its own manifest.json or SHA256SUMS.
func looksLikeResult(dir string) bool {
	exists := false
	for _, name := range []string{result.ManifestFile, result.SummaryFile, result.ChecksumsFile} {
		path := filepath.Join(dir, name)
		if name != result.ChecksumsFile && outdir.Generated(path) {
			return true
		}
		if _, err := os.Lstat(path); err == nil {
			exists = true
		}
	}
	return exists && hasReport(dir)
}

func hasReport(dir string) bool {
	return outdir.Generated(filepath.Join(dir, result.ReportDir, layout.MarkdownFile))
}

// dataDirs returns the names of the results and overviews of a site.
func dataDirs(site string) (names []string, err error) {
	all, err := os.ReadDir(site)
	for _, f := range all {
		dir := filepath.Join(site, f.Name())
		if f.IsDir() && !hidden(f.Name()) && (looksLikeResult(dir) || looksLikeOverview(dir)) {
			names = append(names, f.Name())
		}
	}
	return names, err
}
