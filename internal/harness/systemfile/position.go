package systemfile

import (
	"cmp"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
)

// at returns "file:line: field" for error messages.
func (f *File) at(field string) string { return f.Position(field) + ": " + field }

// Position returns "file:line" of a field, such as "read.value". For an omitted field, it uses the enclosing
// section. The line of a section is that of its request, if it has one.
func (f *File) Position(field string) string {
	for path := field; path != ""; path = path[:max(0, strings.LastIndexAny(path, ".["))] {
		node := cmp.Or(f.find(path+".grpc"), f.find(path+".http"), f.find(path+".resp"), f.find(path))
		if node != nil && node.GetToken() != nil {
			return position(f.source, node.GetToken().Position.Line)
		}
	}
	return f.source
}

// find returns the value of a field, or nil if the file omits it.
func (f *File) find(field string) ast.Node {
	query, err := yaml.PathString("$." + field)
	if err != nil || f.root == nil {
		return nil
	}
	node, _ := query.FilterFile(f.root)
	return node
}
