package systemfile

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// hereMark replaces {{here}} while the templates are searched for paths.
const hereMark = "/raftmark-here-mark"

// openPathMark replaces the slash before a condition that continues a path. It is equivalent to that slash, and unlike
// /./ it does not occur in ordinary paths.
const openPathMark = "/.///./"

// pathEnds are the characters that can follow a path in a command or a configuration file.
const pathEnds = " \t\r\n\"'`,;:()<>|&]}="

// references collects the local files that rendered templates name. It ignores errors of the templates, which a
// cluster reports before it starts.
type references struct {
	*File
	paths    map[string]bool
	searched map[string]bool // the texts after {{here}}
}

// guessesMax limits the number of names of which all combinations are tried. Further ones count as false.
const guessesMax = 10

// guesses gives values to has_env and is_script, as some host may have them.
type guesses struct {
	names  []string // in the order of their first use
	values int      // one bit per name
}

func (g *guesses) lookup(name string) bool {
	if !slices.Contains(g.names, name) {
		g.names = append(g.names, name)
	}
	return g.values>>slices.Index(g.names, name)&1 == 1
}

var (
	versionTag = regexp.MustCompile(`\{\{[^}]*\bversion\b[^}]*}}`)
	openPath   = regexp.MustCompile(`/(\{\{\s*if\b[^}]*}}[^{\\` + regexp.QuoteMeta(pathEnds) + `])`)
	numbers    = regexp.MustCompile(`\d+(\.\d+)*`)
)

// versionsToTry returns versions below, at and above each one in a condition or a variable. The version can also be
// absent, because the cluster may be a running one, or its server may print no number.
func (f *File) versionsToTry(vars map[string]string) []string {
	if f.serverVersion == nil {
		return []string{""}
	}

	versions := []string{"", "0.0.1"}
	texts := slices.AppendSeq(versionTag.FindAllString(string(f.text), -1), maps.Values(vars))
	unescaped := strings.ReplaceAll(strings.Join(texts, " "), `\`, "") // a pattern has 3\.5
	for _, named := range numbers.FindAllString(unescaped, -1) {
		versions = append(versions, named, named+".1")
	}
	return slices.Compact(slices.Sorted(slices.Values(versions)))
}

// collect calls visit for the first and the later starts of each node, and returns the absolute paths that it adds. It
// covers every version and environment, because the load host gets the files before it connects to the nodes' hosts.
func (f *File) collect(vars map[string]string, nodes int, visit func(references, scope)) []string {
	if f.isBuiltin() {
		return nil
	}

	f = f.withOpenPathsMarked()
	marked := *f
	marked.here = hereMark
	marked.spec.Nodes = &nodes
	s := marked.sample(vars)
	s.versions = map[int]string{}

	r := references{File: f, paths: map[string]bool{}, searched: map[string]bool{}}
	for _, version := range f.versionsToTry(vars) {
		for _, n := range s.nodes {
			s.versions[n.ID] = version
		}
		for s.guesses = new(guesses); s.guesses.values < 1<<min(len(s.guesses.names), guessesMax); s.guesses.values++ {
			r.eachStart(s, visit)
		}
	}
	return slices.Sorted(maps.Keys(r.paths))
}

// withOpenPathsMarked returns a copy in which each DIR/{{if ...}}NAME has [openPathMark] after DIR. The paths stay
// the same, but one whose branch is empty ends with the mark, so the search does not take it for DIR.
func (f *File) withOpenPathsMarked() *File {
	other := *f
	if parsed, err := Parse(f.source, openPath.ReplaceAll(f.text, []byte(openPathMark+"${1}"))); err == nil {
		other.compiled = parsed.compiled
	}
	return &other
}

func (r references) eachStart(s scope, visit func(references, scope)) {
	for _, s.node = range s.nodes {
		for _, s.firstStart = range []bool{true, false} {
			for _, t := range r.env {
				r.template(t, s)
			}
			visit(r, s)
		}
	}
}

// nodeFiles returns the files that the nodes' hosts need. The load host needs them too, to pass them on.
func (f *File) nodeFiles(vars map[string]string, nodes int) []string {
	return f.collect(vars, nodes, func(r references, s scope) {
		for _, c := range slices.Concat(r.init, r.processes) {
			r.command(c, s, false)
		}
		for _, file := range r.files {
			r.template(file.text, s)
		}
		for _, name := range r.spec.Requires {
			r.program(name)
		}

		r.command(r.serverVersion, s, true)
		tasks := slices.Collect(maps.Values(r.maintenance))
		for _, request := range slices.Concat(r.controlRequests(), requestsOf(tasks...)) {
			if request.kind == kindRun {
				r.command(request.args, s, true)
			}
		}
	})
}

// clientFiles returns the files that only the load host needs.
func (f *File) clientFiles(vars map[string]string, nodes int) []string {
	return f.collect(vars, nodes, func(r references, s scope) {
		r.command(r.client, s, true)
		r.file(r.spec.Descriptors)
		r.file(cmp.Or(r.spec.Credentials, &credentialsSpec{}).PasswordFile)

		for _, t := range []*template{r.ca, r.cert, r.key} {
			name, _ := t.render(s)
			r.text(name)
			r.file(name)
		}
	})
}

func (r references) template(t *template, s scope) {
	r.text(withoutOpenPath(t.render(s)))
}

// withoutOpenPath prevents a text from naming a directory if an error has cut it off after DIR/ or {{here}}.
func withoutOpenPath(text string, err error) string {
	if err != nil && (strings.HasSuffix(text, "/") || strings.HasSuffix(text, hereMark)) {
		return text + "\x00" // no file has this name
	}
	return text
}

// command adds a command's program and the paths in its arguments. inHere says that it runs in the file's directory,
// where each of its words can be a relative path.
func (r references) command(c *command, s scope, inHere bool) {
	if c == nil {
		return
	}

	words, err := c.words(s)
	for i, w := range words {
		if c.split && i == len(words)-1 { // a list omits the word that failed
			w.Text = withoutOpenPath(w.Text, err)
		}
		r.text(w.Text)
		if i == 0 {
			r.program(w.Text)
		} else if inHere {
			r.file(w.Text)
			for _, part := range strings.FieldsFunc(w.Text, func(c rune) bool { return strings.ContainsRune(pathEnds, c) }) {
				r.file(part)
			}
		}
	}
}

// program adds a program that is given as a relative path.
func (r references) program(name string) {
	if strings.Contains(name, "/") {
		r.file(name)
	}
}

// file adds a relative path if it names a file. A directory counts only as ./NAME, because most words are not paths.
func (r references) file(name string) {
	if filepath.IsAbs(name) || strings.HasSuffix(name, openPathMark) {
		return
	}

	info, err := os.Stat(r.here + "/" + name) // not cleaned, as in [references.text]
	if err == nil && (info.Mode().IsRegular() || strings.HasPrefix(name, "./")) {
		r.paths[r.path(name)] = true
	}
}

// text adds each path that starts with {{here}}. A name can contain spaces, so the longest path that exists counts.
// DIR/*, as in a Java class path, names the directory.
func (r references) text(text string) {
	const pathBytesMax = 4096

	for _, rest := range strings.Split(text, hereMark)[1:] {
		rest, _, _ = strings.Cut(rest, "\n")
		if r.searched[rest] {
			continue
		}
		r.searched[rest] = true

		for end := min(len(rest), pathBytesMax); end >= 0; end = strings.LastIndexAny(rest[:end], pathEnds) {
			// Cleaning the name first would let the ../ of a later word remove the words before it.
			name := r.here + strings.TrimSuffix(rest[:end], "/*")
			if _, err := os.Stat(name); err == nil {
				if !strings.HasSuffix(rest[:end], openPathMark) {
					r.paths[filepath.Clean(name)] = true
				}
				break
			}
		}
	}
}
