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
		internalPackages := internalImports(f.AST)

		for _, decl := range f.AST.Decls {
			for name, node := range exportedTypes(decl) {
				eachQualifiedType(node, func(pkgName *ast.Ident, s *ast.SelectorExpr) {
					if internalPackages[pkgName.Name] {
						out = append(out, Violation{
							Rule: "nameable",
							Path: f.Path,
							Line: t.line(s.Pos()),
							What: fmt.Sprintf(
								"%s refers to %s.%s, which other modules cannot name: give it an alias in a public package, and use that",
								name, pkgName.Name, s.Sel.Name),
						})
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
		importPath, err := strconv.Unquote(spec.Path.Value)
		if err != nil || !isInternalDir(importPath) {
			continue
		}
		name := path.Base(importPath)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		names[name] = true
	}
	return names
}

// exportedTypes returns the type expressions of decl's exported names. It skips aliases, which are the recommended fix.
func exportedTypes(decl ast.Decl) map[string]ast.Node {
	typeExprs := map[string]ast.Node{}
	switch d := decl.(type) {
	case *ast.FuncDecl:
		if d.Name.IsExported() && (d.Recv == nil || ast.IsExported(receiverTypeName(d))) {
			typeExprs[d.Name.Name] = d.Type
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch s := spec.(type) {
			case *ast.TypeSpec:
				if s.Name.IsExported() && !s.Assign.IsValid() {
					typeExprs[s.Name.Name] = s.Type
				}
			case *ast.ValueSpec:
				if s.Names[0].IsExported() && s.Type != nil {
					typeExprs[s.Names[0].Name] = s.Type
				}
			}
		}
	}
	return typeExprs
}

// receiverTypeName returns the name of the type that a method belongs to.
func receiverTypeName(d *ast.FuncDecl) string {
	t := d.Recv.List[0].Type
	if pointer, ok := t.(*ast.StarExpr); ok {
		t = pointer.X
	}
	if genericType, ok := t.(*ast.IndexExpr); ok {
		t = genericType.X
	}
	if name, ok := t.(*ast.Ident); ok {
		return name.Name
	}
	return ""
}

// eachQualifiedType calls f for every type of the form package.Name in the syntax node, skipping unexported struct
// fields.
func eachQualifiedType(node ast.Node, f func(pkgName *ast.Ident, s *ast.SelectorExpr)) {
	ast.Inspect(node, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.StructType:
			for _, field := range n.Fields.List {
				if len(field.Names) == 0 || field.Names[0].IsExported() {
					eachQualifiedType(field.Type, f)
				}
			}
			return false
		case *ast.SelectorExpr:
			if pkgName, ok := n.X.(*ast.Ident); ok {
				f(pkgName, n)
			}
		}
		return true
	})
}
