package systemfile

import (
	"errors"
	"fmt"

	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
	"github.com/raftmark/raftmark/loadgen"
)

// compiled holds the parsed templates and conditions of a file. Nil means that the file omits the key.
type compiled struct {
	promise, renewal         *template
	serverVersion, client    *command
	processes, init          []*command
	files                    []nodeFile
	env                      map[string]*template
	form, afterStart         []step
	maintenance              map[string][]step
	requests                 []*request // of all keys
	login                    *request
	expired                  *expr.Expr
	captures                 []string        // the names that the steps and the login capture
	used                     map[string]bool // the names in the keys that affect the servers or the client
	operations               map[loadgen.OpKind]*operation
	textValues               bool // a write needs its values as text, so all writes convert them
	definite, permanent      *expr.Expr
	durable                  *expr.Expr
	hints                    []hint
	ordered                  *expr.Expr
	leader, ready            *request
	leads, follows, caughtUp *expr.Expr
	ca, cert, key            *template
	metrics                  *endpoint
	space                    *spaceQuery
	compiledGRPC
}

type nodeFile struct {
	fileSpec
	text *template
}

// compiler validates a spec and collects the errors.
type compiler struct {
	*File
	errs  []error
	names []string // the names in the expressions that were compiled so far
}

func (f *File) compile() error {
	c := &compiler{File: f}
	c.used = map[string]bool{}
	c.declarations()
	if len(c.errs) == 0 {
		c.node()
		c.load()
		c.roles()
		c.access()
		c.metrics = c.endpoint(c.spec.Metrics)
		c.grpcKeys()
	}
	return errors.Join(c.errs...)
}

func (c *compiler) check(ok bool, field, format string, args ...any) bool {
	if !ok {
		c.errs = append(c.errs, fmt.Errorf("%s: %s", c.at(field), fmt.Sprintf(format, args...)))
	}
	return ok
}

func (c *compiler) between(field string, n, low, high int) {
	c.check(low <= n && n <= high, field, "%d, want %d to %d", n, low, high)
}
