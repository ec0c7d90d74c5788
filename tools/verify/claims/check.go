package claims

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftmark/raftmark/internal/atomicfile"
)

// State is the outcome of checking a claim.
type State int

// Values of State.
const (
	Holds  State = iota // the text matches the result
	Parted              // the text does not match, or the result is invalid
)

// Finding is the outcome of checking one value that is quoted in a file.
type Finding struct {
	File       string
	Line       int    // the line of the value if the claim matches, otherwise the line of its marker
	Expression string // the expression as written in the file
	Value      string // the stored or computed value, before formatting
	Text       string // the formatted value, which the file must contain
	Source     string // path of the source result, as written in the file
	State      State
	// Why explains a mismatch.
	Why string

	invalid bool // the source is an invalid result
}

// ErrQuery is wrapped by errors for claims that cannot be evaluated.
var ErrQuery = errors.New("broken claim")

// ErrNoClaim is returned if none of the files contains a claim.
var ErrNoClaim = errors.New("no claim in any of the files")

// Check verifies all claims in the files. The error lists the claims that cannot be evaluated, and the findings cover
// the rest.
func Check(files []string) ([]Finding, error) {
	findings, _, err := check(files)
	return findings, err
}

// Write updates the claims in the files and returns the names of the files that changed. It writes nothing unless every
// claim can be evaluated.
func Write(files []string) (changed []string, err error) {
	findings, texts, err := check(files)
	if err != nil {
		return nil, err
	}

	for _, f := range findings {
		if f.invalid {
			return nil, fmt.Errorf("%w: %s:%d: %s", ErrQuery, f.File, f.Line, f.Why)
		}
	}

	for i, file := range files {
		if texts[i].fresh == texts[i].old {
			continue
		}
		if err := replace(file, texts[i].fresh); err != nil {
			return changed, err
		}
		changed = append(changed, file)
	}
	return changed, nil
}

// rewritten holds the current and the updated content of a file.
type rewritten struct{ old, fresh string }

func check(files []string) ([]Finding, []rewritten, error) {
	l := &sourceCache{opened: map[string]*opened{}, read: map[string]*templates{}}
	var findings []Finding
	var faults []error
	var texts []rewritten
	claims := 0
	for _, file := range files {
		c, err := l.file(file)
		if err != nil {
			faults = append(faults, err)
		}
		findings = append(findings, c.findings...)
		claims += c.claims
		texts = append(texts, c.rewritten)
	}

	if err := errors.Join(faults...); err != nil {
		return findings, nil, err
	}
	if claims == 0 {
		return nil, nil, fmt.Errorf("%w: %w", ErrQuery, ErrNoClaim)
	}
	return findings, texts, nil
}

// checked is the outcome of checking one file.
type checked struct {
	rewritten
	findings []Finding
	claims   int
}

func (l *sourceCache) file(file string) (checked, error) {
	var c checked
	data, err := os.ReadFile(file)
	if err != nil {
		return c, fmt.Errorf("%w: %w", ErrQuery, err)
	}
	c.old = string(data)

	doc, err := scan(c.old)
	if err != nil {
		return c, fmt.Errorf("%w: %s, %w", ErrQuery, file, err)
	}

	sources, err := l.resolve(filepath.Dir(file), doc.sources)
	if err != nil {
		return c, fmt.Errorf("%w: %s, %w", ErrQuery, file, err)
	}

	var fresh strings.Builder
	var faults []error
	at := 0
	for _, claim := range doc.claims {
		from, err := sources, error(nil)
		if claim.external {
			from, err = l.external(filepath.Dir(file), &claim)
		}

		var text string
		var findings []Finding
		if err == nil {
			text, findings, err = claim.check(file, from, 1+strings.Count(c.old[:claim.from], "\n"))
		}
		if err != nil {
			faults = append(faults, fmt.Errorf("%w: %s:%d: %w", ErrQuery, file, claim.line, err))
			continue
		}

		fresh.WriteString(c.old[at:claim.from] + text)
		at = claim.to
		c.findings = append(c.findings, findings...)
	}

	fresh.WriteString(c.old[at:])
	c.fresh = fresh.String()
	c.claims = len(doc.claims)
	return c, errors.Join(faults...)
}

// check renders a claim and compares it with the text in the file. That text starts at the given line.
func (c *claim) check(file string, sources map[string]*source, line int) (string, []Finding, error) {
	text, parts, err := c.render(sources)
	if err != nil {
		return "", nil, err
	}
	if len(parts) == 0 {
		return "", nil, errors.New("the template contains no value")
	}

	var findings []Finding
	for _, p := range parts {
		f := Finding{
			File:       file,
			Line:       line + strings.Count(text[:p.at], "\n"),
			Expression: p.expression,
			Value:      p.value,
			Text:       p.text,
			Source:     p.source,
		}
		if p.fault != nil {
			f.State, f.Line, f.Why, f.invalid = Parted, c.line, "invalid result: "+p.fault.Error(), true
		}
		findings = append(findings, f)
	}

	if text == c.text {
		return text, findings, nil
	}

	// The text does not match the result. Attribute the mismatch to the last value at or before the first difference.
	where := firstDifference(c.text, text)
	last := 0
	for i, p := range parts {
		if p.at <= where {
			last = i
		}
	}

	findings[last].State, findings[last].Line = Parted, line+strings.Count(text[:where], "\n")
	findings[last].Why = fmt.Sprintf("the text says %q, the result %q", lineAt(c.text, where), lineAt(text, where))
	return text, findings, nil
}

// part is an evaluated expression and its offset in the rendered text.
type part struct {
	evaluation
	at int
}

// render evaluates the expressions in the claim's template and substitutes their values.
func (c *claim) render(sources map[string]*source) (string, []part, error) {
	template, err := repeat(c.template)
	if err != nil {
		return "", nil, err
	}

	var b strings.Builder
	var parts []part
	if c.block {
		b.WriteString("\n")
	}

	for rest := template; rest != ""; {
		n := strings.IndexByte(rest, '{')
		if n < 0 {
			b.WriteString(rest)
			break
		}

		b.WriteString(rest[:n])
		rest = rest[n+1:]
		end := strings.IndexByte(rest, '}')
		if end < 0 {
			return "", nil, errors.New("unclosed brace")
		}

		e, err := evaluate(rest[:end], sources)
		if err != nil {
			return "", nil, err
		}
		parts = append(parts, part{evaluation: e, at: b.Len()})
		b.WriteString(e.text)
		rest = rest[end+1:]
	}

	if c.block {
		b.WriteString("\n")
	}
	if strings.Contains(b.String(), opening) {
		return "", nil, errors.New("the value contains an HTML comment")
	}
	return b.String(), parts, nil
}

// firstDifference returns the offset of the first byte at which a and b differ.
func firstDifference(a, b string) int {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return i
		}
	}
	return min(len(a), len(b))
}

// lineAt returns the line of text that contains offset at.
func lineAt(text string, at int) string {
	at = min(at, len(text))
	from := strings.LastIndexByte(text[:at], '\n') + 1
	line, _, _ := strings.Cut(text[from:], "\n")
	return line
}

// replace overwrites a file atomically and preserves its mode.
func replace(file, text string) error {
	info, err := os.Stat(file)
	if err != nil {
		return err
	}
	return atomicfile.Write(file, []byte(text), atomicfile.Options{Mode: info.Mode().Perm()})
}
