package tidy

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	skipCall  = regexp.MustCompile(`^[\w.]+\.Skip(f|Now)?\(`)
	textMatch = regexp.MustCompile(`\b(strings|bytes)\.(Contains|Has|Index)|\.Match(String)?\(|\.Error\(\)`)
)

// skipsOnText returns the positions of the if statements and case clauses that skip a test based on a string match.
func skipsOnText(name string, source []byte) (found []token.Position, err error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, name, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	text := func(from, to token.Pos) []byte { return source[from-file.FileStart : to-file.FileStart] }
	skips := func(s ast.Stmt) bool { return skipCall.Match(text(s.Pos(), s.End())) }
	for n := range ast.Preorder(file) {
		var body []ast.Stmt
		switch n := n.(type) {
		case *ast.IfStmt:
			body = n.Body.List
		case *ast.CaseClause:
			body = n.Body
		}
		if slices.ContainsFunc(body, skips) && textMatch.Match(text(n.Pos(), body[0].Pos())) {
			found = append(found, files.Position(n.Pos()))
		}
	}
	return found, nil
}

// A test must base the decision to skip on an error code, not on an error message. A message can be reworded, and a
// real bug can print the same words.
func TestNoSkipDependsOnText(t *testing.T) {
	const control = "package p\nfunc f() { if strings.Contains(out, `busy`) { t.Skip(out) } }"
	if found, err := skipsOnText("control.go", []byte(control)); len(found) != 1 || err != nil {
		t.Fatalf("sample code with a violation: got positions %v and error %v, want one position", found, err)
	}
	err := filepath.WalkDir(filepath.Join("..", ".."), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && entry.Name() != ".." &&
			(entry.Name() == "testdata" || strings.HasPrefix(entry.Name(), ".")) {
			return fs.SkipDir
		}
		if err != nil || entry.IsDir() || filepath.Ext(path) != ".go" {
			return err
		}
		source, err := os.ReadFile(path)
		if err != nil || !bytes.Contains(source, []byte(".Skip")) {
			return err
		}
		found, err := skipsOnText(path, source)
		for _, at := range found {
			t.Errorf("%v: the test matches text to decide whether to skip; use an error code, as internal/testkit/need does", at)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
