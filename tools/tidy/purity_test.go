package tidy

import (
	"go/ast"
	"go/importer"
	"go/token"
	"go/types"
	"strings"
)

// pureDirs lists the packages of the Raft core, which must be deterministic (law L1 in docs/architecture.md).
var pureDirs = []string{"raft", "raft/internal/quorum", "raft/progress"}

// mapRangeDirective starts a comment that allows a range over a map on the same line or the next. The rest of the
// comment must explain why the iteration order has no effect.
const mapRangeDirective = "//tidy:unordered "

// checkPurity finds sources of nondeterminism in the Raft core: goroutines, channels and ranges over maps.
func checkPurity(t *Tree) []Violation {
	var out []Violation
	checker := newTypeChecker(t)
	for _, dir := range pureDirs {
		pkg := t.Packages[dir]
		if pkg == nil {
			continue
		}

		info := checker.check(pkg)
		for _, f := range pkg.Files {
			if f.Test {
				continue
			}
			report := func(pos token.Pos, problem string) {
				out = append(out, Violation{Rule: "purity", Path: f.Path, Line: t.line(pos), What: problem})
			}
			allowedRangeLines := allowedLines(t, f)
			ast.Inspect(f.AST, func(n ast.Node) bool {
				if n != nil {
					checkPureNode(n, info, allowedRangeLines[t.line(n.Pos())], report)
				}
				return true
			})
		}
	}
	return out
}

func checkPureNode(n ast.Node, info *types.Info, allowed bool, report func(token.Pos, string)) {
	const explanation = "; the Raft core must be single-threaded (L1 and L5 in docs/architecture.md)"
	switch n := n.(type) {
	case *ast.GoStmt:
		report(n.Pos(), "go statement"+explanation)
	case *ast.SelectStmt:
		report(n.Pos(), "select statement"+explanation)
	case *ast.SendStmt:
		report(n.Pos(), "channel send"+explanation)
	case *ast.ChanType:
		report(n.Pos(), "channel type"+explanation)
	case *ast.RangeStmt:
		tv, ok := info.Types[n.X]
		if !ok || tv.Type == nil {
			return
		}
		if _, isMap := tv.Type.Underlying().(*types.Map); isMap && !allowed {
			report(n.Pos(), "range over a map: its order changes from run to run (L1); sort the keys, or mark the line "+
				mapRangeDirective+"with the reason why the order has no effect")
		}
	}
}

// allowedLines returns the lines on which a range over a map is allowed: each line with a mapRangeDirective comment,
// and the line after it.
func allowedLines(t *Tree, f *File) map[int]bool {
	allowed := map[int]bool{}
	for _, group := range f.AST.Comments {
		for _, c := range group.List {
			if strings.HasPrefix(c.Text, mapRangeDirective) && len(strings.TrimSpace(c.Text)) > len(mapRangeDirective) {
				allowed[t.line(c.Pos())] = true
				allowed[t.line(c.Pos())+1] = true
			}
		}
	}
	return allowed
}

// typeChecker resolves the types in the packages of this module. It ignores type errors, which the compiler reports.
type typeChecker struct {
	tree         *Tree
	stdImporter  types.Importer
	checkedByDir map[string]*types.Package
}

func newTypeChecker(t *Tree) *typeChecker {
	return &typeChecker{
		tree:         t,
		stdImporter:  importer.ForCompiler(t.Fset, "gc", nil),
		checkedByDir: map[string]*types.Package{},
	}
}

// Import implements types.Importer.
func (c *typeChecker) Import(p string) (*types.Package, error) {
	if dir, ok := strings.CutPrefix(moduleRelative(p), "./"); ok && c.tree.Packages[dir] != nil {
		c.check(c.tree.Packages[dir])
		return c.checkedByDir[dir], nil
	}
	if strings.Contains(strings.SplitN(p, "/", 2)[0], ".") {
		return types.NewPackage(p, p[strings.LastIndex(p, "/")+1:]), nil
	}
	return c.stdImporter.Import(p)
}

func (c *typeChecker) check(pkg *Package) *types.Info {
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}
	var files []*ast.File
	for _, f := range pkg.Files {
		if !f.Test {
			files = append(files, f.AST)
		}
	}
	conf := types.Config{Importer: c, Error: func(error) {}}
	checkedPackage, err := conf.Check(Module+"/"+pkg.Dir, c.tree.Fset, files, info)
	if err == nil || c.checkedByDir[pkg.Dir] == nil {
		checkedPackage.MarkComplete()
		c.checkedByDir[pkg.Dir] = checkedPackage
	}
	return info
}
