package systemfile

import (
	"errors"

	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
	"github.com/raftmark/raftmark/internal/choice"
)

func (c *compiler) condition(field, source string, names use) *expr.Expr {
	if source == "" {
		return nil
	}
	e, err := expr.Parse(choice.Match(source, "true", "false"), c.known(names)) // YAML also allows True
	c.check(err == nil, field, "%v", err)
	return e
}

func (c *compiler) template(field, source string, names use) *template {
	if source == "" {
		return nil
	}
	t, err := expr.ParseTemplate(source, c.known(names))
	c.check(err == nil, field, "%v", err)
	return &template{parsed: t, at: c.at(field)}
}

// words compiles a list of arguments.
func (c *compiler) words(field string, s commandSpec, names use) *command {
	cmd := &command{at: c.at(field), split: s.list == nil}
	before := len(c.errs)
	sources := s.list
	if cmd.split {
		sources = []string{s.withoutComments(c.doc)}
	}

	for _, source := range sources {
		t, err := expr.ParseTemplate(source, c.known(names))
		if !c.check(err == nil, field, "%v", err) {
			break
		}
		cmd.parts = append(cmd.parts, t)
	}

	if len(c.errs) == before {
		if _, err := cmd.render(c.sample(c.Vars())); err != nil && !errors.As(err, new(*expr.Failure)) {
			c.errs = append(c.errs, err)
		}
	}
	return cmd
}

// command compiles the arguments of a process.
func (c *compiler) command(field string, s commandSpec, names use) *command {
	if !s.given() {
		return nil
	}
	before := len(c.errs)
	cmd := c.words(field, s, names)
	cmd.process = true
	if len(c.errs) == before {
		if _, err := cmd.render(c.sample(c.Vars())); errors.Is(err, expr.ErrShell) {
			c.errs = append(c.errs, err)
		}
	}
	return cmd
}
