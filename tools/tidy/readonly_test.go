package tidy

import (
	"fmt"
	"go/ast"
	"go/types"
	"path"
	"strings"
)

// runDir is the package whose types Run and Measurement are read-only for the kinds of experiment.
const runDir = "bench/internal/run"

// checkReadOnly finds assignments of a kind of experiment to a field of run.Run or run.Measurement, or to a part of
// one. Tests are exempt, because they build their own runs.
func checkReadOnly(t *Tree) []Violation {
	run, _ := resolveNames(t, runDir, nil)
	owners := map[types.Object]string{} // the name of each field's type
	var out []Violation
	for _, name := range []string{"Run", "Measurement"} {
		declared := run.Scope().Lookup(name)
		if declared == nil {
			what := fmt.Sprintf("type %s does not exist: update this rule", name)
			out = append(out, Violation{Rule: "readonly", Path: runDir, Line: 1, What: what})
			continue
		}
		for field := range declared.Type().Underlying().(*types.Struct).Fields() {
			owners[field] = name
		}
	}

	for _, kind := range experiments {
		_, info := resolveNames(t, strings.TrimPrefix(kind, "./"), run)
		t.eachFile(func(p *Package, f *File) {
			if "./"+p.Dir != kind || f.Test {
				return
			}

			for _, name := range assignedNames(f.AST) {
				if owner, ok := owners[info.Uses[name]]; ok {
					what := fmt.Sprintf("assignment to %s.%s: use a method of Run, or return run.Notes", owner, name.Name)
					out = append(out, Violation{Rule: "readonly", Path: f.Path, Line: t.line(name.Pos()), What: what})
				}
			}
		})
	}
	return out
}

// assignedNames returns the selected names on the left side of each assignment: b and c for a.b[i].c = x.
func assignedNames(file *ast.File) (names []*ast.Ident) {
	var add func(ast.Expr)
	add = func(target ast.Expr) {
		switch e := ast.Unparen(target).(type) {
		case *ast.SelectorExpr:
			names = append(names, e.Sel)
			add(e.X)
		case *ast.IndexExpr:
			add(e.X)
		case *ast.StarExpr:
			add(e.X)
		}
	}

	for node := range ast.Preorder(file) {
		switch statement := node.(type) {
		case *ast.AssignStmt:
			for _, target := range statement.Lhs {
				add(target)
			}
		case *ast.IncDecStmt:
			add(statement.X)
		}
	}
	return names
}

// resolveNames resolves the names of the package in dir, without its tests. All imported packages are empty, except for
// known, which may be nil. That is fast, and the resulting errors do not affect the fields of known's types.
func resolveNames(t *Tree, dir string, known *types.Package) (*types.Package, *types.Info) {
	var files []*ast.File
	t.eachFile(func(p *Package, f *File) {
		if p.Dir == dir && !f.Test {
			files = append(files, f.AST)
		}
	})

	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	config := types.Config{Importer: singleImporter{known}, Error: func(error) {}}
	checked, _ := config.Check(path.Join(Module, dir), t.Fset, files, info)
	return checked, info
}

// singleImporter imports one package, and fails for all others.
type singleImporter struct{ known *types.Package }

// Import implements types.Importer.
func (s singleImporter) Import(importPath string) (*types.Package, error) {
	if s.known == nil || importPath != s.known.Path() {
		return nil, fmt.Errorf("package %s is not loaded", importPath)
	}
	return s.known, nil
}
