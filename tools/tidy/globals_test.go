package tidy

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"strings"
)

// checkGlobals finds init functions and mutable package-level variables, which prevent tests from being isolated (rule
// L4 in docs/architecture.md). A variable is treated as a constant if all of these conditions are true:
//   - it has an initializer, and is never modified;
//   - its type is not a channel, and does not come from sync or sync/atomic;
//   - it is unexported, or it is a sentinel error.
func checkGlobals(t *Tree) []Violation {
	var out []Violation
	for _, dir := range t.Dirs() {
		pkg := t.Packages[dir]
		writtenNames := writtenGlobals(pkg)
		for _, f := range pkg.Files {
			if f.Test {
				continue
			}
			report := func(pos token.Pos, problem string) {
				out = append(out, Violation{Rule: "globals", Path: f.Path, Line: t.line(pos), What: problem + " (L4)"})
			}
			for _, decl := range f.AST.Decls {
				switch d := decl.(type) {
				case *ast.FuncDecl:
					if d.Recv == nil && d.Name.Name == "init" {
						report(d.Pos(), "func init: wire components explicitly in a constructor")
					}
				case *ast.GenDecl:
					if d.Tok == token.VAR {
						checkVars(d, writtenNames, report)
					}
				}
			}
		}
	}
	return out
}

// checkVars reports the mutable variables of one declaration.
func checkVars(d *ast.GenDecl, writtenNames map[string]bool, report func(token.Pos, string)) {
	for _, spec := range d.Specs {
		v, ok := spec.(*ast.ValueSpec)
		if !ok || hasEmbedDirective(d.Doc) || hasEmbedDirective(v.Doc) {
			continue
		}
		for i, name := range v.Names {
			if name.Name == "_" {
				continue
			}
			var value ast.Expr
			if i < len(v.Values) {
				value = v.Values[i]
			}
			if problem := mutableReason(name, v.Type, value, writtenNames); problem != "" {
				report(name.Pos(), "package-level variable "+name.Name+" "+problem+
					": keep state in a value that a constructor returns")
			}
		}
	}
}

// hasEmbedDirective reports whether doc contains a go:embed directive.
func hasEmbedDirective(doc *ast.CommentGroup) bool {
	if doc == nil {
		return false
	}
	for _, c := range doc.List {
		if strings.HasPrefix(c.Text, "//go:embed ") {
			return true
		}
	}
	return false
}

// mutableReason returns the reason why the variable does not count as a constant, or "".
func mutableReason(name *ast.Ident, typ, value ast.Expr, writtenNames map[string]bool) string {
	isError := isErrorValue(value)
	switch {
	case writtenNames[name.Name]:
		return "is written to after its declaration"
	case value == nil:
		return "has no initializer"
	case mentionsSyncType(typ) || mentionsSyncType(value):
		return "has a channel, sync or atomic type"
	case name.IsExported() && !isError:
		return "is exported, so any package can modify it"
	default:
		return ""
	}
}

// isErrorValue reports whether e creates a sentinel error.
func isErrorValue(e ast.Expr) bool {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return false
	}
	name := types.ExprString(call.Fun)
	return name == "errors.New" || name == "fmt.Errorf"
}

// mentionsSyncType reports whether the expression mentions a channel type, package sync or package atomic.
func mentionsSyncType(e ast.Expr) bool {
	if e == nil {
		return false
	}
	found := false
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncLit:
			return false
		case *ast.ChanType:
			found = true
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok && (x.Name == "sync" || x.Name == "atomic") {
				found = true
			}
		}
		return true
	})
	return found
}

// writtenGlobals returns the names of the package-level variables that the package's non-test files assign to, take the
// address of, or delete from. Shadowing is approximated: a name declared anywhere in a function counts as local in the
// whole function.
func writtenGlobals(pkg *Package) map[string]bool {
	globals := map[string]bool{}
	for _, f := range pkg.Files {
		for _, decl := range f.AST.Decls {
			if d, ok := decl.(*ast.GenDecl); ok && d.Tok == token.VAR && !f.Test {
				for _, spec := range d.Specs {
					for _, name := range spec.(*ast.ValueSpec).Names {
						globals[name.Name] = true
					}
				}
			}
		}
	}

	writtenNames := map[string]bool{}
	for _, f := range pkg.Files {
		if f.Test {
			continue
		}
		for _, decl := range f.AST.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && fn.Body != nil {
				collectWrites(fn, globals, writtenNames)
			}
		}
	}
	return writtenNames
}

// collectWrites finds the package-level variables that fn modifies, and adds their names to the set writtenNames.
func collectWrites(fn *ast.FuncDecl, globals, writtenNames map[string]bool) {
	shadowedNames := localNames(fn)
	markWritten := func(e ast.Expr) {
		if name := rootName(e); globals[name] && !shadowedNames[name] {
			writtenNames[name] = true
		}
	}

	ast.Inspect(fn.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			if n.Tok != token.DEFINE {
				for _, lhs := range n.Lhs {
					markWritten(lhs)
				}
			}
		case *ast.IncDecStmt:
			markWritten(n.X)
		case *ast.UnaryExpr:
			if n.Op == token.AND {
				markWritten(n.X)
			}
		case *ast.CallExpr:
			if id, ok := n.Fun.(*ast.Ident); ok && (id.Name == "delete" || id.Name == "clear") && len(n.Args) > 0 {
				markWritten(n.Args[0])
			}
		}
		return true
	})
}

// localNames returns the names that fn declares anywhere: parameters, results, := and var.
func localNames(fn *ast.FuncDecl) map[string]bool {
	names := map[string]bool{}
	ast.Inspect(fn, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Field:
			for _, name := range n.Names {
				names[name.Name] = true
			}
		case *ast.ValueSpec:
			for _, name := range n.Names {
				names[name.Name] = true
			}
		case *ast.AssignStmt:
			if n.Tok == token.DEFINE {
				for _, lhs := range n.Lhs {
					names[rootName(lhs)] = true
				}
			}
		case *ast.RangeStmt:
			if n.Tok == token.DEFINE {
				names[rootName(n.Key)] = true
				names[rootName(n.Value)] = true
			}
		}
		return true
	})
	return names
}

// rootName returns the variable at the root of e: x for x, x.f, x[i] and *x. It returns "" if there is no such
// variable.
func rootName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return rootName(e.X)
	case *ast.IndexExpr:
		return rootName(e.X)
	case *ast.StarExpr:
		return rootName(e.X)
	case *ast.ParenExpr:
		return rootName(e.X)
	default:
		return ""
	}
}

// checkPanics finds panics outside internal/invariant, exits outside main.go, and uses of the default logger.
func checkPanics(t *Tree) []Violation {
	var out []Violation
	t.eachFile(func(pkg *Package, f *File) {
		if f.Test || pkg.Dir == "internal/invariant" {
			return
		}
		ast.Inspect(f.AST, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}

			problem := ""
			switch name := types.ExprString(call.Fun); {
			case name == "panic":
				problem = "bare panic: use invariant.Check for a programming error, and return any other error"
			case name == "os.Exit" && path.Base(f.Path) != "main.go":
				problem = "os.Exit outside main.go: return an error, so that deferred cleanup runs"
			case strings.HasPrefix(name, "log.Fatal"):
				problem = name + ": return an error, so that deferred cleanup runs"
			case name == "slog.Default" || name == "slog.SetDefault":
				problem = name + ": take the logger from Options"
			}

			if problem != "" {
				out = append(out, Violation{Rule: "panics", Path: f.Path, Line: t.line(call.Pos()), What: problem})
			}
			return true
		})
	})
	return out
}
