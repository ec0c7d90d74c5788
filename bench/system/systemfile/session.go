package systemfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/raftmark/raftmark/bench/system/product"
)

const (
	// secretBytesMin is the length from which a captured value is masked. Masking a value such as "1" would garble errors.
	secretBytesMin = 4
	// secretsMax limits the number of masked values, which include the expired ones.
	secretsMax = 256
)

var (
	// errExpired is the error of a request whose reply meets "login.expired".
	errExpired = errors.New("the login has expired")
	// wrongPassword lists the HTTP statuses with which servers reject a login.
	wrongPassword = []int{http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden}
	// wrongPasswordGRPC lists their equivalents: INVALID_ARGUMENT, UNAUTHENTICATED and PERMISSION_DENIED.
	wrongPasswordGRPC = []int{3, 16, 7}
)

// session holds the values that a cluster's requests have captured. They exist only in memory. The nil session has a
// dummy for every value.
type session struct {
	latest    atomic.Pointer[captured]
	mu        sync.Mutex    // serializes the updates of latest
	loggingIn chan struct{} // has an element while a login is in progress
}

// captured is one version of a session's values.
type captured struct {
	values   map[string]string
	secrets  []string // oldest first
	masker   *strings.Replacer
	loggedIn bool
	expired  atomic.Bool // a server has rejected the values of the login
}

func (s *session) current() *captured {
	if s == nil {
		return nil
	}
	return s.latest.Load()
}

func (s *session) lookup(name string) (value string, ok bool) {
	if now := s.current(); now != nil {
		value, ok = now.values[name]
		return value, ok
	}
	return "dummy", s == nil
}

func (s *session) hide(text string) string {
	if now := s.current(); now != nil {
		return now.masker.Replace(text)
	}
	return text
}

func (s *session) store(values map[string]string, login bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := cmp.Or(s.current(), &captured{})
	next := &captured{values: map[string]string{}, loggedIn: login || old.valid()}
	maps.Copy(next.values, old.values)
	maps.Copy(next.values, values)
	next.secrets = slices.Clone(old.secrets[max(0, len(old.secrets)-secretsMax):])
	for _, value := range next.values {
		if len(value) >= secretBytesMin && !slices.Contains(next.secrets, value) {
			next.secrets = append(next.secrets, value)
		}
	}
	next.masker = newMasker("", next.secrets...)
	s.latest.Store(next)
}

// valid reports whether the values include those of a login that has not expired.
func (c *captured) valid() bool { return c != nil && c.loggedIn && !c.expired.Load() }

// logIn sends the login to a node, if request r needs it and there is no valid one. All nodes share one login, so that
// a failover does not include another.
func (c *cluster) logIn(ctx context.Context, r *request, n product.Node) error {
	if !r.needsLogin || c.session == nil || c.session.current().valid() {
		return nil
	}

	select {
	case c.session.loggingIn <- struct{}{}:
		defer func() { <-c.session.loggingIn }()
	case <-ctx.Done():
		return product.Refused(fmt.Errorf("wait for the login: %w", context.Cause(ctx)))
	}

	if c.session.current().valid() {
		return nil
	}

	x, err := c.ask(ctx, c.login, c.scope(n), n)
	if err == nil {
		if err = x.failure(x.capture()); err == nil {
			return nil
		}
		// Retrying a wrong password can lock the account. In a new cluster, the user may not have been replicated yet.
		if n.Dir == "" && c.session.current() == nil && x.reply.rejectsLogin() {
			err = product.Fatal(err)
		}
	}

	return product.Refused(err) // r was not sent
}

func (r *reply) rejectsLogin() bool {
	if r.kind == kindGRPC {
		return slices.Contains(wrongPasswordGRPC, r.Status)
	}
	return slices.Contains(wrongPassword, r.Status)
}

func (f *File) fromLogin(name string) bool {
	return f.spec.Login != nil && f.spec.Login.Capture[name] != ""
}

// checkAttachable returns an error if the load or a node's state needs a value that only a step captures.
func (f *File) checkAttachable() error {
	var requests []*request
	for _, kind := range slices.Sorted(maps.Keys(f.operations)) {
		requests = append(append(requests, f.operations[kind].request), f.operations[kind].then...)
	}
	fromStep := func(name string) bool { return slices.Contains(f.captures, name) && !f.fromLogin(name) }
	for _, r := range append(requests, f.leader, f.ready, f.login) {
		if r != nil && slices.ContainsFunc(r.names, fromStep) {
			return r.locate(fmt.Errorf("%s: the value %s is captured when raftmark starts the nodes: for a running "+
				"cluster, use credentials or login", r.field, r.names[slices.IndexFunc(r.names, fromStep)]))
		}
	}
	return nil
}

// capture checks the reply, and stores the values that the request captures. Its errors never quote a reply that may
// contain such a value.
func (x *exchange) capture() error {
	r := x.request
	values := map[string]string{}
	err := x.check()
	if len(r.capture) == 0 || (err != nil && x.reply.Failed) {
		return err
	}

	for _, name := range slices.Sorted(maps.Keys(r.capture)) {
		value, ok, _ := r.capture[name].Value(x.scope) // the error may quote the value
		values[name] = value
		if err == nil && (!ok || value == "") {
			err = product.Fatal(fmt.Errorf("capture %s: the reply has no %s", name, r.capture[name]))
		}
	}
	if err == nil {
		x.session.store(values, r == x.login)
		return nil
	}

	shown := &reply{kind: x.reply.kind}
	shown.Status = x.reply.Status
	shown.Body = "(not shown, because it may contain secrets)"
	if tree, _ := decodeJSON(x.reply.Body); tree != nil {
		shown.Body = format(outline(tree))
	}

	x.reply = shown
	if product.IsFatal(err) {
		return fmt.Errorf("%w: %w", err, x.unexpected(""))
	}
	return x.unexpected(", want " + r.ok.String())
}

// outline replaces the values in a JSON tree, and keeps its structure.
func outline(tree any) any {
	switch tree := tree.(type) {
	case map[string]any:
		for key, value := range tree {
			tree[key] = outline(value)
		}
	case []any:
		for i, value := range tree {
			tree[i] = outline(value)
		}
	default:
		return "…"
	}
	return tree
}
