package tidy

import (
	"fmt"
	"go/token"
	"sort"
	"strconv"
	"strings"
)

// importSpec is one import of one file. As in the import rules in law_test.go, a path within this module has the form
// "./dir".
type imported struct {
	path string
	pos  token.Pos
	file *File
}

func imports(f *File) []imported {
	var out []imported
	for _, spec := range f.AST.Imports {
		p, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			continue
		}
		out = append(out, imported{path: local(p), pos: spec.Pos(), file: f})
	}
	return out
}

// local converts an import path of this module to the form "./dir".
func local(p string) string {
	if p == Module {
		return "./."
	}
	if rest, ok := strings.CutPrefix(p, Module+"/"); ok {
		return "./" + rest
	}
	return p
}

// checkImports finds imports that violate the rules in the table importRules.
func checkImports(t *Tree) []Violation {
	var out []Violation
	reach := t.reachability()
	for _, l := range importRules {
		t.eachFile(func(pkg *Package, f *File) {
			if !inDirs(pkg.Dir, l.In) || inDirs(pkg.Dir, l.NotIn) || (f.Test && !l.Tests) {
				return
			}
			for _, imp := range imports(f) {
				if what := l.violation(imp.path, reach); what != "" {
					out = append(out, Violation{
						Rule: "imports", Path: f.Path, Line: t.line(imp.pos),
						What: fmt.Sprintf("%s: %s imports %s: %s", l.Name, pkg.Dir, what, l.Why),
					})
				}
			}
		})
	}
	return out
}

// violation describes how importing p violates the import rule, or returns "". The map transitiveImports is the result
// of Tree.reachability.
func (l importRule) violation(p string, reach map[string][]string) string {
	if l.denies(p) {
		return p
	}
	if !l.Reach {
		return ""
	}
	for _, q := range reach[p] {
		if l.denies(q) {
			return p + ", which reaches " + q
		}
	}
	return ""
}

func (l importRule) denies(p string) bool {
	if l.Only != nil {
		return !inDirs(p, l.Only)
	}
	return inDirs(p, l.Deny) && !inDirs(p, l.Except)
}

// reachability returns the transitive imports of each package, ignoring test files and other modules. Paths have the
// form "./dir", and each list is sorted.
func (t *Tree) reachability() map[string][]string {
	direct := map[string][]string{}
	t.eachFile(func(pkg *Package, f *File) {
		if f.Test {
			return
		}
		for _, imp := range imports(f) {
			if strings.HasPrefix(imp.path, "./") {
				direct["./"+pkg.Dir] = append(direct["./"+pkg.Dir], imp.path)
			}
		}
	})
	out := map[string][]string{}
	for from := range direct {
		seen := map[string]bool{}
		queue := append([]string{}, direct[from]...)
		for len(queue) > 0 {
			p := queue[0]
			queue = queue[1:]
			if !seen[p] {
				seen[p] = true
				queue = append(queue, direct[p]...)
			}
		}
		for p := range seen {
			out[from] = append(out[from], p)
		}
		sort.Strings(out[from])
	}
	return out
}
