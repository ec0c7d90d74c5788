package textfile

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Resolve returns the node that an alias refers to. It returns any other node unchanged.
func Resolve(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode {
		return node.Alias
	}
	return node
}

// Find returns the value at a path such as "faults[0].kind", or nil if there is none.
func Find(node *yaml.Node, path string) *yaml.Node {
	for step := range strings.FieldsFuncSeq(path, func(r rune) bool { return strings.ContainsRune(".[]", r) }) {
		node = childOf(Resolve(node), step)
		if node == nil {
			return nil
		}
	}
	return node
}

// childOf returns the value of a key in a mapping, or the item at an index in a list, or nil.
func childOf(parent *yaml.Node, step string) *yaml.Node {
	for i, child := range parent.Content {
		if parent.Kind == yaml.SequenceNode && strconv.Itoa(i) == step {
			return child
		}
		if parent.Kind == yaml.MappingNode && i%2 == 1 && parent.Content[i-1].Value == step {
			return child
		}
	}
	return nil
}

// Line returns the line of the value at a path, or else of its nearest enclosing section, or else 0.
func (d *Document) Line(path string) int {
	for ; path != ""; path = path[:max(0, strings.LastIndexAny(path, ".["))] {
		if node := Find(d.Root, path); node != nil {
			return node.Line
		}
	}
	return 0
}

var (
	// scalarHeader matches what can precede a scalar's text: an anchor, a tag, comments, and the | or > of a block.
	scalarHeader = regexp.MustCompile(`^(?:[&!]\S*\s+(?:#.*\s+)*)*(?:[|>].*)?\s*`)
	quotedScalar = regexp.MustCompile(`^(?s:"(?:\\.|[^"\\])*"|'(?:''|[^'])*')`)
)

// Span returns the part of d.Text that holds a scalar, including its quotes. The library records only where a node
// begins. Span is not safe for concurrent use.
func (d *Document) Span(scalar *yaml.Node) (start, end int) {
	start = d.offsetOf(scalar)
	if scalar.Value == "" && scalar.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) == 0 {
		return start, start
	}

	start += len(scalarHeader.Find(d.Text[start:]))
	if scalar.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0 {
		return start, start + len(quotedScalar.Find(d.Text[start:]))
	}

	// Without quotes, the value differs from its source only in white space.
	end = start
	for word := range strings.FieldsSeq(scalar.Value) {
		if i := bytes.Index(d.Text[end:], []byte(word)); i >= 0 {
			end += i + len(word)
		}
	}
	return start, end
}

// offsetOf returns the offset in d.Text at which a node begins.
func (d *Document) offsetOf(node *yaml.Node) int {
	if d.offsets == nil {
		var line []int
		for offset, r := range string(d.Text) + "\n" {
			line = append(line, offset)
			if r == '\n' {
				d.offsets = append(d.offsets, line)
				line = nil
			}
		}
	}

	line := d.offsets[min(node.Line, len(d.offsets))-1]
	return line[min(node.Column, len(line))-1]
}
