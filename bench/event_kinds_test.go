package bench

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// Package result must not import the node packages, so it has its own list of event kinds for the reports. That list
// must include every event kind that a node emits.
func TestResultPackageListsAllNodeEventKinds(t *testing.T) {
	knownKinds := result.EventKinds()
	count := 0
	inspectSources(t, []string{"../raft/replica", "../server"}, func(file string, n ast.Node) {
		spec, ok := n.(*ast.ValueSpec)
		if !ok || len(spec.Values) != 1 || !strings.HasPrefix(spec.Names[0].Name, "Event") {
			return
		}
		kind, ok := stringLiteralValue(spec.Values[0])
		if !ok || strings.HasSuffix(spec.Names[0].Name, "File") {
			return
		}
		count++
		if !slices.Contains(knownKinds, kind) {
			t.Errorf("%s: package result lacks the event kind %q", file, kind)
		}
	})
	if count < 20 {
		t.Errorf("found %d event kinds, want at least 20", count)
	}
}

// An action is an event that the benchmark itself records, such as a kill. The kind of each action must be a constant
// from package result, because the reports might not recognize an arbitrary string literal.
func TestActionKindsAreResultConstants(t *testing.T) {
	count := 0
	checkNotLiteral := func(file string, e ast.Expr) {
		count++
		if kind, ok := stringLiteralValue(e); ok {
			t.Errorf("%s: the action kind is the literal %q, want a constant from package result", file, kind)
		}
	}

	dirs := []string{"internal/run", "internal/audit", "internal/trials", "internal/operational", "internal/saturation"}
	inspectSources(t, dirs, func(file string, n ast.Node) {
		switch n := n.(type) {
		case *ast.CallExpr:
			if s, ok := n.Fun.(*ast.SelectorExpr); ok && len(n.Args) > 0 && s.Sel.Name == "RecordAction" {
				checkNotLiteral(file, n.Args[0])
			}
		case *ast.CompositeLit:
			name := ""
			switch id := n.Type.(type) {
			case *ast.Ident:
				name = id.Name
			case *ast.SelectorExpr:
				name = id.Sel.Name
			}
			if name == "Action" {
				for _, e := range n.Elts {
					if kv, ok := e.(*ast.KeyValueExpr); ok && kv.Key.(*ast.Ident).Name == "Kind" {
						checkNotLiteral(file, kv.Value)
					}
				}
			}
		}
	})

	inspectSources(t, []string{"fault"}, func(file string, n ast.Node) { // each step of a fault is recorded as an action
		if kv, ok := n.(*ast.KeyValueExpr); ok {
			if id, ok := kv.Key.(*ast.Ident); ok && id.Name == "Kind" {
				checkNotLiteral(file, kv.Value)
			}
		}
	})
	if count < 10 {
		t.Errorf("found %d actions, want at least 10", count)
	}
}

// inspectSources visits every syntax node of the non-test files in dirs.
func inspectSources(t *testing.T, dirs []string, visit func(file string, n ast.Node)) {
	t.Helper()
	for _, dir := range dirs {
		names, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil || len(names) == 0 {
			t.Fatalf("no files in %s: %v", dir, err)
		}
		for _, name := range names {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			f, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			ast.Inspect(f, func(n ast.Node) bool {
				visit(name, n)
				return true
			})
		}
	}
}

// stringLiteralValue returns the value of e if e is a string literal.
func stringLiteralValue(e ast.Expr) (string, bool) {
	l, ok := e.(*ast.BasicLit)
	if !ok || l.Kind != token.STRING {
		return "", false
	}
	s, err := strconv.Unquote(l.Value)
	return s, err == nil
}
