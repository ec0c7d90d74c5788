package systemfile

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/internal/redact"
	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/loadgen"
)

// formatVersion is the newest version of the file format.
const formatVersion = 1

var wholeNumber = regexp.MustCompile(`^-?\d+$`)

//go:embed builtin/*.yaml
var builtin embed.FS

// File is a valid system file. It is safe for concurrent use.
type File struct {
	// Name is the system's name in results.
	Name string

	source string // the file's name in errors
	here   string // the directory that contains the file
	doc    *textfile.Document
	spec   spec
	// server and build are set by WithServer: server is the name of the server program in the file's commands, and build
	// is the path of the executable that replaces it.
	server, build string
	// watch covers all clusters of the file, so that every arm and run starts the same programs.
	watch *program.Watch
	found *sync.Map // from a search to the path of its program
	compiled
}

// Builtin returns the names of the embedded files, sorted.
func Builtin() (names []string) {
	entries, _ := builtin.ReadDir("builtin") // reading an embedded directory cannot fail
	for _, entry := range entries {
		names = append(names, strings.TrimSuffix(entry.Name(), ".yaml"))
	}
	return names
}

// Load returns the embedded file of that name, or else reads the file at that path.
func Load(nameOrPath string) (*File, error) {
	if slices.Contains(Builtin(), nameOrPath) {
		raw, err := builtin.ReadFile("builtin/" + nameOrPath + ".yaml")
		if err != nil {
			return nil, err
		}
		return Parse(nameOrPath, raw)
	}

	raw, err := textfile.Read(nameOrPath)
	if errors.Is(err, fs.ErrNotExist) {
		if name := choice.Match(nameOrPath, Builtin()...); name != nameOrPath { // a file of that name takes precedence
			return Load(name)
		}
		return nil, fmt.Errorf("system %q is neither a file nor one of %s", nameOrPath, strings.Join(Builtin(), ", "))
	}
	if err != nil {
		return nil, err
	}

	return Parse(nameOrPath, raw)
}

// Parse parses the content of the system file at path. It reports each invalid value on one line.
func Parse(path string, raw []byte) (*File, error) {
	here, err := filepath.Abs(filepath.Dir(path))
	if err != nil {
		return nil, err
	}

	f := &File{source: path, here: here, watch: new(program.Watch), found: new(sync.Map)}
	if f.doc, err = textfile.Load(raw, formatVersion, &f.spec); err != nil {
		return nil, decodeError(path, raw, err)
	}

	f.Name = f.spec.Name
	if err := f.compile(); err != nil {
		return nil, err
	}
	return f, nil
}

// decodeError adds the position to an error of package textfile, and a hint if quotes may be missing.
func decodeError(path string, raw []byte, err error) error {
	line := textfile.ErrorLine(err)
	lines := strings.Split(string(textfile.Decode(raw)), "\n")
	hint := ""
	if line >= 1 && line <= len(lines) && strings.Contains(lines[line-1], "{{") &&
		!errors.Is(err, textfile.ErrUnknownKey) {
		hint = " (a value needs quotes if it starts with {{, or contains {{ within [ ] or { })"
	}
	return fmt.Errorf("%s: %w%s", textfile.Position(path, line), err, hint)
}

// Text returns the file's content, including any secrets.
func (f *File) Text() []byte { return slices.Clone(f.doc.Text) }

// Title returns the system's name in reports.
func (f *File) Title() string { return cmp.Or(f.spec.Title, f.Name) }

// Password returns the password of the file's credentials, or "" if there is none or it cannot be read.
func (f *File) Password() (password string) {
	if login := f.spec.Credentials; login != nil {
		password, _ = f.readPassword(*login) // creating a cluster reports the error
	}
	return password
}

// Secrets adds to r the file's password, and the secrets in its text and in vars. It omits a short password, because
// masking a word such as "bench" in a command line would reveal it.
func (f *File) Secrets(r redact.Redactor, vars map[string]string) redact.Redactor {
	if password := f.Password(); len(password) >= redact.DistinctMin {
		r = r.With(password)
	}
	return r.WithYAML(f.doc.Text).WithPairs(vars)
}

// Vars returns the file's variables with their defaults.
func (f *File) Vars() map[string]string {
	vars := map[string]string{}
	for name, v := range f.spec.Vars {
		vars[name] = v.value
	}
	return vars
}

// Uses reports whether a variable affects the servers or the client.
func (f *File) Uses(variable string) bool { return f.used[variable] }

// Nodes returns the size of the cluster, or 0 if the file omits it.
func (f *File) Nodes() int { return *cmp.Or(f.spec.Nodes, new(int)) }

// Ports returns the names of a node's ports.
func (f *File) Ports() []string { return slices.Clone(f.spec.Ports) }

// Driver returns the name of the file's driver: "http", "grpc", "resp" or "process". vars override the defaults of the
// file's variables.
func (f *File) Driver(vars map[string]string) string {
	if f.client != nil {
		return "process"
	}

	b := binding{File: f}
	b.viaGateway, _ = f.usesGateway(vars) // creating a cluster reports the error
	return b.kindOf(f.operations[loadgen.Set].request)
}

// Supports reports whether the file's driver can execute operations of a kind.
func (f *File) Supports(kind loadgen.OpKind) bool {
	return f.operations[kind] != nil || (f.client != nil && kind != loadgen.Incr)
}

// HasCAS reports whether the file has a cas request, or declares that its client process implements one.
func (f *File) HasCAS() bool { return f.spec.CAS != nil }

// Spelling returns the value in a variable's one_of that equals value in any letter case, or else value.
func (f *File) Spelling(name, value string) string {
	return choice.Match(value, f.spec.Vars[name].oneOf...)
}

// resolve returns the defaults, overridden by vars.
func (f *File) resolve(vars map[string]string) (map[string]string, error) {
	all := f.Vars()
	for _, name := range slices.Sorted(maps.Keys(vars)) {
		v, ok := f.spec.Vars[name]
		value := f.Spelling(name, vars[name])
		switch {
		case !ok && len(all) == 0:
			return nil, fmt.Errorf("%s: unknown variable %q: the file has no vars", f.source, name)
		case !ok:
			return nil, fmt.Errorf("%s: unknown variable %q, want one of %s", f.source, name,
				strings.Join(slices.Sorted(maps.Keys(all)), ", "))
		case v.oneOf != nil && !slices.Contains(v.oneOf, value):
			return nil, fmt.Errorf("%s: %s: %q, want one of %s", f.source, name, value, strings.Join(v.oneOf, ", "))
		case v.oneOf == nil && wholeNumber.MatchString(v.value) && !wholeNumber.MatchString(value):
			return nil, fmt.Errorf("%s: %s: %q, want a whole number such as %s", f.source, name, value, v.value)
		}
		all[name] = value
	}

	return all, nil
}
