package tidy

import (
	"fmt"
	"go/ast"
	"path"
	"strconv"
	"strings"
)

// checkNameable finds exported declarations that refer to a type in an internal package. Other modules cannot write the
// name of such a type, and go doc points them to a package that they cannot import. A public alias fixes both problems.
func checkNameable(t *Tree) []Violation {
	var out []Violation
	t.eachFile(func(pkg *Package, f *File) {
		if f.Test || f.AST.Name.Name == "main" || isInternalDir(pkg.Dir) {
			return
		}
		internal := internalImports(f.AST)
		for _, decl := range f.AST.Decls {
			for name, node := range exportedTypes(decl) {
				eachTypeOf(node, func(from *ast.Ident, s *ast.SelectorExpr) {
					if internal[from.Name] {
						out = append(out, Violation{Rule: "nameable", Path: f.Path, Line: t.line(s.Pos()), What: fmt.Sprintf(
							"%s refers to %s.%s, which other modules cannot name: give it an alias in a public package, and use that",
							name, from.Name, s.Sel.Name)})
					}
				})
			}
		}
	})
	return out
}

// isInternalDir reports whether no other module can import the package in dir.
func isInternalDir(dir string) bool { return strings.Contains("/"+dir+"/", "/internal/") }

// internalImports returns the names under which a file imports internal packages.
func internalImports(f *ast.File) map[string]bool {
	names := map[string]bool{}
	for _, spec := range f.Imports {
		imported, err := strconv.Unquote(spec.Path.Value)
		if err != nil || !isInternalDir(imported) {
			continue
		}
		name := path.Base(imported)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		names[name] = true
	}
	return names
}

// exportedTypes returns the type expressions of decl's exported names. It skips aliases, which are the recommended fix.
func exportedTypes(decl ast.Decl) map[string]ast.Node {
	found := map[string]ast.Node{}
	switch d := decl.(type) {
	case *ast.FuncDecl:
		if d.Name.IsExported() && (d.Recv == nil || ast.IsExported(receiver(d))) {
			found[d.Name.Name] = d.Type
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch s := spec.(type) {
			case *ast.TypeSpec:
				if s.Name.IsExported() && !s.Assign.IsValid() {
					found[s.Name.Name] = s.Type
				}
			case *ast.ValueSpec:
				if s.Names[0].IsExported() && s.Type != nil {
					found[s.Names[0].Name] = s.Type
				}
			}
		}
	}
	return found
}

// receiver returns the name of the type that a method belongs to.
func receiver(d *ast.FuncDecl) string {
	t := d.Recv.List[0].Type
	if pointer, ok := t.(*ast.StarExpr); ok {
		t = pointer.X
	}
	if generic, ok := t.(*ast.IndexExpr); ok {
		t = generic.X
	}
	if name, ok := t.(*ast.Ident); ok {
		return name.Name
	}
	return ""
}

// eachQualifiedType calls f for every type of the form package.Name in the syntax node, skipping unexported struct
// fields.
func eachTypeOf(node ast.Node, f func(from *ast.Ident, s *ast.SelectorExpr)) {
	ast.Inspect(node, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.StructType:
			for _, field := range n.Fields.List {
				if len(field.Names) == 0 || field.Names[0].IsExported() {
					eachTypeOf(field.Type, f)
				}
			}
			return false
		case *ast.SelectorExpr:
			if from, ok := n.X.(*ast.Ident); ok {
				f(from, n)
			}
		}
		return true
	})
}
