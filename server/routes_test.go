package server

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// routes extracts the admin port's route patterns from the source code, because an http.ServeMux cannot list its
// patterns.
func routes(t *testing.T) []string {
	t.Helper()
	names, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}

	var patterns []string
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}

		ast.Inspect(file, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok || len(call.Args) != 2 {
				return true
			}
			method, isMethod := call.Fun.(*ast.SelectorExpr)
			pattern, isLiteral := call.Args[0].(*ast.BasicLit)
			if isMethod && isLiteral && strings.HasPrefix(method.Sel.Name, "Handle") {
				route, err := strconv.Unquote(pattern.Value)
				if err != nil {
					t.Fatal(err)
				}
				patterns = append(patterns, route)
			}
			return true
		})
	}
	return patterns
}
