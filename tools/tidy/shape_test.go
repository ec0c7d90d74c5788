package tidy

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/format"
	"path"
	"regexp"
	"strings"
	"unicode/utf8"
)

// Hard size limits, toward which blank lines do not count. The guideline is 400 lines per file and 25 per function.
const (
	fileLinesMax         = 700
	functionLinesMax     = 100
	testFunctionLinesMax = 120
	lineColumnsMax       = 120
	docLinesMax          = 120
)

// checkSizes finds files, functions and lines that are too long.
func checkSizes(t *Tree) []Violation {
	var out []Violation
	t.eachFile(func(_ *Package, f *File) {
		report := func(line int, format string, args ...any) {
			out = append(out, Violation{Rule: "size", Path: f.Path, Line: line, What: fmt.Sprintf(format, args...)})
		}
		lines := bytes.Split(bytes.TrimSuffix(f.Src, []byte("\n")), []byte("\n"))
		if n := countNonBlank(lines); n > fileLinesMax {
			report(fileLinesMax, "file has %d lines, maximum %d: split it by subject", n, fileLinesMax)
		}

		for i, line := range lines {
			// A URL cannot be wrapped.
			if n := columns(line); n > lineColumnsMax && !bytes.Contains(line, []byte("://")) {
				report(i+1, "line has %d columns, maximum %d", n, lineColumnsMax)
			}
		}

		limit := functionLinesMax
		if f.Test {
			limit = testFunctionLinesMax
		}

		for _, decl := range f.AST.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok {
				if n := countNonBlank(lines[t.line(fn.Pos())-1 : t.line(fn.End())]); n > limit {
					report(t.line(fn.Pos()), "function %s has %d lines, maximum %d", fn.Name.Name, n, limit)
				}
			}
		}
	})
	return out
}

func countNonBlank(lines [][]byte) int {
	n := 0
	for _, line := range lines {
		if len(line) > 0 {
			n++
		}
	}
	return n
}

// columns returns the width of a line in runes. A tab counts as one column.
func columns(line []byte) int { return utf8.RuneCount(line) }

// checkDocs finds packages that have no doc.go, and package comments that are outside doc.go.
func checkDocs(t *Tree) []Violation {
	var out []Violation
	for _, dir := range t.Dirs() {
		pkg := t.Packages[dir]
		hasCode := false
		hasDoc := false
		for _, f := range pkg.Files {
			hasCode = hasCode || !f.Test
			isDoc := path.Base(f.Path) == "doc.go"
			report := func(line int, problem string) {
				out = append(out, Violation{Rule: "docs", Path: f.Path, Line: line, What: problem})
			}
			switch {
			case isDoc && f.AST.Doc == nil:
				report(1, "doc.go without a package comment")
			case isDoc:
				hasDoc = true
				if n := bytes.Count(f.Src, []byte("\n")); n > docLinesMax {
					report(docLinesMax, fmt.Sprintf("%d lines, maximum %d: move details to docs/ or to the code that they describe",
						n, docLinesMax))
				}
				if !strings.HasPrefix(f.AST.Doc.Text(), docPrefix(f.AST.Name.Name, dir)) {
					report(t.line(f.AST.Doc.Pos()), "the package comment does not start with "+docPrefix(f.AST.Name.Name, dir))
				}
			case f.AST.Doc != nil:
				report(t.line(f.AST.Doc.Pos()), "package comment outside doc.go: move it to doc.go")
			}
		}

		if hasCode && !hasDoc {
			out = append(out, Violation{
				Rule: "docs",
				Path: path.Join(dir, "doc.go"),
				Line: 1,
				What: "missing: each package needs a doc.go",
			})
		}
	}
	return out
}

// docPrefix returns the words with which a package comment must start.
func docPrefix(name, dir string) string {
	if name == "main" {
		return "Command " + path.Base(dir)
	}
	return "Package " + name
}

var snakeCase = regexp.MustCompile(`^[a-z0-9]+(_[a-z0-9]+)*\.go$`)

// checkNames finds file names that are generic or not in snake_case.
func checkNames(t *Tree) []Violation {
	var out []Violation
	t.eachFile(func(pkg *Package, f *File) {
		base := path.Base(f.Path)
		stem := strings.TrimSuffix(strings.TrimSuffix(base, ".go"), "_test")
		problem := ""
		switch {
		case !snakeCase.MatchString(base):
			problem = "file name is not snake_case: name the file after its main type"
		case stem == "types" && pkg.Dir != "raft":
			problem = "types.go: name the file after its main type"
		case stem == "util" || stem == "utils" || stem == "common" || stem == "helper" || stem == "helpers" ||
			stem == "manager" || stem == "misc":
			problem = base + " is too generic: name the file after its subject"
		}
		if problem != "" {
			out = append(out, Violation{Rule: "names", Path: f.Path, Line: 1, What: problem})
		}
	})
	return out
}

// checkFormat finds files that gofmt would change.
func checkFormat(t *Tree) []Violation {
	var out []Violation
	t.eachFile(func(_ *Package, f *File) {
		want, err := format.Source(f.Src)
		if err == nil && !bytes.Equal(want, f.Src) {
			out = append(out, Violation{
				Rule: "format",
				Path: f.Path,
				Line: firstDifference(f.Src, want),
				What: "not formatted with gofmt: run make fmt",
			})
		}
	})
	return out
}

// firstDifference returns the number of the first line in which got and want differ.
func firstDifference(got, want []byte) int {
	n := 0
	for n < len(got) && n < len(want) && got[n] == want[n] {
		n++
	}
	return 1 + bytes.Count(got[:n], []byte("\n"))
}

// checkText finds markers of unfinished work, paths in home directories, and the given paths on this host.
func checkText(t *Tree, localPaths []string) []Violation {
	var out []Violation
	for _, text := range t.Texts {
		for i, line := range bytes.Split(text.Src, []byte("\n")) {
			report := func(problem string) {
				out = append(out, Violation{Rule: "text", Path: text.Path, Line: i + 1, What: problem})
			}
			if m := unfinishedMarker.Find(line); m != nil {
				report(string(m) + ": finish the work, or document the limitation")
			}
			if m := homePath.Find(line); m != nil {
				report("host-specific path: " + string(m))
			}
			for _, p := range localPaths {
				if bytes.Contains(line, []byte(p)) {
					report("path on this host: " + p)
				}
			}
		}
	}
	return out
}

var (
	// The words are concatenated so that this file does not match the patterns.
	unfinishedMarker = regexp.MustCompile(`\b(TO` + `DO|FIX` + `ME|XX` + `X|HA` + `CK)\b`)
	homePath         = regexp.MustCompile(`/(home|Users)/[a-z][a-z0-9_.-]*/|/ro` + `ot/[a-z.]`)
)
