package systemfile

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/internal/harness/systemfile/expr"
)

// An outline is the text of all branches of a template, in which these marks replace the tags.
const (
	hereMark     = "\x01"
	variableMark = "\x02" // precedes a variable's value
	valueMark    = "\x03" // any other placeholder
	blockMark    = "\x04" // {{if}}, {{each}}, {{others}} and {{fail}}
	endMark      = "\x05" // {{else}} and {{end}}
)

const (
	// pathEnds are the characters that can follow a path in a command or a configuration file.
	pathEnds = " \t\r\n\"'`,;:()<>|&]}=\\" + endMark
	// openEnds are the characters after which the rest of a path is unknown.
	openEnds = "$[{" + blockMark
)

var (
	// herePath matches {{here}}. Its groups are a quote that interrupts the path, the path, and the next character.
	herePath = regexp.MustCompile(hereMark + `(?:(["']?)(/[^` + hereMark + regexp.QuoteMeta(pathEnds) + `]*)` +
		`([ \\` + endMark + `]?))?`)
	wildcards = strings.NewReplacer(variableMark, "", valueMark, "*")
	globQuote = strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`)
	bareYAML  = regexp.MustCompile(`^[A-Za-z_.][\w./-]*$`)
)

// localPaths sorts the local paths that a system file names. A plain path is one file that is written out in full, and
// is copied. Any other path is unclear, and never causes a copy: the key "copy" must declare what it needs.
type localPaths struct {
	*File
	vars    map[string]string
	secrets []string

	plain   []string
	unclear []unclearPath
}

// unclearPath is a path that is not plain.
type unclearPath struct {
	at string // the position of its key
	// matches are the existing files and directories that it may mean. There are none if it means the file's directory,
	// and its key names nothing in that directory.
	matches []string
}

// addFile adds a relative path as plain, if it names a regular file. It reports whether it did.
func (p *localPaths) addFile(name string) bool {
	ok := !filepath.IsAbs(name) && p.isFile(name)
	if ok {
		p.plain = append(p.plain, filepath.Clean(name))
	}
	return ok
}

func (p *localPaths) isFile(name string) bool {
	info, err := os.Stat(p.here + "/" + name) // Join would remove a slash at the end
	return err == nil && info.Mode().IsRegular()
}

// addProgram adds a program, unless it is searched on PATH.
func (p *localPaths) addProgram(name string) {
	if strings.Contains(name, "/") {
		p.addFile(name)
	}
}

func (p *localPaths) addTemplate(t *template) {
	if t != nil {
		p.addHerePaths(t.at, p.outline(t.parsed))
	}
}

// addCommand adds a command's program and the paths in its arguments. inHere says that it runs in the file's directory,
// where each argument can be a relative path.
func (p *localPaths) addCommand(c *command, inHere bool) {
	if c == nil {
		return
	}
	if words, _ := c.words(p.sample(p.vars)); len(words) > 0 { // creating a cluster reports an error
		p.addProgram(words[0].Text)
	}

	outline := strings.TrimSpace(p.outline(c.parts...))
	p.addHerePaths(c.at, outline)

	program, arguments, _ := strings.Cut(outline, " ")
	words := slices.DeleteFunc(splitPaths(program), func(word string) bool { return !strings.Contains(word, "/") })
	if inHere {
		words = append(words, splitPaths(arguments)...)
	}

	for _, word := range words {
		word = strings.TrimLeft(word, blockMark+variableMark)
		switch {
		case strings.HasPrefix(word, "/"), strings.HasPrefix(word, valueMark), strings.Contains(word, hereMark):
		case strings.Contains(word, "/"):
			p.addUnclear(c.at, word, outline)
		case p.isFile(wildcards.Replace(word)): // a bare word that names a directory is rarely a path
			p.addUnclear(c.at, word, outline)
		}
	}
}

// addHerePaths adds each path of an outline that starts with {{here}}.
func (p *localPaths) addHerePaths(at, outline string) {
	for _, groups := range herePath.FindAllStringSubmatch(outline, -1) {
		quote, name, next := groups[1], "."+groups[2], groups[3]
		if quote == "" && p.addFile(name) {
			continue
		}

		if next != "" && len(p.glob(pattern(name))) == 0 { // the name may continue, as in "my server.conf"
			name += strings.NewReplacer(endMark, "", `\`, " ").Replace(next) + "*"
		}
		p.addUnclear(at, name, outline)
	}
}

// addUnclear adds a relative path from an outline, unless it matches nothing and so needs no copy.
func (p *localPaths) addUnclear(at, name, outline string) {
	name = filepath.Clean(pattern(name))
	if filepath.Base(name) == "*" {
		name = filepath.Dir(name)
	}

	if name != "." {
		if matches := p.glob(name); len(matches) > 0 {
			p.unclear = append(p.unclear, unclearPath{at: at, matches: matches})
		}
		return
	}

	// The key means the file's own directory. Its other words are a better suggestion than all of that directory.
	var matches []string
	for _, word := range splitPaths(strings.ReplaceAll(outline, blockMark, " ")) {
		word = filepath.Join(".", wildcards.Replace(word))
		if info, err := os.Stat(p.path(word)); err == nil && strings.Trim(word, "./") != "" && !isSecret(info, p.secrets) {
			matches = append(matches, word)
		}
	}
	p.unclear = append(p.unclear, unclearPath{at: at, matches: matches})
}

// pattern turns a path from an outline into a pattern for [filepath.Glob].
func pattern(name string) string {
	if end := strings.IndexAny(name, openEnds); end >= 0 {
		name = name[:end] + "*"
	}
	return wildcards.Replace(name)
}

// glob returns the relative paths that match a pattern. A wildcard matches no secret.
func (p *localPaths) glob(pattern string) (names []string) {
	paths, _ := filepath.Glob(filepath.Join(globQuote.Replace(p.here), pattern)) // an invalid pattern matches nothing
	for _, path := range paths {
		name, _ := filepath.Rel(p.here, path) // both are absolute
		if info, err := os.Stat(path); err == nil && (name == filepath.Clean(pattern) || !isSecret(info, p.secrets)) {
			names = append(names, name)
		}
	}
	return names
}

func splitPaths(outline string) []string {
	return strings.FieldsFunc(outline, func(c rune) bool { return strings.ContainsRune(pathEnds, c) })
}

// outline returns the outlines of the templates, separated by spaces.
func (p *localPaths) outline(templates ...*expr.Template) string {
	var parts []string
	for _, t := range templates {
		parts = append(parts, t.Outline(p.mark))
	}
	return strings.Join(parts, " ")
}

// mark returns the text that replaces a tag in an outline.
func (p *localPaths) mark(tag []string) string {
	value, isVariable := p.vars[tag[0]]
	switch {
	case tag[0] == "else", tag[0] == "end":
		return endMark
	case slices.Contains([]string{"if", "each", "others", "fail"}, tag[0]):
		return blockMark
	case tag[0] == "here" && len(tag) == 1:
		return hereMark
	case tag[0] == "here": // with a filter
		return hereMark + blockMark
	case isVariable && len(tag) == 1:
		return variableMark + value
	}
	return valueMark
}

// checkDeclared returns an error with the line to add, unless the hosts get something for each unclear path.
func (p *localPaths) checkDeclared() error {
	declared := p.declaredCopies()
	hasKey := p.find("copy") != nil
	isCopied := func(name string) bool {
		overlaps := func(entry string) bool { return p.contains(entry, name) || p.contains(name, entry) }
		return slices.Contains(p.plain, name) || slices.ContainsFunc(declared, overlaps)
	}

	var at string
	var missing []string
	for _, u := range p.unclear {
		switch {
		case len(u.matches) == 0 && hasKey, slices.ContainsFunc(u.matches, isCopied):
			continue
		case len(u.matches) == 0:
			missing = append(missing, ".")
		}
		if at == "" {
			at = u.at
		}
		missing = append(missing, u.matches...)
	}
	if len(missing) == 0 {
		return nil
	}

	fix := "add this line"
	if hasKey {
		fix = "replace the key copy with this line"
	}
	if slices.Contains(missing, ".") {
		fix += ", in which . is the whole directory, or list fewer files"
	}

	line := slices.Concat(declared, slices.Compact(slices.Sorted(slices.Values(missing))))
	for i, name := range line {
		if !bareYAML.MatchString(name) {
			line[i] = strconv.Quote(name)
		}
	}
	return fmt.Errorf("%s: the hosts need a local path that is not a plain {{here}}/FILE; %s: copy: [%s]",
		at, fix, strings.Join(line, ", "))
}

// contains reports whether name is dir, or lies below it.
func (p *localPaths) contains(dir, name string) bool {
	below, err := filepath.Rel(p.path(dir), p.path(name))
	return err == nil && filepath.IsLocal(below)
}
