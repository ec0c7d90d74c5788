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
type importSpec struct {
	path string
	pos  token.Pos
	file *File
}

func imports(f *File) []importSpec {
	var out []importSpec
	for _, spec := range f.AST.Imports {
		p, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			continue
		}
		out = append(out, importSpec{path: moduleRelative(p), pos: spec.Pos(), file: f})
	}
	return out
}

// moduleRelative converts an import path of this module to the form "./dir".
func moduleRelative(p string) string {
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
	transitiveImports := t.reachability()
	for _, rule := range importRules {
		t.eachFile(func(pkg *Package, f *File) {
			if !inDirs(pkg.Dir, rule.In) || inDirs(pkg.Dir, rule.NotIn) || (f.Test && !rule.Tests) {
				return
			}
			for _, imp := range imports(f) {
				if problem := rule.violation(imp.path, transitiveImports); problem != "" {
					out = append(out, Violation{
						Rule: "imports",
						Path: f.Path,
						Line: t.line(imp.pos),
						What: fmt.Sprintf("%s: %s imports %s: %s", rule.Name, pkg.Dir, problem, rule.Why),
					})
				}
			}
		})
	}
	return out
}

// violation describes how importing p violates the import rule, or returns "". The map transitiveImports is the result
// of Tree.reachability.
func (rule importRule) violation(p string, transitiveImports map[string][]string) string {
	if rule.denies(p) {
		return p
	}
	if !rule.Reach {
		return ""
	}
	for _, q := range transitiveImports[p] {
		if rule.denies(q) {
			return p + ", which reaches " + q
		}
	}
	return ""
}

func (rule importRule) denies(p string) bool {
	if rule.Only != nil {
		return !inDirs(p, rule.Only)
	}
	return inDirs(p, rule.Deny) && !inDirs(p, rule.Except)
}

// reachability returns the transitive imports of each package, ignoring test files and other modules. Paths have the
// form "./dir", and each list is sorted.
func (t *Tree) reachability() map[string][]string {
	directImports := map[string][]string{}
	t.eachFile(func(pkg *Package, f *File) {
		if f.Test {
			return
		}
		for _, imp := range imports(f) {
			if strings.HasPrefix(imp.path, "./") {
				directImports["./"+pkg.Dir] = append(directImports["./"+pkg.Dir], imp.path)
			}
		}
	})

	out := map[string][]string{}
	for importer := range directImports {
		seen := map[string]bool{}
		queue := append([]string{}, directImports[importer]...)
		for len(queue) > 0 {
			p := queue[0]
			queue = queue[1:]
			if !seen[p] {
				seen[p] = true
				queue = append(queue, directImports[p]...)
			}
		}
		for p := range seen {
			out[importer] = append(out[importer], p)
		}
		sort.Strings(out[importer])
	}
	return out
}
