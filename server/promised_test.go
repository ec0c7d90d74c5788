package server

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/testkit/promise"
)

// TestReleasedRoutesAndCommandsStillExist checks that every admin route and client command that an earlier release
// offered still exists. They are listed in testdata/promised (see package promise).
func TestReleasedRoutesAndCommandsStillExist(t *testing.T) {
	promises, err := promise.Read(os.DirFS("testdata/promised"))
	if err != nil {
		t.Fatal(err)
	}
	currentNames := map[string]string{}
	for _, row := range commandTable() {
		currentNames[strings.ToUpper(row.name)] = "command"
		for _, subcommand := range row.parts {
			currentNames[strings.ToUpper(row.name+" "+subcommand.name)] = "command"
		}
	}
	for _, route := range routes(t) {
		currentNames[route] = "route"
	}
	if err := promises.Broken(currentNames, nil); err != nil {
		t.Error(err)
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
