package expr

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Template is text with placeholders.
type Template struct {
	source     string
	parts      []part
	unfiltered []string
	unencoded  []string
	plain      []plainWord // nil unless AppendPlain can render the template
	flat       []plainWord // nil if the template has a block or {{fail}}
}

// emit receives the output of a template. The flag inserted is true for a placeholder's value, and false for the
// template's own text.
type emit func(text string, inserted bool) error

type part func(Scope, emit) error

// Failure is the error returned when a template executes {{fail "message"}}.
type Failure struct{ Message string }

// Error implements error.
func (f *Failure) Error() string { return f.Message }

const (
	// depthMax bounds the nesting of blocks.
	depthMax = 16
	// outputBytesMax limits the output of a template. It is large enough for the largest workload value after encoding.
	outputBytesMax = 64 << 20
)

// ParseTemplate parses a template.
func ParseTemplate(source string, known Known) (*Template, error) {
	p := &templateParser{rest: source, known: known}
	t, end, err := p.block(0)
	if err == nil && end != nil {
		err = fmt.Errorf("{{%s}} has no matching {{if}} or {{each}}", end[0])
	}
	if err != nil {
		return nil, err
	}
	t.source = source
	t.unfiltered = p.unfiltered
	t.unencoded = p.unencoded
	t.plain = plainWords(source, p.placeholders)
	if !p.hasBlock {
		t.flat = p.pieces
	}
	return t, nil
}

// Unfiltered reports whether the template has the placeholder {{name}}, without a filter.
func (t *Template) Unfiltered(name string) bool { return slices.Contains(t.unfiltered, name) }

// Unencoded reports whether the template uses name other than as the direct input of the filter base64 or hex.
func (t *Template) Unencoded(name string) bool { return slices.Contains(t.unencoded, name) }

// Source returns the text that the template was parsed from.
func (t *Template) Source() string { return t.source }

// Text renders the template.
func (t *Template) Text(s Scope) (string, error) {
	if text, ok := t.flatText(s); ok {
		return text, nil
	}

	var out strings.Builder
	err := t.run(s, func(text string, _ bool) { out.WriteString(text) })
	return out.String(), err
}

// run renders the template, and bounds its output.
func (t *Template) run(s Scope, out func(text string, inserted bool)) error {
	size := 0
	return t.render(s, func(text string, inserted bool) error {
		size += len(text)
		if size > outputBytesMax {
			return fmt.Errorf("the output is longer than the maximum of %d MiB", outputBytesMax>>20)
		}
		out(text, inserted)
		return nil
	})
}

func (t *Template) render(s Scope, out emit) error {
	for _, p := range t.parts {
		if err := p(s, out); err != nil {
			return err
		}
	}
	return nil
}

type templateParser struct {
	rest         string
	known        Known
	inLoop       bool
	placeholders []*Expr
	unfiltered   []string
	unencoded    []string
	pieces       []plainWord // the texts and the placeholders, in order
	hasBlock     bool
}

// block parses up to {{else}} or {{end}}, and returns that tag's tokens. It returns nil tokens at the end of the
// source.
func (p *templateParser) block(depth int) (t *Template, end []string, err error) {
	if depth > depthMax {
		return nil, nil, fmt.Errorf("blocks nest deeper than the maximum of %d levels", depthMax)
	}

	t = &Template{}
	for {
		text, tag, found := strings.Cut(p.rest, "{{")
		trimmed := strings.TrimLeft(tag, "{") // in {{{key}}}, the first brace is text
		text = p.rest[:len(text)+len(tag)-len(trimmed)]
		if text != "" {
			t.parts = append(t.parts, func(_ Scope, out emit) error { return out(text, false) })
			p.pieces = append(p.pieces, plainWord{text: text})
		}
		if !found {
			return t, nil, nil
		}

		tokens, rest, err := lex(trimmed)
		if err != nil {
			return nil, nil, err
		}
		if rest == "" || len(tokens) == 0 {
			return nil, nil, fmt.Errorf("%.40q is not a valid placeholder, want {{NAME}}", "{{"+trimmed)
		}

		p.rest = rest[len("}}"):]
		p.noteUnencoded(tokens)
		if tokens[0] == "else" || tokens[0] == "end" {
			return t, tokens, nil
		}

		next, err := p.tag(tokens, depth)
		if err != nil {
			return nil, nil, err
		}
		t.parts = append(t.parts, next)
	}
}

func (p *templateParser) noteUnencoded(tokens []string) {
	for i, token := range tokens {
		next := strings.ToLower(strings.Join(tokens[i+1:min(i+3, len(tokens))], " "))
		if next != "| base64" && next != "| hex" {
			p.unencoded = append(p.unencoded, token)
		}
	}
}

func (p *templateParser) tag(tokens []string, depth int) (part, error) {
	p.hasBlock = p.hasBlock || slices.Contains([]string{"if", "each", "others", "fail"}, tokens[0])
	switch tokens[0] {
	case "if":
		return p.conditional(tokens[1:], depth)
	case "each", "others":
		return p.loop(tokens, depth)
	case "fail":
		message, ok := argument(tokens)
		if !ok || message == "" {
			return nil, errors.New(`{{fail}} takes one message in quotes`)
		}
		return func(Scope, emit) error { return &Failure{message} }, nil
	}

	if len(tokens) == 1 {
		p.unfiltered = append(p.unfiltered, tokens[0])
	}

	e, err := parseTokens(tokens, p.known)
	p.placeholders = append(p.placeholders, e)
	p.pieces = append(p.pieces, plainWord{value: e})
	return func(s Scope, out emit) error {
		value, ok, err := e.Value(s)
		if err != nil {
			return err
		}
		if !ok {
			return fmt.Errorf("{{%s}} has no value", e)
		}
		return out(value, true)
	}, err
}

// argument returns the optional string that follows a tag's keyword.
func argument(tokens []string) (text string, ok bool) {
	if len(tokens) == 2 && quoted(tokens[1]) {
		return tokens[1][1 : len(tokens[1])-1], true
	}
	return "", len(tokens) == 1
}

func (p *templateParser) conditional(tokens []string, depth int) (part, error) {
	condition, err := parseTokens(tokens, p.known)
	if err != nil {
		return nil, err
	}

	then, end, err := p.block(depth + 1)
	otherwise := &Template{}
	switch {
	case err != nil:
	case len(end) > 1 && end[0] == "else" && end[1] == "if":
		var next part
		next, err = p.conditional(end[2:], depth+1)
		otherwise.parts = []part{next}
		end = []string{"end"}
	case len(end) == 1 && end[0] == "else":
		otherwise, end, err = p.block(depth + 1)
	}

	return func(s Scope, out emit) error {
		is, err := condition.True(s)
		if err != nil {
			return err
		}
		if is {
			return then.render(s, out)
		}
		return otherwise.render(s, out)
	}, closed("if", end, err)
}

func (p *templateParser) loop(tokens []string, depth int) (part, error) {
	separator, ok := argument(tokens)
	if !ok {
		return nil, fmt.Errorf(`{{%s}} takes only a separator in quotes, as in {{%[1]s ","}}`, tokens[0])
	}
	if p.inLoop {
		return nil, fmt.Errorf("{{%s}} cannot be inside another loop", tokens[0])
	}

	p.inLoop = true
	body, end, err := p.block(depth + 1)
	p.inLoop = false
	return func(s Scope, out emit) error {
		for i, member := range s.Members(tokens[0] == "others") {
			if i > 0 {
				if err := out(separator, false); err != nil {
					return err
				}
			}
			if err := body.render(member, out); err != nil {
				return err
			}
		}
		return nil
	}, closed(tokens[0], end, err)
}

func closed(keyword string, end []string, err error) error {
	if err == nil && (len(end) != 1 || end[0] != "end") {
		return fmt.Errorf("{{%s}} has no matching {{end}}", keyword)
	}
	return err
}
