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
	withheld []string // the secret files in the directory, relative to the system file
}

// String describes the copy, as in "conf/ (files: 2, without conf/password)".
func (c Copy) String() string {
	if !c.isDir {
		return c.name
	}

	content := fmt.Sprintf("files: %d", len(c.files))
	if len(c.withheld) > 0 {
		content += ", without " + strings.Join(c.withheld, " and ")
	}
	return fmt.Sprintf("%s/ (%s)", c.name, content)
}

// CopyOptions describe the experiment for which hosts get copies.
type CopyOptions struct {
	// Arms has the variables of each arm that uses the file. They override the file's defaults.
	Arms []map[string]string
	// Secrets are the files that no directory carries; see [File.SecretFiles].
	Secrets []string
	// LoadHost selects the copies of the load host. It also gets those of the nodes' hosts, to pass them on.
	LoadHost bool
}

// Copies returns what a host gets: the entries of the key "copy", each plain {{here}}/FILE, and each program with a
// relative path. If the file names another local path that "copy" omits, the error has the line to add.
func (f *File) Copies(o CopyOptions) ([]Copy, error) {
	if f.isBuiltin() {
		return nil, nil
	}

	paths := localPaths{File: f, secrets: o.Secrets}
	for _, vars := range o.Arms {
		var err error
		if paths.vars, err = f.resolve(vars); err != nil {
			return nil, err
		}

		paths.addNodes()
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
func (p *localPaths) addNodes() {
	for _, c := range slices.Concat(p.init, p.processes) {
		p.addCommand(c, false)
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

	p.addCommand(p.serverVersion, true)
	requests := p.controlRequests()
	for _, task := range slices.Sorted(maps.Keys(p.maintenance)) {
		requests = append(requests, requestsOf(p.maintenance[task])...)
	}
	for _, r := range requests {
		if r.kind == kindRun {
			p.addCommand(r.args, true)
		}
	}
}

// addClient adds the paths that only the load host needs.
func (p *localPaths) addClient() {
	p.addCommand(p.client, true)
	p.addFile(p.spec.Descriptors)
	p.addFile(p.passwordFile())

	relative := *p.File
	relative.here = "." // {{here}}/ca.pem then is a relative path too
	for _, t := range []*template{p.ca, p.cert, p.key} {
		name, _ := t.render(relative.sample(p.vars)) // creating a cluster reports an error
		p.addFile(name)
	}
}

// listFiles lists the regular files of a copy. It follows symbolic links to files. In a directory, it skips the hidden
// entries and the secrets.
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
		case hidden, info == nil, !info.Mode().IsRegular():
		case inside && isSecret(info, secrets):
			c.withheld = append(c.withheld, own)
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

// isSecret reports whether a file is one of the secrets, under any name.
func isSecret(file fs.FileInfo, secrets []string) bool {
	return slices.ContainsFunc(secrets, func(path string) bool {
		secret, err := os.Stat(path)
		return err == nil && os.SameFile(file, secret)
	})
}
