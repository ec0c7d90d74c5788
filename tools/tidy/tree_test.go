package tidy

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"sort"
	"strings"
	"unicode/utf8"
)

// Module is the import path of the repository's root.
const Module = "github.com/raftmark/raftmark"

// textBytesMax is the maximum size of a file that the rules read. Larger files are assumed to be data, and are skipped.
const textBytesMax = 1 << 20

// Tree is the parsed repository that the rules check.
type Tree struct {
	Fset *token.FileSet
	// Packages maps each directory to its package. The directories are slash-separated paths relative to the root ("." for
	// the root itself).
	Packages map[string]*Package
	// Texts lists all text files by path, including the Go files of nested modules and fixtures.
	Texts []Text
	// paths contains all files and directories, including files that are too large to read.
	paths map[string]bool
}

// Package is one directory with Go files.
type Package struct {
	Dir   string
	Files []*File // in order of name
}

// File is one Go file.
type File struct {
	Path string // relative to the root
	Src  []byte
	AST  *ast.File
	Test bool // true if the file name ends in _test.go
}

// Text is one text file.
type Text struct {
	Path string
	Src  []byte
}

// Violation is one violation of a rule.
type Violation struct {
	Rule string
	Path string
	Line int
	What string // describes the problem, and why it matters or how to fix it
}

// String returns the form "path:line: rule: what".
func (v Violation) String() string {
	return fmt.Sprintf("%s:%d: %s: %s", v.Path, v.Line, v.Rule, v.What)
}

// Load reads a source tree. It skips the Makefile's output directories (bin and results), and all hidden directories
// other than .ci and .github.
func Load(root fs.FS) (*Tree, error) {
	t := &Tree{Fset: token.NewFileSet(), Packages: map[string]*Package{}, paths: map[string]bool{}}
	textOnlyDirs := map[string]bool{}
	err := fs.WalkDir(root, ".", func(p string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && skipDir(p) {
			return fs.SkipDir
		}
		t.paths[p] = true
		if d.IsDir() {
			_, err := fs.Stat(root, path.Join(p, "go.mod"))
			textOnlyDirs[p] = textOnlyDirs[path.Dir(p)] || path.Base(p) == "testdata" || (err == nil && p != ".")
			return nil
		}
		return t.add(root, p, d, textOnlyDirs[path.Dir(p)])
	})
	if err != nil {
		return nil, fmt.Errorf("load tree: %w", err)
	}
	return t, nil
}

func skipDir(p string) bool {
	base := path.Base(p)
	switch {
	case p == ".", base == ".ci", base == ".github":
		return false
	case p == "bin", p == "results", p == "node_modules":
		return true
	default:
		return strings.HasPrefix(base, ".")
	}
}

// add adds one file to the tree. Go files in a nested module or a testdata directory are only stored as text, and are
// not parsed.
func (t *Tree) add(root fs.FS, p string, d fs.DirEntry, textOnly bool) error {
	info, err := d.Info()
	if errors.Is(err, fs.ErrNotExist) {
		return nil // a temporary file of an editor or a test was just removed
	}
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() || info.Size() > textBytesMax {
		return nil
	}

	src, err := fs.ReadFile(root, p)
	if err != nil {
		return err
	}

	containsBase64 := p == "go.sum" || path.Ext(p) == ".hlog" // base64 data can contain a forbidden word by chance
	if utf8.Valid(src) && !containsBase64 {
		t.Texts = append(t.Texts, Text{Path: p, Src: src})
	}
	if path.Ext(p) != ".go" || textOnly {
		return nil
	}

	tree, err := parser.ParseFile(t.Fset, p, src, parser.ParseComments)
	if err != nil {
		return err
	}

	dir := path.Dir(p)
	pkg := t.Packages[dir]
	if pkg == nil {
		pkg = &Package{Dir: dir}
		t.Packages[dir] = pkg
	}

	pkg.Files = append(pkg.Files, &File{Path: p, Src: src, AST: tree, Test: strings.HasSuffix(p, "_test.go")})
	return nil
}

// Dirs returns the package directories in order.
func (t *Tree) Dirs() []string {
	dirs := make([]string, 0, len(t.Packages))
	for dir := range t.Packages {
		dirs = append(dirs, dir)
	}
	sort.Strings(dirs)
	return dirs
}

// eachFile calls f for every Go file, in order.
func (t *Tree) eachFile(f func(*Package, *File)) {
	for _, dir := range t.Dirs() {
		pkg := t.Packages[dir]
		for _, file := range pkg.Files {
			f(pkg, file)
		}
	}
}

// line returns the line of pos.
func (t *Tree) line(pos token.Pos) int { return t.Fset.Position(pos).Line }

// inDirs reports whether dir matches one of the patterns. "a/..." matches a and everything below it.
func inDirs(dir string, patterns []string) bool {
	for _, p := range patterns {
		base, recursive := strings.CutSuffix(p, "/...")
		if dir == base || p == "..." || (recursive && strings.HasPrefix(dir, base+"/")) {
			return true
		}
	}
	return false
}
