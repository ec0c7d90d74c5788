package tidy

import (
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The examples of the packages in the guide's table define the stable Go API.
func TestEveryOfferedPackageHasLinkedExample(t *testing.T) {
	guide, err := os.ReadFile(filepath.Join(root, "docs", "how-to", "go-library.md"))
	if err != nil {
		t.Fatal(err)
	}

	offered := regexp.MustCompile(`\(\.\./\.\./([\w/]+)/doc\.go\)`).FindAllStringSubmatch(string(guide), -1)
	if len(offered) == 0 {
		t.Fatal("the guide links to no package comment")
	}

	files := map[string]*File{}
	repository(t).eachFile(func(_ *Package, f *File) { files[f.Path] = f })
	for _, link := range offered {
		example := link[1] + "/example_test.go"
		if !strings.Contains(string(guide), "(../../"+example+")") {
			t.Errorf("the guide does not link to %s", example)
		}

		file := files[example]
		if file == nil || !slices.ContainsFunc(file.AST.Decls, isExample) {
			t.Errorf("%s is missing, or has no example function", example)
			continue
		}

		// Another module must be able to compile a copy of the example.
		if !strings.HasSuffix(file.AST.Name.Name, "_test") {
			t.Errorf("%s is not in an external test package", example)
		}
		for _, spec := range file.AST.Imports {
			if strings.Contains(spec.Path.Value, "/internal") {
				t.Errorf("%s imports %s, which other modules cannot", example, spec.Path.Value)
			}
		}
	}
}

func isExample(decl ast.Decl) bool {
	function, ok := decl.(*ast.FuncDecl)
	return ok && strings.HasPrefix(function.Name.Name, "Example")
}
