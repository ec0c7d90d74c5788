package systemfile

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
)

var (
	// hereTag matches {{here}}. Its group is a filter.
	hereTag = regexp.MustCompile(`\{\{\s*here\s*(\|.*?)?\}\}`)
	// pathText matches the text after it. Its groups are a closing quote, the literal path, and a rest that is not
	// literal: a tag, a shell variable, a wildcard or an escaped space. The end of a branch ends the path.
	pathText = regexp.MustCompile(`^(["']?)(/[^\s"'\x60,;:=()<>|&\]}\\{$*?[]*)?` +
		`(?:\{\{\s*(?:else|end)[\s}]|([{$*?[]|\\ ))?`)
	// quotedPath matches a path that has spaces or punctuation, up to the closing quote or the end of the line.
	quotedPath = regexp.MustCompile(`^/[^"'\n]*`)
	bareYAML   = regexp.MustCompile(`^[A-Za-z_.][\w./-]*$`)
)

// localPaths collects the local paths that a system file names, relative to that file.
type localPaths struct {
	*File
	vars map[string]string

	plain   []string // the files to copy
	entries []string // the suggested entries of the key "copy", for all other paths
	firstAt string   // the position of the first of those paths
}

// addFile adds a relative path as plain, if it names a regular file.
func (p *localPaths) addFile(name string) {
	if info, err := os.Stat(p.path(name)); err == nil && info.Mode().IsRegular() && !filepath.IsAbs(name) {
		p.plain = append(p.plain, filepath.Clean(name))
	}
}

// addProgram adds a program, unless it is searched on PATH.
func (p *localPaths) addProgram(name string) {
	if strings.Contains(name, "/") {
		p.addFile(name)
	}
}

// addCommandInHere adds a command that runs in the file's directory, with the files that its literal arguments name.
// A secret among them needs an entry.
func (p *localPaths) addCommandInHere(c *command, secrets []string) {
	for _, w := range p.addCommand(c) {
		switch info, err := os.Stat(p.path(w.Text)); {
		case err != nil, !w.IsLiteral(), filepath.IsAbs(w.Text):
		case isSecret(info, secrets):
			p.suggestEntry(c.at, w.Text)
		default:
			p.addFile(w.Text)
		}
	}
}

// addHerePaths adds each use of {{here}} in a template, in all branches.
func (p *localPaths) addHerePaths(at string, t *expr.Template) {
	source := t.Source()
	for _, tag := range hereTag.FindAllStringSubmatchIndex(source, -1) {
		rest := source[tag[1]:]
		groups := pathText.FindStringSubmatch(rest)
		name := "." + groups[2]
		isPlain := tag[2] < 0 && groups[1] == ""

		whole := "." + quotedPath.FindString(rest)
		if _, err := os.Stat(p.path(whole)); err == nil && whole != "." {
			name = whole
		} else if groups[3] != "" {
			name = filepath.Dir(name)
			isPlain = false
		}

		switch info, err := os.Stat(p.path(name)); {
		case err != nil: // an output file
		case isPlain && info.Mode().IsRegular():
			p.addFile(name)
		default:
			p.suggestEntry(at, name)
		}
	}
}

// suggestEntry records that a path needs the key "copy". A placeholder replaces a path that contains the whole
// directory of the system file.
func (p *localPaths) suggestEntry(at, name string) {
	name = filepath.Clean(name)
	if below, err := filepath.Rel(p.path(name), p.here); err == nil && filepath.IsLocal(below) {
		name = "FILE"
	} else if !bareYAML.MatchString(name) {
		name = strconv.Quote(name)
	}

	p.entries = append(p.entries, name)
	p.firstAt = cmp.Or(p.firstAt, at)
}

// checkDeclared returns an error with the line to add, if the file needs the key "copy" and lacks it.
func (p *localPaths) checkDeclared() error {
	if len(p.entries) == 0 || p.find("copy") != nil {
		return nil
	}

	fix := "add this line"
	if slices.Contains(p.entries, "FILE") {
		fix += ", with the files that they need (or none) in place of FILE"
	}
	return fmt.Errorf("%s: the hosts need a local path that is not a plain {{here}}/FILE; %s: copy: [%s]",
		p.firstAt, fix, strings.Join(slices.Compact(slices.Sorted(slices.Values(p.entries))), ", "))
}
