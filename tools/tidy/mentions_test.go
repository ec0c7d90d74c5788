package tidy

import (
	"bytes"
	"path"
	"regexp"
	"strings"
	"unicode"
)

var (
	// testMention matches the name of a test, benchmark or fuzz target in prose.
	testMention = regexp.MustCompile(`\b(?:Test|Benchmark|Fuzz)[A-Z]\w*\b`)
	// testFunction matches the declaration of a test, benchmark or fuzz target.
	testFunction = regexp.MustCompile(`(?m)^func ((?:Test|Benchmark|Fuzz)[A-Z]\w*)\(`)
)

// checkMentions finds tests that a Markdown file mentions but that do not exist.
func checkMentions(t *Tree) []Violation {
	declaredTests := map[string]bool{}
	for _, text := range t.Texts {
		if strings.HasSuffix(text.Path, "_test.go") && !inTestdata(text.Path) {
			for _, m := range testFunction.FindAllSubmatch(text.Src, -1) {
				declaredTests[string(m[1])] = true
			}
		}
	}

	var out []Violation
	t.eachProseLine(func(p string, lineNumber int, line []byte) {
		for _, name := range testMention.FindAll(line, -1) {
			if !declaredTests[string(name)] {
				out = append(out, Violation{
					Rule: "mentions",
					Path: p,
					Line: lineNumber,
					What: "names " + string(name) + ", which does not exist",
				})
			}
		}
	})
	return out
}

// checkAnchors finds links to headings that do not exist, on the same page or on another one.
func checkAnchors(t *Tree) []Violation {
	anchors := map[string]map[string]bool{}
	t.eachProseLine(func(p string, _ int, line []byte) {
		if title, ok := bytes.CutPrefix(line, []byte("#")); ok {
			if anchors[p] == nil {
				anchors[p] = map[string]bool{}
			}
			anchors[p][anchor(string(title))] = true
		}
	})

	var out []Violation
	t.eachProseLine(func(p string, lineNumber int, line []byte) {
		for _, m := range markdownLink.FindAllSubmatch(line, -1) {
			target, fragment, found := strings.Cut(string(m[1]), "#")
			if !found || strings.Contains(target, "://") || (target != "" && path.Ext(target) != ".md") {
				continue
			}
			page := p
			if target != "" {
				page = path.Join(path.Dir(p), target)
			}
			if !anchors[page][fragment] {
				out = append(out, Violation{
					Rule: "anchors",
					Path: p,
					Line: lineNumber,
					What: "link to #" + fragment + ", which is not a heading of " + page,
				})
			}
		}
	})
	return out
}

// eachProseLine calls f with the path, number and content of each line of the Markdown files, skipping code blocks.
func (t *Tree) eachProseLine(f func(p string, lineNumber int, line []byte)) {
	for _, text := range t.Texts {
		if path.Ext(text.Path) != ".md" || inTestdata(text.Path) {
			continue
		}
		inCodeBlock := false
		for i, line := range bytes.Split(text.Src, []byte("\n")) {
			if bytes.HasPrefix(bytes.TrimSpace(line), []byte("```")) {
				inCodeBlock = !inCodeBlock
			} else if !inCodeBlock {
				f(text.Path, i+1, line)
			}
		}
	}
}

// anchor returns the URL fragment of a heading: its letters and digits in lower case, with hyphens for spaces.
func anchor(title string) string {
	var b strings.Builder
	for _, r := range strings.ToLower(strings.TrimSpace(strings.TrimLeft(title, "#"))) {
		switch {
		case r == ' ' || r == '-':
			b.WriteByte('-')
		case r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r):
			b.WriteRune(r)
		}
	}
	return b.String()
}
