package redact

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/raftmark/raftmark/internal/textfile"
)

// WithYAML adds the secrets that it detects in a YAML file, because a server may print them.
func (r Redactor) WithYAML(file []byte) Redactor {
	_, _, groups, _ := scan(file)
	for _, g := range groups {
		for i, spans := range listForms(g.values) {
			r = r.withSpans(g.values[i], append(spans, valueForms(g.name, g.values[i])...))
		}
	}
	return r
}

// YAML returns a YAML file without secrets. It changes only values and comments, so a valid file stays valid. If the
// layout cannot be kept, the file is encoded anew. An invalid file is treated as text. Call [Redactor.WithYAML] first,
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
	if textfile.Unmarshal(textfile.Decode(file), &tree) != nil {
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
		return []byte(r.Text(string(file)))
	}
	if !changed {
		return file
	}
	if _, changed, ok = r.edit(edited, selected); ok && !changed {
		return edited
	}

	var tree map[string]any
	if textfile.Unmarshal(textfile.Decode(file), &tree) == nil {
		if encoded, err := yaml.Marshal(clean(tree)); err == nil {
			return encoded
		}
	}
	return []byte(Mask + "\n")
}

// edit replaces the scalars and comments that contain a secret, as far as it can locate them.
func (r Redactor) edit(file []byte, selected func(path []string) bool) (edited []byte, changed, ok bool) {
	rest, tokens, groups, ok := scan(file)
	clean, names := map[*token.Token]string{}, map[*token.Token]string{}
	for _, g := range groups {
		if !selected(g.path) {
			continue
		}
		values := r.list(g.name, g.values)
		for i, t := range g.tokens {
			if !g.list {
				values[i] = r.Value(g.name, t.Value)
			}
			if values[i] != t.Value {
				clean[t], names[t] = values[i], g.name
			}
		}
	}

	for _, t := range tokens {
		source := strings.TrimSpace(t.Origin)
		value, dirty := clean[t]
		switch {
		case t.Type == token.CommentType:
			value = r.Text(source)
			dirty = value != source
		case !dirty:
			value = source
		case t.Type == token.SingleQuoteType && !strings.Contains(value, "\n"):
			value = "'" + strings.ReplaceAll(value, "'", "''") + "'"
		case t.Type == token.SingleQuoteType, t.Type == token.DoubleQuoteType:
			value = strconv.Quote(value)
		case source != t.Value: // a block, or a folded plain scalar
			value = r.Value(names[t], source)
		}

		changed = changed || dirty
		if before, after, found := strings.Cut(rest, source); found {
			edited = append(append(edited, before...), value...)
			rest = after
		}
	}

	return append(edited, rest...), changed, ok
}

// group is one scalar, or the scalars of one list, with the key that names them.
type group struct {
	name   string
	path   []string // the keys from the root
	list   bool
	tokens []*token.Token
	values []string
}

// scan returns the normalized text of a file, its tokens and its scalars. ok is false if the file is not valid YAML.
func scan(file []byte) (text string, tokens token.Tokens, groups []group, ok bool) {
	file, err := textfile.Document(file, math.MaxInt)
	if err != nil {
		return "", nil, nil, false
	}
	tokens = lexer.Tokenize(string(file))
	root, err := parser.Parse(tokens, 0)
	if err != nil {
		return "", nil, nil, false
	}
	s := scanner{anchors: map[string]*token.Token{}}
	for _, document := range root.Docs {
		s.collect(group{}, document.Body)
	}
	return string(file), tokens, s.groups, true
}

type scanner struct {
	path    []string
	groups  []group
	anchors map[string]*token.Token // of scalars
}

// walk collects the scalars of a node with the given name. It returns the node's token if it is a scalar.
func (s *scanner) walk(name string, node ast.Node) (scalar *token.Token) {
	switch node := node.(type) {
	case *ast.MappingNode:
		for _, entry := range node.Values {
			s.walk(name, entry)
		}
	case *ast.MappingValueNode:
		key := node.Key.GetToken().Value
		s.path = append(s.path, key)
		s.collect(group{name: nameOf(name, key)}, node.Value)
		s.path = s.path[:len(s.path)-1]
	case *ast.SequenceNode:
		s.collect(group{name: name, list: true}, node.Values...)
	case *ast.AnchorNode:
		scalar = s.walk(name, node.Value)
		s.anchors[node.Name.GetToken().Value] = scalar
	case *ast.AliasNode:
		return s.anchors[node.Value.GetToken().Value]
	case *ast.TagNode:
		return s.walk(name, node.Value)
	case *ast.LiteralNode:
		return node.Value.GetToken()
	case *ast.StringNode, *ast.IntegerNode, *ast.FloatNode:
		return node.GetToken()
	}

	return scalar
}

func (s *scanner) collect(g group, nodes ...ast.Node) {
	for _, node := range nodes {
		if t := s.walk(g.name, node); t != nil {
			g.tokens, g.values = append(g.tokens, t), append(g.values, t.Value)
		}
	}
	g.path = slices.Clone(s.path)
	s.groups = append(s.groups, g)
}
