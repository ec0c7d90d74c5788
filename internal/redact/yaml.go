package redact

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/internal/textfile"
)

// maskedFile replaces a file whose secrets cannot be removed one by one.
const maskedFile = "# " + Mask + ": raftmark could not parse this file, and so could not remove its secrets\n"

// WithYAML adds the secrets that it detects in a YAML file, because a server may print them.
func (r Redactor) WithYAML(file []byte) Redactor {
	s, _ := scan(file)
	for _, g := range s.groups {
		for i, spans := range listForms(g.values) {
			r = r.withSpans(g.values[i], append(spans, valueForms(g.name, g.values[i])...))
		}
	}
	return r
}

// YAML returns a YAML file without secrets. It changes only values and comments, so a valid file stays valid. If the
// layout cannot be kept, the file is encoded anew. A file that cannot be parsed is
// replaced by a mask, because its secrets cannot be found. Call [Redactor.WithYAML] first,
// to also remove the file's secrets where it repeats them.
func (r Redactor) YAML(file []byte) []byte {
	return r.rewrite(file, func([]string) bool { return true }, func(tree map[string]any) map[string]any {
		return r.subtree("", tree)
	})
}

// Scenario is like YAML, but changes only comments and free text: the description, the variables and their axes. A mask
// in another value would corrupt the scenario.
func (r Redactor) Scenario(file []byte) []byte {
	var tree map[string]any
	if textfile.Unmarshal(validText(file), &tree) != nil {
		return r.YAML(file)
	}
	return r.rewrite(file, func(path []string) bool { return freeText(tree, path) }, r.Config)
}

// rewrite edits the values at the selected paths. If that fails, it applies clean to the decoded file.
func (r Redactor) rewrite(file []byte, selected func([]string) bool, clean func(map[string]any) map[string]any) []byte {
	if len(file) == 0 {
		return file
	}

	edited, changed, ok := r.edit(file, selected)
	if !ok {
		return []byte(maskedFile)
	}
	if !changed {
		return file
	}
	if _, changed, ok = r.edit(edited, selected); ok && !changed {
		return edited
	}

	var tree map[string]any
	if textfile.Unmarshal(validText(file), &tree) == nil {
		if encoded, err := textfile.Format(clean(tree)); err == nil {
			return encoded
		}
	}
	return []byte(maskedFile)
}

// edit replaces the scalars and comments that contain a secret. ok is false if the file is not valid YAML.
func (r Redactor) edit(file []byte, selected func(path []string) bool) (edited []byte, changed, ok bool) {
	s, ok := scan(file)
	if !ok {
		return nil, false, false
	}

	secrets := r.findSecrets(s.groups, selected)
	text := s.doc.Text
	done := 0
	for _, scalar := range s.scalars {
		start, end := s.doc.Span(scalar)
		if start < done || start == end {
			continue
		}

		source := string(text[start:end])
		if secret, found := secrets[scalar]; found {
			source = r.respell(scalar, source, secret)
		}
		edited = append(append(edited, r.comments(text[done:start])...), source...)
		done = end
	}

	edited = append(edited, r.comments(text[done:])...)
	return edited, len(secrets) > 0 || !bytes.Equal(edited, text), true
}

// secretScalar is a scalar that contains a secret.
type secretScalar struct {
	name  string // of its group
	clean string // its value without the secret
}

// findSecrets returns the scalars at the selected paths that contain a secret.
func (r Redactor) findSecrets(groups []group, selected func(path []string) bool) map[*yaml.Node]secretScalar {
	secrets := map[*yaml.Node]secretScalar{}
	for _, g := range groups {
		if !selected(g.path) {
			continue
		}
		values := r.list(g.name, g.values)
		for i, scalar := range g.scalars {
			if !g.list {
				values[i] = r.Value(g.name, scalar.Value)
			}
			if values[i] != scalar.Value {
				secrets[scalar] = secretScalar{name: g.name, clean: values[i]}
			}
		}
	}
	return secrets
}

// respell returns the source of a scalar without its secret, in the same style.
func (r Redactor) respell(scalar *yaml.Node, source string, secret secretScalar) string {
	switch {
	case scalar.Style&yaml.SingleQuotedStyle != 0 && !strings.Contains(secret.clean, "\n"):
		return "'" + strings.ReplaceAll(secret.clean, "'", "''") + "'"
	case scalar.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0:
		return strconv.Quote(secret.clean)
	case source != scalar.Value: // a block, or a folded plain scalar
		return r.Value(secret.name, source)
	}
	return secret.clean
}

var yamlComment = regexp.MustCompile(`#.*`)

// comments removes secrets from the comments in the text between two scalars.
func (r Redactor) comments(between []byte) string {
	return yamlComment.ReplaceAllStringFunc(string(between), r.Text)
}

// group is one scalar, or the scalars of one list, with the key that names them.
type group struct {
	name    string
	path    []string // the first two keys from the root
	list    bool
	scalars []*yaml.Node
	values  []string
}

// scanner collects the scalars of a file.
type scanner struct {
	doc     *textfile.Document
	scalars []*yaml.Node // keys and values, in the order of the text
	groups  []group
}

// validText replaces the characters that YAML forbids. A stored file may have a comment in a legacy encoding, or a
// control character in its description.
func validText(file []byte) []byte {
	return bytes.Map(func(r rune) rune {
		if r == utf8.RuneError || textfile.Forbidden(r) {
			return '?'
		}
		return r
	}, textfile.Decode(file))
}

// scan returns the scalars of a file. ok is false if the file is not valid YAML.
func scan(file []byte) (s scanner, ok bool) {
	doc, err := textfile.Parse(validText(file))
	if err != nil {
		return s, false
	}
	s.doc = doc
	s.collect(group{}, doc.Root)
	return s, true
}

// collect adds the scalars among nodes as the group g, and those of nested lists and mappings as further groups.
func (s *scanner) collect(g group, nodes ...*yaml.Node) {
	for _, node := range nodes {
		switch node.Kind {
		case yaml.ScalarNode:
			s.scalars = append(s.scalars, node)
		case yaml.SequenceNode:
			s.collect(group{name: g.name, path: g.path, list: true}, node.Content...)
		case yaml.MappingNode:
			s.collectEntries(g, node)
		default:
		}

		value := textfile.Resolve(node)
		if value.Kind == yaml.ScalarNode && value.Tag != "!!null" && value.Tag != "!!bool" {
			g.scalars = append(g.scalars, value)
			g.values = append(g.values, value.Value)
		}
	}
	s.groups = append(s.groups, g)
}

func (s *scanner) collectEntries(parent group, mapping *yaml.Node) {
	for entry := range slices.Chunk(mapping.Content, 2) {
		if entry[0].Kind == yaml.ScalarNode {
			s.scalars = append(s.scalars, entry[0])
		}

		key := textfile.Resolve(entry[0]).Value
		path := append(slices.Clone(parent.path), key)
		s.collect(group{name: nameOf(parent.name, key), path: path[:min(len(path), 2)]}, entry[1])
	}
}
