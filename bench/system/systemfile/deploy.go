package systemfile

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
)

// Deploy prepares a remote host to run nodes. It sends the result of [File.Copies], checks that the nodes' programs
// are installed, and returns the server's version on that host.
func (f *File) Deploy(ctx context.Context, h *product.Host, vars map[string]string, copies []Copy) (string, error) {
	all, err := f.resolve(vars)
	if err != nil {
		return "", err
	}

	if h.Listen != "" && h.Listen != h.Address && !f.Uses(listen) {
		return "", fmt.Errorf("%s: host %s has no address %s, so its node must listen on a different address than "+
			"the one it advertises: bind {{listen}} or {{PORT.listen}}", f.source, h.Name, h.Address)
	}

	s := f.sample(all)
	s.on = h
	if err := f.install(ctx, s, f.nodeCommands(), f.spec.Requires, copies); err != nil {
		return "", err
	}
	if err := f.checkUser(ctx, h); err != nil {
		return "", err
	}

	version, err := f.findVersion(ctx, s)
	if err != nil {
		return "", fmt.Errorf("system %s on host %s: %w", f.Name, h.Name, err)
	}
	return cmp.Or(version, product.VersionUnknown), nil
}

// DeployClient prepares the load host to run the benchmark. It sends the system file and the result of
// [File.Copies], and checks that the client is installed. It returns the argument for [Load] on that host.
func (f *File) DeployClient(
	ctx context.Context, h *product.Host, vars map[string]string, copies []Copy,
) (string, error) {
	all, err := f.resolve(vars)
	if err != nil {
		return "", err
	}

	s := f.sample(all)
	s.on = h
	if err := f.install(ctx, s, []*command{f.client}, nil, copies); err != nil || f.isBuiltin() {
		return f.source, err
	}

	// The text is sent instead of the file, which may be a pipe.
	own := nodehost.File{Path: filepath.Base(f.source), Data: f.doc.Text, Mode: 0o600}
	_, err = nodehost.Prepare(ctx, h, nodehost.Directory{Path: h.Mirror(f.here), Files: []nodehost.File{own}})
	return h.Mirror(filepath.Join(f.here, own.Path)), err
}

// CheckClient returns an error if this host lacks the program of the file's client process.
func (f *File) CheckClient(ctx context.Context, vars map[string]string) error {
	all, err := f.resolve(vars)
	if err != nil {
		return err
	}
	return f.checkInstalled(ctx, f.sample(all), []*command{f.client}, nil)
}

// PasswordEnv returns the name of the environment variable that holds the password, or "".
func (f *File) PasswordEnv() string {
	return cmp.Or(f.spec.Credentials, &credentialsSpec{}).PasswordEnv
}

func (f *File) isBuiltin() bool { return slices.Contains(Builtin(), f.source) }

// install sends the copies to the host of s, and checks the programs there.
func (f *File) install(ctx context.Context, s scope, commands []*command, required []string, copies []Copy) error {
	dirs := []string{f.here}
	for _, c := range copies {
		if c.isDir { // it may have no files
			dirs = append(dirs, f.path(c.name))
		}
		for _, name := range c.files {
			if err := s.on.Copy(ctx, name, s.on.Mirror(name)); err != nil {
				return fmt.Errorf("%s: %w", f.source, err)
			}
		}
	}

	for _, dir := range dirs {
		if _, err := nodehost.Prepare(ctx, s.on, nodehost.Directory{Path: s.on.Mirror(dir)}); err != nil {
			return err
		}
	}
	return f.checkInstalled(ctx, s, commands, required)
}

// checkInstalled returns an error if the host of s lacks the program of a command, or a required one.
func (f *File) checkInstalled(ctx context.Context, s scope, commands []*command, required []string) error {
	programs, positions := f.programsOf(s, commands, required)
	missing, err := nodehost.Missing(ctx, s.on, programs)
	if err != nil || len(missing) == 0 {
		return err
	}

	p := product.Product{Name: f.Name, Install: f.spec.Install}
	return fmt.Errorf("%s: %w", positions[missing[0]], p.NotInstalled(s.on, missing))
}

// checkUser returns an error if the file's user cannot run a process in the agent's directory.
func (f *File) checkUser(ctx context.Context, h *product.Host) error {
	if f.spec.User == "" {
		return nil
	}

	dir := filepath.Join(h.Dir, "user-"+f.Name)
	if _, err := nodehost.Prepare(ctx, h, nodehost.Directory{Path: dir, User: f.spec.User, Through: h.Dir}); err != nil {
		return fmt.Errorf("%s: %w", f.Position("user"), err)
	}

	probe := nodehost.Command{On: h, Dir: dir, User: f.spec.User}
	if _, err := probe.Send(ctx, driver.Request{Args: []string{"true"}}); err != nil {
		return fmt.Errorf("%s: user %s cannot enter %s; give the host another directory, as in %s:/var/tmp: %w",
			f.Position("user"), f.spec.User, h.Dir, h.Name, err)
	}
	return nil
}
