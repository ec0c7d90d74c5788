package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: crosscheck GOOS/GOARCH PATTERN...")
		os.Exit(2)
	}

	if err := typeCheck(".", os.Args[1], os.Args[2:]); err != nil {
		fmt.Fprintf(os.Stderr, "type-check for %s:\n%v\n", os.Args[1], err)
		os.Exit(1)
	}
}

// typeCheck checks the packages that match the patterns, and those that they import from the module in dir.
func typeCheck(dir, platform string, patterns []string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}

	goos, goarch, _ := strings.Cut(platform, "/")
	matched, err := packages.Load(&packages.Config{
		Mode:  (packages.LoadAllSyntax | packages.NeedModule) &^ packages.NeedTypesInfo,
		Dir:   dir,
		Env:   append(os.Environ(), "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED=0"),
		Tests: true,
		ParseFile: func(files *token.FileSet, name string, src []byte) (*ast.File, error) {
			file, err := parser.ParseFile(files, name, src, parser.SkipObjectResolution)
			if err == nil && !strings.HasPrefix(name, dir+string(filepath.Separator)) {
				dropFunctionBodies(file)
			}
			return file, err
		},
	}, patterns...)
	if err != nil {
		return err
	}
	if len(matched) == 0 {
		return fmt.Errorf("no package matches %v", patterns)
	}

	// Without their function bodies, dependencies and the generated main packages of tests have false type errors.
	var messages []string
	for pkg := range packages.Postorder(matched) {
		complete := pkg.Module != nil && pkg.Module.Main && !strings.HasSuffix(pkg.ID, ".test")
		for _, err := range pkg.Errors {
			if complete || err.Kind == packages.ListError {
				messages = append(messages, err.Error())
			}
		}
	}
	if len(messages) == 0 {
		return nil
	}

	slices.Sort(messages) // a package is checked both with and without its tests
	return errors.New(strings.Join(slices.Compact(messages), "\n"))
}

func dropFunctionBodies(file *ast.File) {
	for _, decl := range file.Decls {
		if function, ok := decl.(*ast.FuncDecl); ok && function.Body != nil {
			function.Body.List = nil
		}
	}
}
