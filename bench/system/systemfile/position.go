package systemfile

import (
	"cmp"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/internal/textfile"
)

// at returns "file:line: field" for error messages.
func (f *File) at(field string) string { return f.Position(field) + ": " + field }

// Position returns "file:line" of a field, such as "read.value". For an omitted field, it uses the enclosing
// section. The line of a section is that of its request, if it has one.
func (f *File) Position(field string) string {
	for path := field; path != ""; path = path[:max(0, strings.LastIndexAny(path, ".["))] {
		node := cmp.Or(f.find(path+".grpc"), f.find(path+".http"), f.find(path+".resp"), f.find(path))
		if node != nil {
			return textfile.Position(f.source, node.Line)
		}
	}
	return f.source
}

// find returns the value of a field, or nil if the file omits it.
func (f *File) find(field string) *yaml.Node { return textfile.Find(f.doc.Root, field) }
