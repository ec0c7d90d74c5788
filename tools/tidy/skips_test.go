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

// findTextBasedSkips returns the positions of the if statements and case clauses that skip a test based on a string
// match.
func findTextBasedSkips(name string, source []byte) (positions []token.Position, err error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, name, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}

	sourceBetween := func(from, to token.Pos) []byte { return source[from-file.FileStart : to-file.FileStart] }
	isSkipCall := func(s ast.Stmt) bool { return skipCall.Match(sourceBetween(s.Pos(), s.End())) }
	for n := range ast.Preorder(file) {
		var body []ast.Stmt
		switch n := n.(type) {
		case *ast.IfStmt:
			body = n.Body.List
		case *ast.CaseClause:
			body = n.Body
		}
		if slices.ContainsFunc(body, isSkipCall) && textMatch.Match(sourceBetween(n.Pos(), body[0].Pos())) {
			positions = append(positions, files.Position(n.Pos()))
		}
	}
	return positions, nil
}

// A test must base the decision to skip on an error code, not on an error message. A message can be reworded, and a
// real bug can print the same words.
func TestNoTestIsSkippedBasedOnMessageText(t *testing.T) {
	const violatingSource = "package p\nfunc f() { if strings.Contains(out, `busy`) { t.Skip(out) } }"
	if positions, err := findTextBasedSkips("control.go", []byte(violatingSource)); len(positions) != 1 || err != nil {
		t.Fatalf("sample code with a violation: got positions %v and error %v, want one position", positions, err)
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
		positions, err := findTextBasedSkips(path, source)
		for _, position := range positions {
			t.Errorf("%v: the test matches text to decide whether to skip; use an error code, as internal/need does",
				position)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
