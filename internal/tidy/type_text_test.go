package tidy

import (
	"fmt"
	"go/types"
	"slices"
	"strings"
)

// typeText formats a type for the API comparison. It omits parameter names, which callers do not depend on, and uses
// the public name of each type.
func (e *exportedAPI) typeText(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Basic:
		if t.Kind() == types.Uint8 {
			return "byte" // an alias of uint8
		}
		return strings.Replace(t.Name(), "rune", "int32", 1)
	case *types.Named:
		return e.typeName(t.Obj()) + e.typeArguments(t.TypeArgs())
	case *types.TypeParam:
		return fmt.Sprintf("$%d", t.Index())
	case *types.Pointer:
		return "*" + e.typeText(t.Elem())
	case *types.Slice:
		return "[]" + e.typeText(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), e.typeText(t.Elem()))
	case *types.Map:
		return "map[" + e.typeText(t.Key()) + "]" + e.typeText(t.Elem())
	case *types.Chan:
		return [...]string{"chan ", "chan<- ", "<-chan "}[t.Dir()] + "(" + e.typeText(t.Elem()) + ")"
	case *types.Signature:
		return e.signature(t)
	case *types.Struct:
		fields := make([]string, t.NumFields())
		for i := range fields {
			fields[i] = t.Field(i).Name() + " " + e.typeText(t.Field(i).Type())
		}
		return "struct{" + strings.Join(fields, "; ") + "}"
	case *types.Interface:
		return e.anonymousInterface(t)
	case *types.Union:
		terms := make([]string, t.Len())
		for i := range terms {
			terms[i] = e.typeText(t.Term(i).Type())
			if t.Term(i).Tilde() {
				terms[i] = "~" + terms[i]
			}
		}
		return strings.Join(terms, "|")
	}
	return t.String()
}

// typeName returns the name of a type. If the type has no public name, it is queued in e.unnameableTypes to be
// described later, because other modules can still call its methods.
func (e *exportedAPI) typeName(o *types.TypeName) string {
	switch {
	case o.Pkg() == nil:
		return o.Name() // error, comparable
	case e.publicNames[o] != "":
		return e.publicNames[o]
	}
	name := relativePath(o.Pkg()) + "." + o.Name()
	if strings.HasPrefix(o.Pkg().Path(), Module+"/") && e.entries[name] == "" {
		// This placeholder prevents the type from being queued twice.
		e.entries[name] = "noted"
		e.unnameableTypes = append(e.unnameableTypes, o)
	}
	return name
}

func (e *exportedAPI) signature(t *types.Signature) string {
	tuple := func(vars *types.Tuple) []string {
		out := make([]string, vars.Len())
		for i := range out {
			out[i] = e.typeText(vars.At(i).Type())
		}
		return out
	}

	params := tuple(t.Params())
	results := tuple(t.Results())
	if t.Variadic() {
		params[len(params)-1] = "..." + strings.TrimPrefix(params[len(params)-1], "[]")
	}

	s := "func" + e.typeParameters(t.TypeParams()) + "(" + strings.Join(params, ", ") + ")"
	switch len(results) {
	case 0:
		return s
	case 1:
		return s + " " + results[0]
	default:
		return s + " (" + strings.Join(results, ", ") + ")"
	}
}

func (e *exportedAPI) anonymousInterface(t *types.Interface) string {
	var parts []string
	for m := range t.ExplicitMethods() {
		parts = append(parts, m.Name()+strings.TrimPrefix(e.typeText(m.Type()), "func"))
	}
	for embedded := range t.EmbeddedTypes() {
		parts = append(parts, e.typeText(embedded))
	}
	slices.Sort(parts)
	return "interface{" + strings.Join(parts, "; ") + "}"
}

func (e *exportedAPI) typeParameters(list *types.TypeParamList) string {
	if list.Len() == 0 {
		return ""
	}
	out := make([]string, list.Len())
	for i := range out {
		out[i] = e.typeText(list.At(i).Constraint())
	}
	return "[" + strings.Join(out, ", ") + "]"
}

func (e *exportedAPI) typeArguments(list *types.TypeList) string {
	if list.Len() == 0 {
		return ""
	}
	out := make([]string, list.Len())
	for i := range out {
		out[i] = e.typeText(list.At(i))
	}
	return "[" + strings.Join(out, ", ") + "]"
}
