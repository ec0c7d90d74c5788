package tidy

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/raftmark/raftmark/internal/testkit/need"
	"github.com/raftmark/raftmark/internal/testkit/promise"
)

// TestExportedNamesAreKept compares the exported API with the lists of released and added names in testdata/exported
// (see package promise).
func TestExportedNamesAreKept(t *testing.T) {
	need.FullSuite(t)
	repository(t) // reads the sources, so that a change to them invalidates the cached test result
	promises, err := promise.Read(os.DirFS("testdata/exported"))
	if err != nil {
		t.Fatal(err)
	}
	packages, err := loadPublicPackages(root)
	if err != nil {
		t.Fatal(err)
	}
	e := describeAPI(packages)
	if err := e.checkPromises(promises); err != nil {
		t.Error(err)
	}
}

// releasedSource is a small package that stands in for a released API.
const releasedSource = `package raft
type Term uint64
type Entry struct { Index uint64 }
type Options struct { Term Term; Name string; base }
type base struct { Level int }
func (base) Reset() {}
type Log interface { Append(names ...string) error }
type Machine interface { Apply(Term); hidden() }
type guard struct{}
func (*guard) Done() {}
const TermMax Term = 9
var ErrClosed error
func Open(o Options, each func(name string) []byte) (*Options, error) { return nil, nil }
func Guard() *guard { return nil }
func Now() store.Long { return store.Long{} }
func Max[T ~int | ~uint](a, b T) T { return a }
func (o *Options) Set(t Term) {}
`

// TestAPIChangesAreReported changes a package, and checks that every incompatible change or new name is reported.
func TestAPIChangesAreReported(t *testing.T) {
	cases := []struct{ name, old, new, want string }{
		{"no change", "", "", ""},
		{"renamed parameters", "Open(o Options, each func(name string)", "Open(opts Options, f func(n string)",
			""},
		{"a type moves to another package and leaves an alias", "type Term uint64", "type Term = store.Term", ""},
		{"a struct moves to another package and leaves an alias", "type Entry struct { Index uint64 }",
			"type Entry = store.Entry", ""},
		{"an internal type gets a public alias", "func Now() store.Long", "type Stored = store.Long\nfunc Now() Stored",
			"raft.Stored: type comparable struct: added"},
		{"a struct moves and gains a method", "type Entry struct { Index uint64 }", "type Entry = store.Long", ""},
		{"a struct moves and loses a field", "type Entry struct { Index uint64 }", "type Entry = store.Bare",
			"raft.Entry.Index: field uint64: removed"},
		{"a promoted field is embedded more deeply", "type base struct { Level int }", "type base struct { deep }\n" +
			"type deep struct { Level int }", ""},
		{"added field", "Name string;", "Name string; Size int;", "raft.Options.Size: field int: added"},
		{"removed field", "Name string;", "", "raft.Options.Name: field string: removed"},
		{"changed field type", "Name string;", "Name []byte;",
			"raft.Options: changed to type struct, but released.txt lists it as type comparable struct\n" +
				"raft.Options.Name: changed to field []byte"},
		{"a promoted field becomes a direct one", "Name string; base }", "Name string; Level int; base }", ""},
		{"a field becomes a promoted one", "Term Term; Name string; base }\ntype base struct { Level int }",
			"Term Term; base }\ntype base struct { Level int; Name string }",
			"raft.Options.Name: changed to promoted field string, but released.txt lists it as field string"},
		{"removed promoted field", "type base struct { Level int }", "type base struct {}",
			"raft.Options.Level: promoted field int: removed"},
		{"a struct that is no longer comparable", "type base struct {", "type base struct { f func();",
			"raft.Options: changed to type struct"},
		{"changed parameter type", "each func(name string) []byte", "each func(name string) string",
			"raft.Open: changed to func"},
		{"added parameter", "Open(o Options,", "Open(o Options, n int,", "raft.Open: changed to func"},
		{"changed to a pointer receiver", "func (base) Reset", "func (*base) Reset",
			"raft.Options.Reset: changed to pointer method func()"},
		{"added interface method", "error }\ntype M", "error; Close() }\ntype M",
			"raft.Log: changed to type interface{Append, Close}\nraft.Log.Close: method func(): added"},
		{"added method of a sealed interface", "Apply(Term);", "Apply(Term); Stop();",
			"raft.Machine.Stop: method func(): added"},
		{"renamed method of an unexported type", "Done()", "Finish()",
			"raft.guard.Done: pointer method func(): removed\nraft.guard.Finish"},
		{"changed constant type", "TermMax Term", "TermMax uint64", "raft.TermMax: changed to const uint64"},
		{"narrowed constraint", "~int | ~uint", "~int", "raft.Max: changed to func[interface{~int}]($0, $0) $0"},
		{"a function that becomes a variable", "func Guard() *guard { return nil }", "var Guard func() *guard",
			"raft.Guard: changed to var func()"},
	}

	var releasedList strings.Builder
	for name, description := range describeAPI(typeCheck(t, releasedSource)).entries {
		releasedList.WriteString(name + ": " + description + "\n")
	}

	promises, err := promise.Read(fstest.MapFS{
		promise.Released:  {Data: []byte(releasedList.String())},
		promise.Additions: {},
	})
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			if !strings.Contains(releasedSource, c.old) {
				t.Fatalf("releasedSource does not contain %q", c.old)
			}
			e := describeAPI(typeCheck(t, strings.Replace(releasedSource, c.old, c.new, 1)))
			var got []string
			if err := e.checkPromises(promises); err != nil {
				got = strings.Split(err.Error(), "\n")
			}
			want := strings.Split(c.want, "\n")
			if c.want == "" {
				want = nil
			}
			if !slices.EqualFunc(got, want, strings.HasPrefix) {
				t.Errorf("got  %q\nwant %q", got, want)
			}
		})
	}
}

// typeCheck type-checks source as package raft, which may use the internal package store.
func typeCheck(t *testing.T, source string) []*types.Package {
	t.Helper()
	const store = "package store\ntype Term uint64\ntype Entry struct { Index uint64 }\ntype Bare struct{}\n" +
		"type Long struct { Index uint64 }\nfunc (Long) Size() int { return 0 }\n"
	checked := checkedPackages{}
	for _, p := range []struct{ path, source string }{
		{Module + "/internal/store", store},
		{Module + "/raft", strings.Replace(source, "\n", "\nimport \""+Module+"/internal/store\"\nvar _ store.Term\n", 1)},
	} {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, "p.go", p.source, 0)
		if err != nil {
			t.Fatal(err)
		}
		config := types.Config{Importer: checked}
		if checked[p.path], err = config.Check(p.path, fset, []*ast.File{file}, nil); err != nil {
			t.Fatal(err)
		}
	}
	return []*types.Package{checked[Module+"/raft"]}
}

// checkedPackages implements types.Importer with the packages checked so far.
type checkedPackages map[string]*types.Package

func (p checkedPackages) Import(path string) (*types.Package, error) { return p[path], nil }
