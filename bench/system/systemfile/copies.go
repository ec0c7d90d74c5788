package systemfile

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
)

// The limits of one copied file or directory.
const (
	copyBytesMax = 1 << 30
	copyFilesMax = 2000
)

// Copy is a local file or directory that a host gets.
type Copy struct {
	name     string // relative to the system file
	isDir    bool
	files    []string // absolute
	withheld []string // describes the secrets and links in the directory that the host does not get
}

// String describes the copy, as in "conf/ (files: 2; withheld: link conf/env, secret conf/password)".
func (c Copy) String() string {
	if !c.isDir {
		return c.name
	}

	content := fmt.Sprintf("files: %d", len(c.files))
	if len(c.withheld) > 0 {
		content += "; withheld: " + strings.Join(c.withheld, ", ")
	}
	return fmt.Sprintf("%s/ (%s)", c.name, content)
}

// CopyOptions describe the experiment for which hosts get copies.
type CopyOptions struct {
	// Arms has the variables of each arm that uses the file. They override the file's defaults.
	Arms []map[string]string
	// Secrets are the files that no directory and no relative argument sends to a node; see [File.SecretFiles].
	Secrets []string
	// LoadHost selects the copies of the load host. It also gets those of the nodes' hosts, to pass them on.
	LoadHost bool
}

// Copies returns what a host gets: the entries of the key "copy", each plain {{here}}/FILE, each program with a
// relative path, and each file that is a literal argument of a command in the file's directory. If the file uses
// {{here}} in another way and lacks the key "copy", the error has the line to add.
func (f *File) Copies(o CopyOptions) ([]Copy, error) {
	if f.isBuiltin() {
		return nil, nil
	}

	paths := localPaths{File: f}
	for _, vars := range o.Arms {
		var err error
		if paths.vars, err = f.resolve(vars); err != nil {
			return nil, err
		}

		paths.addNodes(o.Secrets)
		if o.LoadHost {
			paths.addClient()
		}
	}
	if err := paths.checkDeclared(); err != nil {
		return nil, err
	}

	names := slices.Concat(f.declaredCopies(), paths.plain)
	var copies []Copy
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		c, err := f.listFiles(name, o.Secrets)
		if err != nil {
			return nil, fmt.Errorf("%s: %s: %w", f.at("copy"), name, err)
		}
		copies = append(copies, c)
	}
	return copies, nil
}

// SecretFiles returns the paths of the password file and of the client's TLS key, if the file has them.
func (f *File) SecretFiles(vars map[string]string) (paths []string) {
	all, _ := f.resolve(vars)             // Product reports an error
	key, _ := f.key.render(f.sample(all)) // creating a cluster reports an error
	for _, name := range []string{f.passwordFile(), key} {
		if name != "" {
			paths = append(paths, f.path(name))
		}
	}
	return paths
}

func (f *File) passwordFile() string {
	return cmp.Or(f.spec.Credentials, &credentialsSpec{}).PasswordFile
}

func (f *File) declaredCopies() (names []string) {
	for _, name := range f.spec.Copy {
		names = append(names, filepath.Clean(name))
	}
	return names
}

// addNodes adds the paths that the nodes' hosts need.
func (p *localPaths) addNodes(secrets []string) {
	for _, c := range slices.Concat(p.init, p.processes) {
		p.addCommand(c)
	}
	for _, file := range p.files {
		p.addTemplate(file.text)
	}
	for _, name := range slices.Sorted(maps.Keys(p.env)) {
		p.addTemplate(p.env[name])
	}
	for _, name := range p.spec.Requires {
		p.addProgram(name)
	}

	p.addCommandInHere(p.serverVersion, secrets)
	requests := p.controlRequests()
	for _, task := range slices.Sorted(maps.Keys(p.maintenance)) {
		requests = append(requests, requestsOf(p.maintenance[task])...)
	}
	for _, r := range requests {
		if r.kind == kindRun {
			p.addCommandInHere(r.args, secrets)
		}
	}
}

// addClient adds the paths that only the load host needs.
func (p *localPaths) addClient() {
	p.addCommandInHere(p.client, nil) // the load host may have the secrets
	p.addFile(p.spec.Descriptors)
	p.addFile(p.passwordFile())

	relative := *p.File
	relative.here = "." // {{here}}/ca.pem then is a relative path too
	for _, t := range []*template{p.ca, p.cert, p.key} {
		name, _ := t.render(relative.sample(p.vars)) // creating a cluster reports an error
		p.addFile(name)
	}
}

func (p *localPaths) addTemplate(t *template) {
	if t != nil {
		p.addHerePaths(t.at, t.parsed)
	}
}

// addCommand adds a command's program and its uses of {{here}}. It returns the arguments that the nodes give it.
func (p *localPaths) addCommand(c *command) (arguments []expr.Word) {
	if c == nil {
		return nil
	}
	for _, part := range c.parts {
		p.addHerePaths(c.at, part)
	}

	s := p.sample(p.vars)
	for _, node := range s.nodes {
		s.node = node
		if words, _ := c.words(s); len(words) > 0 { // creating a cluster reports an error
			p.addProgram(words[0].Text)
			arguments = append(arguments, words[1:]...)
		}
	}
	return arguments
}

// listFiles lists the regular files of a copy, which may itself be a symbolic link. In a directory, it skips the hidden
// entries, and withholds the secrets and each link whose target is not a file of this copy.
func (f *File) listFiles(name string, secrets []string) (Copy, error) {
	c := Copy{name: name}
	root, err := filepath.EvalSymlinks(f.path(name))
	if err != nil {
		return c, fmt.Errorf("want a file or a directory, relative to the system file: %w", err)
	}

	var bytes int64
	err = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}

		inside := path != root
		hidden := inside && strings.HasPrefix(entry.Name(), ".")
		if hidden && entry.IsDir() {
			return fs.SkipDir
		}
		c.isDir = c.isDir || entry.IsDir()

		info, _ := os.Stat(path) // nil for a broken link
		own := filepath.Join(name, path[len(root):])
		switch {
		case hidden:
		case entry.Type() == fs.ModeSymlink && !isVisibleFileIn(root, path):
			c.withheld = append(c.withheld, "link "+own)
		case info == nil, !info.Mode().IsRegular():
		case inside && isSecret(info, secrets):
			c.withheld = append(c.withheld, "secret "+own)
		default:
			c.files = append(c.files, f.path(own))
			bytes += info.Size()
		}

		if len(c.files) > copyFilesMax || bytes > copyBytesMax {
			return fmt.Errorf("it exceeds %d files or %d MiB; name only what the commands need, or install it on the hosts",
				copyFilesMax, copyBytesMax>>20)
		}
		return nil
	})
	return c, err
}

// isVisibleFileIn reports whether a link resolves to a regular file below root, with no hidden name between them.
func isVisibleFileIn(root, link string) bool {
	target, err := filepath.EvalSymlinks(link)
	below, isBelow := strings.CutPrefix(target, root)
	if err != nil || !isBelow || !strings.HasPrefix(below, "/") || strings.Contains(below, "/.") {
		return false
	}

	info, err := os.Stat(target)
	return err == nil && info.Mode().IsRegular()
}

// isSecret reports whether a file is one of the secrets, under any name.
func isSecret(file fs.FileInfo, secrets []string) bool {
	return slices.ContainsFunc(secrets, func(path string) bool {
		secret, err := os.Stat(path)
		return err == nil && os.SameFile(file, secret)
	})
}
