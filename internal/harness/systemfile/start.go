package systemfile

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/raftmark/raftmark/internal/harness/driver"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/program"
)

// plan holds the rendered files and commands of a node.
type plan struct {
	env       []string
	files     []string
	init      [][]string
	processes []product.Command
}

func (c *cluster) plan(s scope) (p plan, err error) {
	if p.env, err = c.environment(s); err != nil {
		return p, err
	}

	for _, file := range c.files {
		text, err := file.text.render(s)
		if err != nil {
			return p, err
		}
		p.files = append(p.files, text)
	}

	for i, cmd := range slices.Concat(c.init, c.processes) {
		args, err := cmd.render(s)
		if err != nil {
			return p, err
		}
		if i < len(c.init) {
			p.init = append(p.init, args)
		} else {
			process := product.Command{Program: args[0], Args: args[1:], Env: p.env, User: c.spec.User}
			p.processes = append(p.processes, process)
		}
	}

	return p, nil
}

// environment renders the file's "env" section. For servers that were already running, it omits the variables that need
// a node's directory or an unknown port.
func (c *cluster) environment(s scope) (env []string, err error) {
	for _, name := range slices.Sorted(maps.Keys(c.env)) {
		value, err := c.env[name].render(s)
		if err == nil {
			env = append(env, name+"="+value)
		} else if s.node.Dir != "" {
			return nil, err
		}
	}
	return env, nil
}

// checkPrograms returns an error if one of the file's programs has changed since an earlier start. This program is
// exempt, because its running image is started, unless a script or a wrapper starts it by its path.
func (c *cluster) checkPrograms(p plan) error {
	own, _ := program.Path() // after an error, the path is empty and passes the check
	names, _ := c.programs(c.sample(c.vars))
	names = slices.DeleteFunc(names, func(name string) bool { return name == own })
	indirect := slices.Clone(p.files)
	for _, process := range p.processes {
		indirect = append(indirect, process.Args...)
	}

	if slices.ContainsFunc(indirect, regexp.MustCompile(regexp.QuoteMeta(own)+`($|[\s"'])`).MatchString) {
		names = append(names, own)
	}

	for _, name := range names {
		if err := c.watch.Check(name); err != nil {
			return fmt.Errorf("%s: %w", c.source, err)
		}
	}
	return nil
}

// Commands implements [product.Cluster]. It writes the node's files, and runs the init commands before the first start
// and after the directory was wiped.
func (c *cluster) Commands(n product.Node) ([]product.Command, error) {
	s := c.scope(n)
	c.mu.Lock()
	s.firstStart = c.starts[n.ID] == 0
	c.mu.Unlock()

	p, err := c.plan(s)
	if err == nil {
		err = c.checkPrograms(p)
	}
	if err != nil {
		return nil, err
	}

	owner, err := c.owner()
	if err == nil {
		err = chown(n.Dir, owner)
	}
	if err != nil {
		return nil, err
	}

	entries, err := os.ReadDir(n.Dir)
	if err != nil {
		return nil, err
	}

	for i, file := range c.files {
		if err := c.writeFile(n, file.fileSpec, p.files[i], owner); err != nil {
			return nil, err
		}
	}

	for i := 0; (s.firstStart || len(entries) == 0) && i < len(p.init); i++ {
		r := &request{field: fmt.Sprintf("init[%d]", i), kind: kindRun}
		x := exchange{scope: s, request: r, sent: driver.Request{Args: p.init[i]}}
		ctx, cancel := context.WithTimeout(context.Background(), c.within)
		err := x.send(ctx, driver.Command{Dir: n.Dir, Env: p.env, User: owner})
		cancel()
		if err == nil {
			err = x.check()
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.Position(r.field), x.failure(err))
		}
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	c.starts[n.ID]++
	delete(c.progress, n.ID)
	return p.processes, nil
}

// writeFile writes and syncs a file, so that a power loss does not truncate it.
func (c *cluster) writeFile(n product.Node, file fileSpec, text string, owner *syscall.Credential) error {
	name, flags, mode := n.Path(file.Path), os.O_WRONLY|os.O_CREATE|os.O_TRUNC, fs.FileMode(0o644)
	if file.Once {
		flags |= os.O_EXCL
	}
	if c.password != "" && strings.Contains(text, c.password) {
		mode = 0o600
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}

	out, err := os.OpenFile(name, flags, mode)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}

	_, err = out.WriteString(text)
	err = errors.Join(err, out.Sync(), out.Close())
	for path := filepath.Clean(file.Path); err == nil && path != "."; path = filepath.Dir(path) {
		err = chown(n.Path(path), owner)
	}
	return err
}

// owner returns the user that runs the nodes, or nil for the user of this process.
func (c *cluster) owner() (*syscall.Credential, error) {
	if c.spec.User == "" || os.Getuid() != 0 {
		return nil, nil
	}
	found, err := user.Lookup(c.spec.User)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.source, err)
	}
	uid, errUID := strconv.ParseUint(found.Uid, 10, 32)
	gid, errGID := strconv.ParseUint(found.Gid, 10, 32)
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, errors.Join(errUID, errGID)
}

func chown(name string, owner *syscall.Credential) error {
	if owner == nil {
		return nil
	}
	return os.Lchown(name, int(owner.Uid), int(owner.Gid))
}
