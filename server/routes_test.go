package server

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// The table in the package comment is the reference of the admin port.
func TestEveryRouteIsDocumented(t *testing.T) {
	comment, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}

	var documented []string
	row := regexp.MustCompile(`(?m)^//\t(GET|POST|DELETE) +((?:/\S+, )*/[^\s?]+)`)
	for _, match := range row.FindAllStringSubmatch(string(comment), -1) {
		for path := range strings.SplitSeq(match[2], ", ") {
			documented = append(documented, match[1]+" "+path)
		}
	}

	var served []string
	for _, route := range routes(t) {
		if strings.HasPrefix(route, "GET /debug/pprof/") {
			route = "GET /debug/pprof"
		}
		served = append(served, route)
	}

	slices.Sort(documented)
	slices.Sort(served)
	if served = slices.Compact(served); !slices.Equal(served, documented) {
		t.Errorf("the admin port serves\n%q\nbut doc.go lists\n%q", served, documented)
	}
}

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
