package systemfile

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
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
func (c *cluster) checkPrograms(h *product.Host, p plan) error {
	own, _ := program.Path() // after an error, the path is empty and passes the check
	s := c.sample(c.vars)
	names, _ := c.programs(s)
	if h != nil {
		own = h.Raftmark
		s.on = h
		names, _ = c.programsOf(s, c.nodeCommands(), c.spec.Requires)
	}

	names = slices.DeleteFunc(names, func(name string) bool { return name == own })
	indirect := slices.Clone(p.files)
	for _, process := range p.processes {
		indirect = append(indirect, process.Args...)
	}

	if slices.ContainsFunc(indirect, regexp.MustCompile(regexp.QuoteMeta(own)+`($|[\s"'])`).MatchString) {
		names = append(names, own)
	}

	if err := nodehost.CheckUnchanged(context.Background(), h, c.watch, names); err != nil {
		return fmt.Errorf("%s: %w", c.source, err)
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
		err = c.checkPrograms(n.On, p)
	}
	if err != nil {
		return nil, err
	}

	wasEmpty, err := nodehost.Prepare(context.Background(), n.On, c.directory(n, p))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.source, err)
	}

	for i := 0; (s.firstStart || wasEmpty) && i < len(p.init); i++ {
		r := &request{field: fmt.Sprintf("init[%d]", i), kind: kindRun}
		x := exchange{scope: s, request: r, sent: driver.Request{Args: p.init[i]}}
		ctx, cancel := context.WithTimeout(context.Background(), c.within)
		err := x.send(ctx, nodehost.Command{On: n.On, Dir: n.Dir, Env: p.env, User: c.spec.User})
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

// directory returns a node's directory with its rendered files.
func (c *cluster) directory(n product.Node, p plan) nodehost.Directory {
	d := nodehost.Directory{Path: n.Dir, User: c.spec.User}
	for i, file := range c.files {
		mode := fs.FileMode(0o644)
		if c.password != "" && strings.Contains(p.files[i], c.password) {
			mode = 0o600
		}
		d.Files = append(d.Files, nodehost.File{
			Path: file.Path,
			Data: []byte(p.files[i]),
			Mode: mode,
			Once: file.Once,
		})
	}
	return d
}
