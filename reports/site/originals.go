package site

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/outdir"
)

// copiesIn returns the names of the results and overviews that Publish copied into a site. It refuses a site that has
// any other result: Publish may not change it, and so cannot remove its names and secrets.
func copiesIn(site string) (names []string, err error) {
	all, err := os.ReadDir(site)
	if err != nil {
		return nil, err
	}

	s := search{written: map[string][]string{}}
	for _, f := range all {
		if !f.IsDir() || checkName(f.Name()) != nil {
			continue
		}
		if files := writtenFiles(filepath.Join(site, f.Name())); files != nil {
			names = append(names, f.Name())
			s.written[f.Name()] = files
		}
	}

	if err := s.walk(site, "."); err != nil {
		return nil, fmt.Errorf("search %s for results: %w", site, err)
	}
	if len(s.found) > 0 {
		return nil, fmt.Errorf("%w: a site may contain only the unchanged copies that publish made, but %s has %s: "+
			"move that out of the site; to keep a benchmark on the site, publish its original from outside",
			ErrSource, site, s.describe())
	}
	return names, nil
}

// search looks for the results of any command in a site. Its paths are slash-separated, and relative to the site.
type search struct {
	written map[string][]string // the data files of each copy
	visited []string            // the real paths of the trees that were searched
	found   []string
}

// walk searches the tree in dir, which has the given name. It follows symbolic links, as a web server does.
func (s *search) walk(dir, name string) error {
	resolved, err := filepath.Abs(dir)
	if err == nil {
		resolved, err = filepath.EvalSymlinks(resolved)
	}
	covers := func(tree string) bool { return strings.HasPrefix(resolved+"/", tree+"/") }
	if err != nil || slices.ContainsFunc(s.visited, covers) {
		return err
	}
	s.visited = append(s.visited, resolved)

	return fs.WalkDir(os.DirFS(dir), ".", func(below string, f fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case f.IsDir() && (f.Name() == ".git" || f.Name() == stageDir):
			return fs.SkipDir
		case f.IsDir():
			return nil
		}
		return s.visit(filepath.Join(dir, below), path.Join(name, below))
	})
}

// visit examines a file or a symbolic link.
func (s *search) visit(file, name string) error {
	top, below, _ := strings.Cut(name, "/")
	written, inCopy := s.written[top]
	if inCopy && (isOfReport(below) || slices.Contains(written, below)) {
		return nil
	}

	info, err := os.Stat(file)
	switch {
	case errors.Is(err, fs.ErrNotExist): // a dangling link
		return nil
	case err != nil:
		return err
	case info.IsDir():
		return s.walk(file, name)
	case !info.Mode().IsRegular():
		return nil
	}

	measured := inCopy && (isResultFile(below) || path.Dir(below) == result.HistoryDir)
	if !measured {
		if measured, err = isMeasurement(file, name); !measured {
			return err
		}
	}

	if dir := path.Dir(name); dir != "." && s.written[dir] == nil { // the whole directory is the result
		name = dir
	}
	s.found = append(s.found, name)
	return nil
}

// isOfReport reports whether a file of a copy is one that each rendering of its report writes.
func isOfReport(name string) bool {
	isChart := path.Dir(name) == path.Join(result.ReportDir, figuresDir) &&
		slices.Contains([]string{".svg", ".csv", ".png"}, path.Ext(name))
	return isChart || name == path.Join(result.ReportDir, pageFile)
}

var (
	// measuredName matches the files that have no signature: those of ab, compressed ones, and the nodes' logs, which are
	// all that a killed benchmark may leave.
	measuredName = regexp.MustCompile(`(?:^|/)(?:ab\.json|rounds\.json|checkpoint\.gz|telemetry\.json\.gz|` +
		`events\.jsonl(?:\.gz)?|(?:data|logs)/.*/node[^/]*\.log)$`)
	// measuredJSON matches the JSON files of bench, an overview, probe, the league and load, under any name.
	measuredJSON = regexp.MustCompile(`"schema":\s*"raftmark\.|"cpu_us_per_op":`)
)

// signatureBytesMax is the length of the start of a file in which a signature must appear.
const signatureBytesMax = 64 << 10

// isMeasurement reports whether a file holds data or a page that a command other than publish wrote.
func isMeasurement(file, name string) (bool, error) {
	switch {
	case measuredName.MatchString(name):
		return true, nil
	case path.Base(name) == digestFile || name == markdownFile:
		return false, nil
	case path.Ext(name) == ".html" || path.Ext(name) == ".md":
		page, err := os.ReadFile(file)
		return err == nil && !isPublishedPage(page) && outdir.Generated(file), err
	}

	f, err := os.Open(file)
	if err != nil {
		return false, err
	}
	defer func() { _ = f.Close() }()

	start, err := io.ReadAll(io.LimitReader(f, signatureBytesMax))
	return bytes.HasPrefix(start, []byte("{")) && measuredJSON.Match(start), err
}

// namedMax is the number of results that a refusal names.
const namedMax = 10

// describe lists the findings that are not inside another one.
func (s *search) describe() string {
	var names []string
	for _, name := range slices.Compact(slices.Sorted(slices.Values(s.found))) {
		if !slices.ContainsFunc(names, func(outer string) bool { return strings.HasPrefix(name, outer+"/") }) {
			names = append(names, name)
		}
	}

	if more := len(names) - namedMax; more > 0 {
		names = append(names[:namedMax], fmt.Sprint("and ", more, " more"))
	}
	return strings.Join(names, ", ")
}
