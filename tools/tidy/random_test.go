package tidy

import (
	"go/ast"
	"path"
)

// randPath is the package whose top-level functions use the unseeded global source.
const randPath = "math/rand/v2"

// seededNames lists the names in math/rand/v2 that define, create or use a seeded source.
var seededNames = map[string]bool{
	"Rand":       true,
	"Source":     true,
	"PCG":        true,
	"ChaCha8":    true,
	"Zipf":       true,
	"New":        true,
	"NewPCG":     true,
	"NewChaCha8": true,
	"NewZipf":    true,
}

// globalSourceExemptions maps each directory that may use the global source to the justification.
var globalSourceExemptions = map[string]string{
	"transport/internal/link": "reconnect jitter; runs on real sockets are not reproducible anyway",
}

// checkRandomness finds uses of the global random source, which make a run irreproducible.
func checkRandomness(t *Tree) []Violation {
	var out []Violation
	t.eachFile(func(pkg *Package, f *File) {
		name := importName(f, randPath)
		if f.Test || name == "" || globalSourceExemptions[pkg.Dir] != "" {
			return
		}

		ast.Inspect(f.AST, func(n ast.Node) bool {
			sel, ok := n.(*ast.SelectorExpr)
			if !ok {
				return true
			}
			if x, ok := sel.X.(*ast.Ident); ok && x.Name == name && !seededNames[sel.Sel.Name] {
				out = append(out, Violation{
					Rule: "random",
					Path: f.Path,
					Line: t.line(sel.Pos()),
					What: name + "." + sel.Sel.Name + " uses the global source: use a seeded one, so that runs are reproducible",
				})
			}
			return true
		})
	})
	return out
}

// importName returns the name under which f imports the package p, or "" if f does not import it.
func importName(f *File, p string) string {
	for _, spec := range f.AST.Imports {
		switch {
		case spec.Path.Value != `"`+p+`"`:
		case spec.Name != nil:
			return spec.Name.Name
		case p == randPath:
			return "rand"
		default:
			return path.Base(p)
		}
	}
	return ""
}
