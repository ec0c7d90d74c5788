package systemfile

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

var (
	httpLine   = regexp.MustCompile(`^([A-Za-z]+) +(/.*)$`)
	headerName = regexp.MustCompile(`^[\w-]+$`)
)

func (c *compiler) request(field string, s requestSpec, names use) *request {
	names, c.names = names|forRequest, nil
	r := &request{
		field:    field,
		position: c.Position(field),
		message:  s.Message,
		ok:       c.condition(field+".ok", s.OK, names|forReply),
	}

	kinds := 0
	for kind, given := range map[string]bool{
		kindHTTP:    s.HTTP != "" && s.GRPC == "",
		kindGRPC:    s.GRPC != "",
		kindRESP:    s.RESP.given(),
		kindRun:     s.Run.given(),
		kindMessage: s.Message != "",
	} {
		if given {
			r.kind = kind
			kinds++
		}
	}

	if !c.check(kinds == 1, field, "want exactly one of http, grpc, resp, run and message") {
		r.kind = ""
		return r
	}

	c.check(r.hasBody() || (s.Body == "" && s.Headers == nil), field, "body and headers need http or grpc")
	if s.Port != "" && c.check(r.hasBody() || r.kind == kindRESP, field+".port", "needs http, grpc or resp") {
		r.port = slices.Index(c.spec.Ports, s.Port)
		c.check(r.port >= 0, field+".port", "%.60q, want one of %s", s.Port, strings.Join(c.spec.Ports, ", "))
	}

	switch r.kind {
	case kindHTTP:
		c.httpParts(r, s, names)
	case kindGRPC:
		c.rpc(r, s)
		c.httpParts(r, s, names)
	case kindRESP:
		r.args = c.words(field+".resp", s.RESP, names)
	case kindRun:
		r.args = c.command(field+".run", s.Run, names)
	case kindMessage:
		c.check(c.spec.Client.given(), field+".message", "needs a client process")
	}

	r.names, r.needsLogin = c.names, slices.ContainsFunc(c.names, c.fromLogin)
	c.requests = append(c.requests, r)
	return r
}

// httpParts compiles the keys "http", "body" and "headers" of a request.
func (c *compiler) httpParts(r *request, s requestSpec, names use) {
	parts := httpLine.FindStringSubmatch(strings.TrimSpace(s.HTTP))
	c.check(parts != nil || s.HTTP == "", r.field+".http", "%.60q, want a method and a path, such as GET /status", s.HTTP)
	if parts != nil {
		r.method = strings.ToUpper(parts[1])
		r.path = c.template(r.field+".http", parts[2], names)
	}

	r.body = c.template(r.field+".body", s.Body, names)
	r.headers = map[string]*template{}
	for _, name := range slices.Sorted(maps.Keys(s.Headers)) {
		if c.check(headerName.MatchString(name), r.field+".headers", "%.60q is not a valid header name", name) {
			r.headers[name] = c.template(r.field+".headers."+name, s.Headers[name], names)
		}
	}
}
