package claims

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

// Delimiters of the markers.
const (
	opening = "<!--"
	closing = "-->"
	ending  = "<!-- /claim -->"
)

// document holds the sources and claims of a file.
type document struct {
	sources []definition
	claims  []claim
}

// definition is a "NAME = PATH" line in a "claims:" comment.
type definition struct {
	line       int
	name, from string
}

// claim is a template and the text in the file that must match it.
type claim struct {
	line     int    // line of the opening marker
	template string // an expression in braces, or several with text between them
	external bool   // template is a reference to a template in another file
	block    bool   // the markers are on their own lines
	from, to int    // byte offsets of the claim's text in the file
	text     string
}

// scanner parses a file in a single pass.
type scanner struct {
	text string
	at   int
	doc  document
}

// scan finds the source definitions and claims in a file.
func scan(text string) (*document, error) {
	s := &scanner{text: text}
	for s.at < len(s.text) {
		if fence := s.fence(); fence != "" {
			s.skipFence(fence)
			continue
		}
		if err := s.scanLine(); err != nil {
			return nil, err
		}
	}
	return &s.doc, nil
}

// lineEnd returns the offset just past the current line, including its newline.
func (s *scanner) lineEnd() int {
	if n := strings.IndexByte(s.text[s.at:], '\n'); n >= 0 {
		return s.at + n + 1
	}
	return len(s.text)
}

// fence returns the code fence that the current line opens, or "".
func (s *scanner) fence() string {
	line := strings.TrimLeft(s.text[s.at:s.lineEnd()], " ")
	for _, mark := range []string{"`", "~"} {
		if n := len(line) - len(strings.TrimLeft(line, mark)); n >= 3 {
			return strings.Repeat(mark, n)
		}
	}
	return ""
}

func (s *scanner) skipFence(fence string) {
	s.at = s.lineEnd()
	for s.at < len(s.text) {
		line := strings.TrimSpace(s.text[s.at:s.lineEnd()])
		s.at = s.lineEnd()
		if strings.HasPrefix(line, fence) && strings.Trim(line, fence[:1]) == "" {
			return
		}
	}
}

// scanLine processes the HTML comments that start on the current line.
func (s *scanner) scanLine() error {
	for {
		end := s.lineEnd()
		n := strings.Index(s.text[s.at:end], opening)
		if n < 0 {
			s.at = end
			return nil
		}

		begin := s.at + n
		line := 1 + strings.Count(s.text[:begin], "\n")
		length := strings.Index(s.text[begin:], closing)
		if length < 0 {
			return fmt.Errorf("line %d: unclosed comment", line)
		}
		s.at = begin + length + len(closing)

		if err := s.comment(line, s.text[begin+len(opening):begin+length]); err != nil {
			return fmt.Errorf("line %d: %w", line, err)
		}
	}
}

func (s *scanner) comment(line int, content string) error {
	word := strings.TrimLeft(content, " \n")
	if rest, ok := strings.CutPrefix(word, "claims:"); ok {
		return s.define(line, rest)
	}
	if rest, ok := strings.CutPrefix(word, "claim:"); ok {
		return s.claim(line, rest)
	}
	for _, near := range []string{"claim", "/claim"} {
		if strings.HasPrefix(strings.ToLower(word), near) {
			return fmt.Errorf("%q is not a valid marker: use claims:, claim: or %s", strings.TrimSpace(content), ending)
		}
	}
	return nil
}

func (s *scanner) define(line int, list string) error {
	for i, text := range strings.Split(list, "\n") {
		text = strings.TrimSpace(text)
		if text == "" {
			continue
		}
		d, err := define(line+i, text)
		if err != nil {
			return err
		}
		s.doc.sources = append(s.doc.sources, d)
	}
	return nil
}

func define(line int, text string) (definition, error) {
	name, from, ok := strings.Cut(text, "=")
	name, from = strings.TrimSpace(name), strings.TrimSpace(from)
	if !ok || !isName(name) || from == "" {
		return definition{}, fmt.Errorf("%q is not NAME = PATH", text)
	}
	return definition{line: line, name: name, from: from}, nil
}

func (s *scanner) claim(line int, template string) error {
	length := strings.Index(s.text[s.at:], ending)
	if length < 0 {
		return fmt.Errorf("a claim has no %s", ending)
	}

	c := claim{line: line, from: s.at, to: s.at + length, text: s.text[s.at : s.at+length]}
	if strings.Contains(c.text, "<!-- claim") {
		return fmt.Errorf("another claim begins before %s", ending)
	}

	if rest, ok := strings.CutPrefix(strings.TrimLeft(template, " "), "\n"); ok {
		c.block, c.template = true, strings.TrimSuffix(rest, "\n")
	} else if _, _, ok := isExternal(strings.TrimSpace(template)); ok {
		c.external, c.block, c.template = true, strings.HasPrefix(c.text, "\n"), strings.TrimSpace(template)
	} else {
		c.template = "{" + strings.TrimSpace(template) + "}"
	}

	s.doc.claims = append(s.doc.claims, c)
	s.at = c.to + len(ending)
	return nil
}

// isName reports whether text is a valid source name.
func isName(text string) bool {
	if text == "" {
		return false
	}
	for i, r := range text {
		letter := (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z') || r == '_'
		if !letter && (i == 0 || r < '0' || r > '9') {
			return false
		}
	}
	return true
}

// repeat expands each template line that starts with "$name in a b c: " once per value, substituting the value for
// $name. Repetitions may be nested.
func repeat(template string) (string, error) {
	var all []string
	for line := range strings.SplitSeq(template, "\n") {
		lines, err := repeatLine(line)
		if err != nil {
			return "", err
		}
		all = append(all, lines...)
	}
	return strings.Join(all, "\n"), nil
}

func repeatLine(line string) ([]string, error) {
	if !strings.HasPrefix(line, "$") {
		return []string{line}, nil
	}

	head, body, _ := strings.Cut(line[1:], ": ")
	name, values, _ := strings.Cut(head, " in ")
	if !isName(name) || values == "" || body == "" {
		return nil, fmt.Errorf("%q is not \"$NAME in VALUE ...: TEXT\"", line)
	}

	place := regexp.MustCompile(`\$` + name + `\b`)
	var all []string
	for value := range strings.FieldsSeq(values) {
		lines, err := repeatLine(place.ReplaceAllLiteralString(body, value))
		if err != nil {
			return nil, err
		}
		all = append(all, lines...)
	}
	return all, nil
}

// heading matches the "[name]" line that starts a template in a template file.
var heading = regexp.MustCompile(`^\[([\w-]+)\]$`)

// templates holds the sources and templates of a template file. Pages refer to the templates by name.
type templates struct {
	sources map[string]*source
	texts   map[string]string
	err     error
}

// isExternal reports whether a claim refers to a template in another file, as in "figures.txt#outages".
func isExternal(expression string) (file, name string, ok bool) {
	file, name, ok = strings.Cut(expression, "#")
	return file, name, ok && strings.HasSuffix(file, ".txt")
}

// external replaces the claim's reference with the template, and returns the template's sources. Their paths are
// rewritten to be relative to the page's directory.
func (l *sourceCache) external(dir string, c *claim) (map[string]*source, error) {
	file, name, _ := isExternal(c.template)
	t := l.templates(filepath.Join(dir, filepath.FromSlash(file)))
	if t.err != nil {
		return nil, fmt.Errorf("%s: %w", file, t.err)
	}

	text, ok := t.texts[name]
	if !ok {
		return nil, fmt.Errorf("%s has no template [%s]", file, name)
	}
	c.template = text

	sources := map[string]*source{}
	for name, s := range t.sources {
		moved := *s
		moved.dir = path.Join(path.Dir(file), s.dir)
		sources[name] = &moved
	}
	return sources, nil
}

// templates reads and caches a template file.
func (l *sourceCache) templates(file string) *templates {
	if t, ok := l.read[file]; ok {
		return t
	}

	t := &templates{texts: map[string]string{}}
	l.read[file] = t
	data, err := os.ReadFile(file)
	if err != nil {
		t.err = err
		return t
	}

	var definitions []definition
	name := ""
	for i, line := range strings.Split(string(data), "\n") {
		if m := heading.FindStringSubmatch(line); m != nil {
			name = m[1]
			if t.texts[name] != "" {
				t.err = fmt.Errorf("line %d: duplicate template [%s]", i+1, name)
				return t
			}
		} else if name != "" {
			t.texts[name] += line + "\n"
		} else if line != "" && !strings.HasPrefix(line, "#") {
			d, err := define(i+1, line)
			if err != nil {
				t.err = fmt.Errorf("line %d: %w", i+1, err)
				return t
			}
			definitions = append(definitions, d)
		}
	}

	for name, text := range t.texts {
		t.texts[name] = strings.Trim(text, "\n")
	}
	t.sources, t.err = l.resolve(filepath.Dir(file), definitions)
	return t
}
