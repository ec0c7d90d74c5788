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
type exportedAPI struct {
	// entries maps each name to its description. For example, "raft.Core.Tick" maps to "pointer method func()".
	entries map[string]string
	// publicNames maps a type to the name that other modules use for it: the type's own name, or the name of an alias.
	publicNames map[*types.TypeName]string
	// aliases maps the other names of a type to its public name.
	aliases map[string]string
	// isInternalEntry marks the entries of types that are defined below internal/. Such a type may gain fields and
	// methods, but must keep those that were released.
	isInternalEntry map[string]bool
	// unnameableTypes lists the types that other modules can receive but cannot name.
	unnameableTypes []*types.TypeName
}

// describeAPI returns the API that the packages export.
func describeAPI(packages []*types.Package) *exportedAPI {
	e := &exportedAPI{
		entries:         map[string]string{},
		publicNames:     map[*types.TypeName]string{},
		aliases:         map[string]string{},
		isInternalEntry: map[string]bool{},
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
		if declaration := definition(o); declaration != nil && (declaration == o || e.publicNames[declaration] == "") {
			e.publicNames[declaration] = name
		}
	})

	eachName(func(name string, o types.Object) {
		declaration := definition(o)
		if publicName := e.publicNames[declaration]; publicName != name && publicName != "" {
			e.aliases[name] = publicName
		}
		e.add(name, o)
		if declaration != nil && isInternal(declaration.Pkg()) { // an earlier API list may use the internal name
			internalName := relativePath(declaration.Pkg()) + "." + declaration.Name()
			e.aliases[internalName] = e.publicNames[declaration]
			e.addType(internalName, declaration)
		}
	})

	for len(e.unnameableTypes) > 0 {
		t := e.unnameableTypes[0]
		e.unnameableTypes = e.unnameableTypes[1:]
		e.addType(relativePath(t.Pkg())+"."+t.Name(), t)
	}
	return e
}

// checkPromises returns an error that lists the differences between the current API and the promised API (the released
// names and the declared additions).
func (e *exportedAPI) checkPromises(promises promise.Promises) error {
	current := maps.Clone(e.entries)
	maps.DeleteFunc(current, func(name, _ string) bool { return e.isInternalEntry[name] && !promises.Has(name) })
	return promises.Broken(current, e.compatible)
}

const promotedPrefix = "promoted "

var qualifiedName = regexp.MustCompile(`[\w./-]+\.\w+`)

// compatible reports whether a changed description is compatible with the promised one. A type may move to another
// package if an alias remains, a struct may become comparable, and a promoted field may become a direct field.
func (e *exportedAPI) compatible(promised, actual string) bool {
	promised = qualifiedName.ReplaceAllStringFunc(promised, func(name string) string {
		return cmp.Or(e.aliases[name], name)
	})
	return promised == actual || promised == strings.Replace(actual, "comparable ", "", 1) ||
		promised == promotedPrefix+actual
}

// loadPublicPackages returns the packages of the module in dir that other modules can import, sorted by path.
func loadPublicPackages(dir string) ([]*types.Package, error) {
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

func (e *exportedAPI) add(name string, o types.Object) {
	switch o := o.(type) {
	case *types.TypeName:
		e.addType(name, o)
	case *types.Const:
		e.entries[name] = "const " + e.typeText(o.Type())
	case *types.Var:
		e.entries[name] = "var " + e.typeText(o.Type())
	default:
		e.entries[name] = e.typeText(o.Type())
	}
}

// addType adds a type with all its fields and methods, including promoted ones. An alias is described like the aliased
// type, because callers cannot tell them apart.
func (e *exportedAPI) addType(name string, o *types.TypeName) {
	t := types.Unalias(o.Type())
	named, ok := t.(*types.Named)
	if !ok {
		e.entries[name] = "type = " + e.typeText(t)
		return
	}

	add := func(member, description string) {
		e.entries[name+member] = description
		e.isInternalEntry[name+member] = isInternal(named.Obj().Pkg()) && (member != "" || isInternal(o.Pkg()))
	}
	add("", "type "+e.typeParameters(named.TypeParams())+e.describeKind(named.Underlying()))
	for _, field := range fieldNames(named, nil) {
		found, path, _ := types.LookupFieldOrMethod(named, true, o.Pkg(), field)
		if v, ok := found.(*types.Var); ok {
			description := "field " + e.typeText(v.Type())
			if len(path) > 1 {
				description = promotedPrefix + description // unlike a direct field, it cannot be set in a struct literal
			}
			add("."+field, description)
		}
	}

	for _, set := range []struct {
		receiver     types.Type
		describeKind string
	}{{types.NewPointer(named), "pointer method "}, {named, "method "}} {
		for m := range types.NewMethodSet(set.receiver).Methods() {
			if m.Obj().Exported() {
				add("."+m.Obj().Name(), set.describeKind+e.typeText(m.Type()))
			}
		}
	}
}

// describeKind describes an underlying type. The description says whether a struct is comparable and lists an
// interface's methods, because changing either breaks users. It omits struct fields, which have separate entries,
// because adding a field is compatible.
func (e *exportedAPI) describeKind(underlying types.Type) string {
	switch underlying := underlying.(type) {
	case *types.Struct:
		if types.Comparable(underlying) {
			return "comparable struct"
		}
		return "struct"
	case *types.Interface:
		if !underlying.IsMethodSet() {
			return e.typeText(underlying)
		}
		names := make([]string, 0, underlying.NumMethods())
		for m := range underlying.Methods() {
			if !m.Exported() {
				return "interface of this module"
			}
			names = append(names, m.Name())
		}
		slices.Sort(names)
		return "interface{" + strings.Join(names, ", ") + "}"
	}
	return e.typeText(underlying)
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
