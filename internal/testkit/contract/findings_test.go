package contract

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/testkit/race"
)

func TestFindingsKeepTheirValues(t *testing.T) {
	race.SkipSequential(t)
	s := findingsIn(t, "../../..")
	Check(t, "findings", s.names, s.possible)
}

// findingScan collects the codes of findings and the names of their values from source code.
type findingScan struct {
	codes, keys map[string]string // the string constants of package finding, by name
	names       []string
	possible    []string // see addVariables; not recorded
}

// findingsIn scans a source tree. A value belongs to a code if its message has the value, or if one call has both. Any
// other value, which code adds to a map later, is listed without a code.
func findingsIn(t *testing.T, root string) findingScan {
	s := findingScan{codes: map[string]string{}, keys: map[string]string{}}
	var files []*ast.File
	visit := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		text := read(t, "", path)
		if !bytes.Contains(text, []byte(`/finding"`)) && filepath.Base(filepath.Dir(path)) != "finding" {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
		must(t, err)
		files = append(files, file)
		if file.Name.Name == "finding" && filepath.Base(path) == "codes.go" {
			addConstants(s.codes, file)
		} else if file.Name.Name == "finding" {
			addConstants(s.keys, file)
		}
		return nil
	}

	for _, dir := range []string{"bench", "cmd", "internal", "loadgen"} {
		must(t, filepath.WalkDir(filepath.Join(root, dir), visit))
	}
	for _, file := range files {
		for node := range ast.Preorder(file) {
			s.add(node)
		}
	}
	return s
}

func addConstants(to map[string]string, file *ast.File) {
	for node := range ast.Preorder(file) {
		if spec, ok := node.(*ast.ValueSpec); ok {
			for i, value := range spec.Values {
				to[spec.Names[i].Name] = stringOf(value, nil)
			}
		}
	}
}

// stringOf returns the value of a string literal or of one of the constants, or "".
func stringOf(e ast.Expr, constants map[string]string) string {
	if literal, ok := e.(*ast.BasicLit); ok {
		text, _ := strconv.Unquote(literal.Value) // a number has no name
		return text
	}
	return constants[strings.TrimPrefix(types.ExprString(e), "finding.")]
}

var placeholder = regexp.MustCompile(`\{(\w+)[:}]`)

func (s *findingScan) add(node ast.Node) {
	switch n := node.(type) {
	case *ast.FuncDecl:
		s.addVariables(n)
	case *ast.CallExpr:
		s.addTogether(n.Args)
	case *ast.CompositeLit:
		s.addTogether(n.Elts)
		s.addValues("any", n)
	case *ast.AssignStmt:
		for _, target := range n.Lhs {
			if at, ok := target.(*ast.IndexExpr); ok && strings.HasSuffix(strings.ToLower(types.ExprString(at.X)), "values") {
				s.addValue("any", stringOf(at.Index, s.keys))
			}
		}
	}
}

// addVariables counts the values that a function assigns to a variable as possible for each code that it mentions.
func (s *findingScan) addVariables(f *ast.FuncDecl) {
	var codes []string
	assigned := findingScan{keys: s.keys}
	for node := range ast.Preorder(f) {
		switch n := node.(type) {
		case *ast.SelectorExpr:
			if code := s.codes[n.Sel.Name]; code != "" {
				codes = append(codes, code)
			}
		case *ast.AssignStmt:
			assigned.add(n)
			for _, value := range n.Rhs {
				assigned.add(value)
			}
		}
	}

	for _, code := range codes {
		for _, name := range assigned.names {
			s.possible = append(s.possible, code+strings.TrimPrefix(name, "any"))
		}
	}
}

// addTogether adds the values and the message that follow a code in a list of arguments or fields.
func (s *findingScan) addTogether(list []ast.Expr) {
	var code string
	for _, e := range list {
		var field string
		if pair, ok := e.(*ast.KeyValueExpr); ok {
			field = types.ExprString(pair.Key)
			e = pair.Value
		}
		literal, isLiteral := e.(*ast.CompositeLit)
		switch {
		case code == "":
			code = s.codes[strings.TrimPrefix(types.ExprString(e), "finding.")]
		case isLiteral:
			s.addValues(code, literal)
		case field == "Message":
			s.names = append(s.names, code)
			for _, match := range placeholder.FindAllStringSubmatch(types.ExprString(e), -1) {
				s.addValue(code, match[1])
			}
		}
	}
}

func (s *findingScan) addValues(code string, literal *ast.CompositeLit) {
	if literal.Type == nil || types.ExprString(literal.Type) != "finding.Values" {
		return
	}
	for _, e := range literal.Elts {
		s.addValue(code, stringOf(e.(*ast.KeyValueExpr).Key, s.keys))
	}
}

func (s *findingScan) addValue(code, name string) {
	if name != "" {
		s.names = append(s.names, code+" value "+name)
	}
}
