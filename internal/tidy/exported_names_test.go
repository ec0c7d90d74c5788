package tidy

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/testkit/promise"
)

// exportedAPI is the API that other modules can use: everything that a package outside internal/ exports, and the types
// that are reachable from those exports.
type exported struct {
	// entries maps each name to its description. For example, "raft.Core.Tick" maps to "pointer method func()".
	entries map[string]string
	// public maps a type to the name that other modules use for it: the type's own name, or the name of an alias.
	public map[*types.TypeName]string
	// aliases maps the other names of a type to its public name.
	aliases map[string]string
	// isInternalEntry marks the entries of types that are defined below internal/. Such a type may gain fields and
	// methods, but must keep those that were released.
	internal map[string]bool
	// hidden lists the types that other modules can receive but cannot name.
	hidden []*types.TypeName
}

// describe returns the API that the packages export.
func describe(packages []*types.Package) *exported {
	e := &exported{
		entries: map[string]string{}, public: map[*types.TypeName]string{}, aliases: map[string]string{},
		internal: map[string]bool{},
	}
	eachName := func(f func(name string, o types.Object)) {
		for _, pkg := range packages {
			for _, name := range pkg.Scope().Names() {
				if o := pkg.Scope().Lookup(name); o.Exported() {
					f(relativePath(pkg)+"."+name, o)
				}
			}
		}
	}
	eachName(func(name string, o types.Object) {
		if defined := definition(o); defined != nil && (defined == o || e.public[defined] == "") {
			e.public[defined] = name
		}
	})
	eachName(func(name string, o types.Object) {
		defined := definition(o)
		if known := e.public[defined]; known != name && known != "" {
			e.aliases[name] = known
		}
		e.add(name, o)
		if defined != nil && isInternal(defined.Pkg()) { // an earlier API list may use the internal name
			internalName := relativePath(defined.Pkg()) + "." + defined.Name()
			e.aliases[internalName] = e.public[defined]
			e.addType(internalName, defined)
		}
	})
	for len(e.hidden) > 0 {
		t := e.hidden[0]
		e.hidden = e.hidden[1:]
		e.addType(relativePath(t.Pkg())+"."+t.Name(), t)
	}
	return e
}

// broken returns an error that lists the differences between the current API and the promised API (the released names
// and the declared additions).
func (e *exported) broken(promises promise.Promises) error {
	current := maps.Clone(e.entries)
	maps.DeleteFunc(current, func(name, _ string) bool { return e.internal[name] && !promises.Has(name) })
	return promises.Broken(current, e.compatible)
}

const promoted = "promoted "

var qualified = regexp.MustCompile(`[\w./-]+\.\w+`)

// compatible reports whether a changed description is compatible with the promised one. A type may move to another
// package if an alias remains, a struct may become comparable, and a promoted field may become a direct field.
func (e *exported) compatible(promised, actual string) bool {
	promised = qualified.ReplaceAllStringFunc(promised, func(name string) string {
		return cmp.Or(e.aliases[name], name)
	})
	return promised == actual || promised == strings.Replace(actual, "comparable ", "", 1) || promised == promoted+actual
}

// compile returns the packages of the module in dir that other modules can import, sorted by path.
func compile(dir string) ([]*types.Package, error) {
	list := exec.Command("go", "list", "-export", "-deps", "-f", "{{.ImportPath}}\t{{.Name}}\t{{.Export}}", "./...")
	list.Dir = dir
	var stderr bytes.Buffer
	list.Stderr = &stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("compile %s: %w: %s", dir, err, stderr.Bytes())
	}
	files := map[string]string{}
	var paths []string
	for line := range strings.Lines(string(out)) {
		fields := strings.Split(strings.TrimSpace(line), "\t")
		if len(fields) < 3 {
			continue // package unsafe
		}
		files[fields[0]] = fields[2]
		if strings.HasPrefix(fields[0], Module+"/") && fields[1] != "main" {
			paths = append(paths, fields[0])
		}
	}
	load := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) {
		if files[path] == "" {
			return nil, errors.New("not compiled: " + path)
		}
		return os.Open(files[path])
	})
	slices.Sort(paths)
	packages := make([]*types.Package, 0, len(paths))
	for _, path := range paths {
		pkg, err := load.Import(path)
		if err != nil {
			return nil, err
		}
		if !isInternal(pkg) {
			packages = append(packages, pkg)
		}
	}
	return packages, nil
}

func isInternal(pkg *types.Package) bool {
	return pkg != nil && strings.Contains(pkg.Path()+"/", "/internal/")
}

// relativePath returns a package's path, relative to the module root if the package belongs to this module.
func relativePath(pkg *types.Package) string { return strings.TrimPrefix(pkg.Path(), Module+"/") }

// definition returns the declaration of the named type that o denotes, resolving aliases. It returns nil if o is not a
// named type.
func definition(o types.Object) *types.TypeName {
	named, ok := types.Unalias(o.Type()).(*types.Named)
	if _, isType := o.(*types.TypeName); !ok || !isType {
		return nil
	}
	return named.Origin().Obj()
}

func (e *exported) add(name string, o types.Object) {
	switch o := o.(type) {
	case *types.TypeName:
		e.addType(name, o)
	case *types.Const:
		e.entries[name] = "const " + e.text(o.Type())
	case *types.Var:
		e.entries[name] = "var " + e.text(o.Type())
	default:
		e.entries[name] = e.text(o.Type())
	}
}

// addType adds a type with all its fields and methods, including promoted ones. An alias is described like the aliased
// type, because callers cannot tell them apart.
func (e *exported) addType(name string, o *types.TypeName) {
	t := types.Unalias(o.Type())
	named, ok := t.(*types.Named)
	if !ok {
		e.entries[name] = "type = " + e.text(t)
		return
	}
	add := func(member, what string) {
		e.entries[name+member] = what
		e.internal[name+member] = isInternal(named.Obj().Pkg()) && (member != "" || isInternal(o.Pkg()))
	}
	add("", "type "+e.parameters(named.TypeParams())+e.kind(named.Underlying()))
	for _, field := range fieldNames(named, nil) {
		found, path, _ := types.LookupFieldOrMethod(named, true, o.Pkg(), field)
		if v, ok := found.(*types.Var); ok {
			what := "field " + e.text(v.Type())
			if len(path) > 1 {
				what = promoted + what // unlike a direct field, it cannot be set in a struct literal
			}
			add("."+field, what)
		}
	}
	for _, set := range []struct {
		of   types.Type
		kind string
	}{{types.NewPointer(named), "pointer method "}, {named, "method "}} {
		for m := range types.NewMethodSet(set.of).Methods() {
			if m.Obj().Exported() {
				add("."+m.Obj().Name(), set.kind+e.text(m.Type()))
			}
		}
	}
}

// kind describes an underlying type. The description says whether a struct is comparable and lists an interface's
// methods, because changing either breaks users. It omits struct fields, which have separate entries, because adding a
// field is compatible.
func (e *exported) kind(under types.Type) string {
	switch under := under.(type) {
	case *types.Struct:
		if types.Comparable(under) {
			return "comparable struct"
		}
		return "struct"
	case *types.Interface:
		if !under.IsMethodSet() {
			return e.text(under)
		}
		names := make([]string, 0, under.NumMethods())
		for m := range under.Methods() {
			if !m.Exported() {
				return "interface of this module"
			}
			names = append(names, m.Name())
		}
		slices.Sort(names)
		return "interface{" + strings.Join(names, ", ") + "}"
	}
	return e.text(under)
}

// fieldNames returns the names of the exported fields of t and of the types that it embeds.
func fieldNames(t types.Type, visited []types.Type) []string {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		t = p.Elem()
	}
	s, ok := t.Underlying().(*types.Struct)
	if !ok || slices.ContainsFunc(visited, func(a types.Type) bool { return types.Identical(a, t) }) {
		return nil
	}
	var names []string
	for f := range s.Fields() {
		if f.Exported() {
			names = append(names, f.Name())
		}
		if f.Embedded() {
			names = append(names, fieldNames(f.Type(), append(visited, t))...)
		}
	}
	slices.SortFunc(names, cmp.Compare[string])
	return slices.Compact(names)
}
