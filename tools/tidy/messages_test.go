package tidy

import (
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// TestStartupPageQuotesRealMessages checks that every message quoted in docs/reference/startup.md occurs in a string
// literal in the node's source code. An ellipsis in a quote is a placeholder for a value.
func TestStartupPageQuotesRealMessages(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(root, "docs", "reference", "startup.md"))
	if err != nil {
		t.Fatal(err)
	}

	// Messages are quoted in the first column of a table, or after the word "warning" or "warns".
	quotedPassages := regexp.MustCompile("(?m)^\\| `[^|]+|(?:warning|warns) `[^`]+`").FindAll(page, -1)
	if len(quotedPassages) < 30 {
		t.Fatalf("found %d quotes, want at least 30", len(quotedPassages))
	}

	literals := append(nodeLiterals(repository(t)), syscall.EADDRINUSE.Error())
	for _, passage := range quotedPassages {
		for i, quote := range strings.Split(string(passage), "`") {
			if i%2 == 0 || strings.HasPrefix(quote, "KEY: VALUE") { // "KEY: VALUE" is a generic form, not a real message
				continue
			}
			pattern := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(quote), "…", ".*"))
			if !slices.ContainsFunc(literals, pattern.MatchString) {
				t.Errorf("docs/reference/startup.md quotes %q, which no string literal contains", quote)
			}
		}
	}
}

// nodeLiterals returns the string literals in the non-test files of the packages that print a node's messages.
func nodeLiterals(tree *Tree) []string {
	nodeDirs := []string{"server", "storage", "transport", "raft"}
	var literals []string
	for dir, p := range tree.Packages {
		if topDir, _, _ := strings.Cut(dir, "/"); !slices.Contains(nodeDirs, topDir) {
			continue
		}
		for _, f := range p.Files {
			if f.Test {
				continue
			}
			for n := range ast.Preorder(f.AST) {
				if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING {
					text, _ := strconv.Unquote(literal.Value) // the parser has accepted it
					literals = append(literals, text)
				}
			}
		}
	}
	return literals
}
