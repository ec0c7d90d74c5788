package systemfile

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
	"github.com/raftmark/raftmark/internal/redact"
)

// Request kinds, named after their YAML keys.
const (
	kindHTTP    = "http"
	kindGRPC    = "grpc"
	kindRESP    = "resp"
	kindRun     = "run"
	kindMessage = "message"
)

// Limits on how much of a request or reply is included in an error.
const (
	exchangeBytesMax = 2 << 10
	summaryBytesMax  = 160
)

// request is a request template.
type request struct {
	field      string
	kind       string // see also binding.kindOf
	port       int
	method     string
	rpc        string // the gRPC method
	path, body *template
	headers    map[string]*template
	args       *command
	message    string
	when, ok   *expr.Expr
	position   string // file:line
	capture    map[string]*expr.Expr
	names      []string // the placeholders that the request uses
	needsLogin bool     // the login captures one of them
}

func (r *request) hasBody() bool { return r.kind == kindHTTP || r.kind == kindGRPC }

func (r *request) render(s *scope) (out driver.Request, err error) {
	out = driver.Request{Method: r.method, Type: r.message}
	if r.args != nil {
		out.Args, err = r.args.render(*s)
		return out, err
	}

	if s.kindOf(r) == kindGRPC {
		out = driver.Request{RPC: s.methods[r.rpc]}
	} else {
		out.Path, err = r.path.renderIn(s)
	}
	if err != nil {
		return out, err
	}

	if len(r.headers) > 0 {
		out.Header = map[string]string{}
	}

	for name, t := range r.headers {
		if out.Header[name], err = t.renderIn(s); err != nil {
			return out, err
		}
	}

	out.Body, err = r.body.renderIn(s)
	return out, err
}

// unfiltered reports whether the path, the body or a header has the placeholder {{name}}.
func (r *request) unfiltered(name string) bool {
	return r.anyTemplate(func(t *expr.Template) bool { return t.Unfiltered(name) })
}

// needsText reports whether the path, the body or a header has a value without an encoding for arbitrary bytes.
func (r *request) needsText() bool {
	return r.anyTemplate(func(t *expr.Template) bool { return t.Unencoded("value") || t.Unencoded("old") })
}

func (r *request) anyTemplate(matches func(*expr.Template) bool) bool {
	return slices.ContainsFunc(append(slices.Collect(maps.Values(r.headers)), r.path, r.body), func(t *template) bool {
		return t != nil && t.parsed != nil && matches(t.parsed)
	})
}

// applies evaluates the request's "if" condition. It returns true if there is no condition.
func (r *request) applies(s expr.Scope) (bool, error) {
	if r.when == nil {
		return true, nil
	}
	return r.when.True(s)
}

// exchange holds a rendered request and its reply, if any.
type exchange struct {
	scope
	request  *request
	sent     driver.Request
	token    *captured // the captured values when the request was rendered
	received reply     // what scope.reply points to
}

func (r *request) prepare(s scope) (exchange, error) {
	x := exchange{scope: s}
	err := x.prepare(r)
	return x, err
}

// prepare renders r as the next request. It reuses the memory of the previous request's arguments.
func (x *exchange) prepare(r *request) error {
	x.request = r
	x.reply = nil
	x.token = x.session.current()

	if r.kind == kindRESP && r.args.split {
		if args, ok := r.args.parts[0].AppendPlain(x.sent.Args[:0], &x.scope); ok {
			x.sent = driver.Request{Args: args}
			return nil
		}
	}

	var err error
	x.sent, err = r.render(&x.scope)
	if err != nil {
		return product.Fatal(product.Refused(err))
	}
	return nil
}

func (x *exchange) send(ctx context.Context, to driver.Sender) error {
	got, err := to.Send(ctx, x.sent)
	if err != nil {
		return err
	}
	return x.receive(got)
}

// receive stores the reply.
func (x *exchange) receive(got driver.Reply) error {
	x.received = reply{Reply: got, kind: x.kindOf(x.request)}
	x.reply = &x.received
	if x.request.needsLogin && x.token != nil && x.is(x.expired) {
		x.token.expired.Store(true)
		return product.Refused(fmt.Errorf("%w: %w", errExpired, x.unexpected("")))
	}
	return nil
}

// mayMeet reports whether a condition is allowed to match the reply. A failed reply can match only a condition that
// tests "status" or "error", so that "not json.error" does not match an HTTP 500.
func (x *exchange) mayMeet(condition *expr.Expr) bool {
	return !x.reply.Failed || (condition != nil && (condition.Uses("status") || condition.Uses("error")))
}

// check returns an error unless the reply is a success.
func (x *exchange) check() error {
	ok := x.request.ok
	if !x.mayMeet(ok) {
		return x.unexpected("")
	}
	if ok != nil && !x.is(ok) {
		return x.unexpected(", want " + ok.String())
	}
	return nil
}

// unexpected returns an error that quotes the start of the reply. It removes the known secrets before it truncates the
// reply. It drops a partial word of up to 64 bytes, because the patterns would not match a part of a secret.
func (x *exchange) unexpected(want string) error {
	text := x.hide(x.reply.String())
	if len(text) > summaryBytesMax {
		end := strings.LastIndexAny(text[:summaryBytesMax], " \t\n\"',<>") + 1
		if end < summaryBytesMax-64 {
			end = summaryBytesMax
		}
		text = text[:end] + "…"
	}
	return fmt.Errorf("got %s%s", strings.Join(strings.Fields(shorten(text, len(text))), " "), want)
}

// is reports whether the reply meets a condition. It returns false if the condition is nil or cannot be evaluated.
func (x *exchange) is(condition *expr.Expr) bool {
	if condition == nil {
		return false
	}
	is, _ := condition.True(&x.scope)
	return is
}

// failure adds the request and the reply to an error.
func (x *exchange) failure(err error) error {
	if err == nil {
		return nil
	}
	e := &product.ExchangeError{Request: x.sent.String(), Err: fmt.Errorf("%s: %w", x.request.field, err)}
	if x.reply != nil {
		e.Reply = x.reply.String()
	}
	return x.sanitize(e)
}

// sanitize removes secrets from an error, and truncates its request and reply.
func (b *binding) sanitize(err error) error {
	e, ok := errors.AsType[*product.ExchangeError](err)
	if !ok {
		return b.hideError(err)
	}
	return &product.ExchangeError{Request: b.excerpt(e.Request), Reply: b.excerpt(e.Reply), Err: b.hideError(e.Err)}
}

// excerpt removes secrets from a request or reply, and truncates it.
func (b *binding) excerpt(text string) string { return shorten(b.hide(text), exchangeBytesMax) }

// sanitized wraps an observer callback so that it receives redacted, truncated text.
func (b *binding) sanitized(see func(request, reply string)) func(request, reply string) {
	return func(request, reply string) { see(b.excerpt(request), b.excerpt(reply)) }
}

// newMasker returns a replacer that masks secrets in their common encodings. It is faster than package redact, which
// matters during an outage, when every operation fails.
func newMasker(user string, secrets ...string) *strings.Replacer {
	var pairs []string
	longer := func(a, b string) int { return len(b) - len(a) } // one secret may start with another
	for _, s := range slices.SortedFunc(slices.Values(secrets), longer) {
		inJSON := format([]string{s})
		inGo := strconv.Quote(s)
		for _, form := range []string{
			base64.StdEncoding.EncodeToString([]byte(user + ":" + s)), base64.StdEncoding.EncodeToString([]byte(s)),
			fmt.Sprintf("%x", s), inJSON[2 : len(inJSON)-2], inGo[1 : len(inGo)-1],
			strings.ReplaceAll(url.QueryEscape(s), "+", "%20"), s,
		} {
			pairs = append(pairs, form, redact.Mask)
		}
	}
	return strings.NewReplacer(pairs...)
}

func (b *binding) hide(text string) string {
	text = b.session.hide(text)
	if b.masker != nil {
		text = b.masker.Replace(text)
	}
	return b.secrets.Known(text)
}

func (b *binding) hideError(err error) error {
	if err == nil {
		return nil
	}
	text := err.Error()
	if clean := b.hide(text); clean != text {
		return &maskedError{clean, err}
	}
	return err
}

type maskedError struct {
	text  string
	cause error
}

func (e *maskedError) Error() string { return e.text }
func (e *maskedError) Unwrap() error { return e.cause }

// shorten truncates text to limit bytes, and replaces terminal control characters.
func shorten(text string, limit int) string {
	if len(text) > limit {
		text = text[:limit] + "…"
	}
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\r':
			return -1
		case r < ' ' && r != '\n' && r != '\t', r >= 0x7f && r <= 0x9f:
			return '\ufffd'
		}
		return r
	}, text)
}
