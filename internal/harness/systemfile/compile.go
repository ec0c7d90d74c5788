package systemfile

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"

	"github.com/raftmark/raftmark/internal/harness/systemfile/expr"
	"github.com/raftmark/raftmark/loadgen"
)

// Limits on a system file, in addition to those of package textfile.
const (
	nodesDefault, nodesMax = 3, 9
	portsMax               = 16
	listMax                = 32
	connectionsMax         = 16384
)

var (
	systemName  = regexp.MustCompile(`^[a-z0-9][a-z0-9_-]{0,39}$`)
	identifier  = regexp.MustCompile(`^[a-z][a-z0-9_]{0,39}$`)
	envName     = regexp.MustCompile(`^[A-Za-z_]\w*$`)
	wholeNumber = regexp.MustCompile(`^-?\d+$`)
	httpLine    = regexp.MustCompile(`^([A-Za-z]+) +(/.*)$`)
	shebang     = regexp.MustCompile(`^#!.*sh\b`)
	headerName  = regexp.MustCompile(`^[\w-]+$`)
)

var numberTypes = []ast.NodeType{ast.IntegerType, ast.FloatType}

// compiled holds the parsed templates and conditions of a file. Nil means that the file omits the key.
type compiled struct {
	promise, renewal         *template
	serverVersion, client    *command
	processes, init          []*command
	files                    []nodeFile
	env                      map[string]*template
	form, afterStart         []step
	maintenance              map[string][]step
	login                    *request
	expired                  *expr.Expr
	captures                 []string        // the names that the steps and the login capture
	used                     map[string]bool // the names in the keys that affect the servers or the client
	root                     *ast.File
	operations               map[loadgen.OpKind]*operation
	definite, durable        *expr.Expr
	ordered                  *expr.Expr
	leader, ready            *request
	leads, follows, caughtUp *expr.Expr
	ca, cert, key            *template
	metrics                  *endpoint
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
	c.root, _ = parser.ParseBytes(f.text, 0) // if this fails, errors omit line numbers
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

// at returns "file:line: field" for error messages.
func (f *File) at(field string) string { return f.Position(field) + ": " + field }

// Position returns "file:line" of a field, such as "read.value". For an omitted field, it uses the enclosing
// section. The line of a section is that of its request, if it has one.
func (f *File) Position(field string) string {
	for path := field; path != ""; path = path[:max(0, strings.LastIndexAny(path, ".["))] {
		node := cmp.Or(f.find(path+".grpc"), f.find(path+".http"), f.find(path+".resp"), f.find(path))
		if node != nil && node.GetToken() != nil {
			return position(f.source, node.GetToken().Position.Line)
		}
	}
	return f.source
}

// find returns the value of a field, or nil if the file omits it.
func (f *File) find(field string) ast.Node {
	query, err := yaml.PathString("$." + field)
	if err != nil || f.root == nil {
		return nil
	}
	node, _ := query.FilterFile(f.root)
	return node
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

// declarations validates the file's version, name and size limits, and the names of its ports and variables.
func (c *compiler) declarations() {
	s := &c.spec
	c.check(s.Version == formatVersion, "version", "missing, want %d", formatVersion)
	c.check(systemName.MatchString(s.Name), "name", "%.60q, want 1 to 40 lower-case letters, digits, - or _", s.Name)
	if s.Nodes != nil {
		c.between("nodes", *s.Nodes, 1, nodesMax)
	}
	if s.Connections != nil {
		c.between("connections", *s.Connections, 1, connectionsMax)
	}
	c.checkDisclosure()
	if s.Ports == nil {
		s.Ports = []string{"client"}
	}

	c.check(len(s.Ports) >= 1 && len(s.Ports) <= portsMax, "ports", "%d names, want 1 to %d", len(s.Ports), portsMax)
	for field, n := range map[string]int{
		"vars":        len(s.Vars),
		"files":       len(s.Files),
		"init":        len(s.Init),
		"sidecars":    len(s.Sidecars),
		"form":        len(s.Form),
		"env":         len(s.Env),
		"after_start": len(s.AfterStart),
		"maintenance": len(s.Maintenance),
	} {
		c.check(n <= listMax, field, "%d entries, want at most %d", n, listMax)
	}

	if len(c.errs) > 0 {
		return
	}

	taken := reservedNames()
	declare := func(field, name string) bool {
		defer func() { taken = append(taken, name) }()
		return c.check(identifier.MatchString(name), field, "%.60q, want lower-case letters, digits and _", name) &&
			c.check(!slices.Contains(taken, name), field, "the name %q is already in use", name)
	}

	for _, name := range s.Ports {
		declare("ports", name)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Vars)) {
		if v := s.Vars[name]; declare("vars", name) && v.oneOf != nil {
			c.check(slices.Contains(v.oneOf, v.value), "vars."+name, "default %.60q, want one of %.200q", v.value, v.oneOf)
		}
	}

	capture := func(field string, values map[string]string) {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			if !slices.Contains(c.captures, name) && declare(field+".capture", name) {
				c.captures = append(c.captures, name)
			}
		}
	}

	lists := map[string][]stepSpec{"after_start": s.AfterStart, "form": s.Form}
	for _, name := range slices.Sorted(maps.Keys(s.Maintenance)) {
		if c.check(identifier.MatchString(name), "maintenance", "%.60q, want lower-case letters, digits and _", name) {
			lists["maintenance."+name] = s.Maintenance[name]
		}
	}

	for _, list := range slices.Sorted(maps.Keys(lists)) {
		for i, st := range lists[list] {
			capture(fmt.Sprintf("%s[%d]", list, i), st.Capture)
		}
	}

	if s.Login != nil {
		capture("login", s.Login.Capture)
	}
}

// node compiles the keys that describe how to run a node.
func (c *compiler) node() {
	s := &c.spec
	c.promise, c.renewal = c.template("promise", s.Promise, forFile), c.template("renewal", s.Renewal, forFile)
	c.durable = c.condition("durable", s.Durable, forFile)
	c.ordered = c.condition("ordered", s.Ordered, forFile)
	c.serverVersion = c.command("server_version", s.ServerVersion, forFile)
	clear(c.used) // these keys only describe the system
	c.env = map[string]*template{}
	for _, name := range slices.Sorted(maps.Keys(s.Env)) {
		if c.check(envName.MatchString(name), "env", "%.60q is not a valid variable name", name) {
			c.env[name] = c.template("env."+name, s.Env[name], forNode)
		}
	}

	for i, file := range s.Files {
		field := fmt.Sprintf("files[%d]", i)
		c.check(filepath.IsLocal(file.Path), field+".path", "%.60q, want a path within the node's directory", file.Path)
		text := c.template(field+".text", file.Text, forNode)
		if text != nil {
			text.script = strings.HasSuffix(file.Path, ".sh") || shebang.MatchString(file.Text)
		}
		c.files = append(c.files, nodeFile{file, text})
	}

	if !s.Start.given() {
		c.check(len(s.Init)+len(s.Sidecars)+len(s.Files) == 0, "start", "missing, but init, files and sidecars need it")
		return
	}

	c.init = c.commands("init", s.Init)
	c.processes = append([]*command{c.command("start", s.Start, forRequest)}, c.commands("sidecars", s.Sidecars)...)
}

func (c *compiler) commands(list string, specs []commandSpec) (commands []*command) {
	for i, s := range specs {
		if field := fmt.Sprintf("%s[%d]", list, i); c.check(s.given(), field, "the command is empty") {
			commands = append(commands, c.command(field, s, forRequest))
		}
	}
	return commands
}

// load compiles the keys that describe how to execute operations.
func (c *compiler) load() {
	s := &c.spec
	c.operations = map[loadgen.OpKind]*operation{}
	if s.Client.given() {
		c.client = c.command("client", s.Client, forNode)
		c.check(s.Write == nil && s.Read == nil && s.Definite == "" && s.Connections == nil, "client",
			"a client process replaces write, read, definite and connections: remove them")
		c.check(s.CAS == nil || reflect.DeepEqual(*s.CAS, casSpec{Request: Request{Message: "cas"}}), "cas",
			"want {message: cas}, which declares that the client process implements that message")
		return
	}

	if !c.check(s.Write != nil, "write", "missing, want write and read, or client") ||
		!c.check(s.Read != nil, "read", "missing, want the request that reads a key") {
		return
	}

	c.definite = c.condition("definite", s.Definite, forNode|forReply)
	c.operation(loadgen.Set, "write", s.Write.Request, s.Write.Then, forKey|forValue)
	read := c.operation(loadgen.Get, "read", s.Read.Request, s.Read.Then, forKey)
	c.check(s.Read.GRPC == "" || s.Read.Value != "", "read.value", "missing, want a field such as json.value")
	missing := s.Read.Missing
	if s.Read.Value == "" && s.Read.HTTP != "" {
		missing = cmp.Or(missing, "status == 404")
	}
	read.missing = c.condition("read.missing", missing, forNode|forKey|forReply)
	read.result = c.condition("read.value", cmp.Or(s.Read.Value, "body"), forNode|forKey|forReply)
	if s.CAS != nil {
		cas := c.operation(loadgen.CAS, "cas", s.CAS.Request, s.CAS.Then, forKey|forValue|forOld)
		c.check(s.CAS.Swapped != "", "cas.swapped", "missing, want a condition such as json.succeeded")
		cas.result = c.condition("cas.swapped", s.CAS.Swapped, forNode|forKey|forValue|forOld|forReply)
	}
}

func (c *compiler) operation(kind loadgen.OpKind, field string, s requestSpec, then []thenSpec, names use) *operation {
	op := &operation{request: c.request(field, s, forNode|names)}
	c.operations[kind], op.rawKey = op, op.request.unfiltered("key")
	first := c.operations[loadgen.Set].request
	same := func(field string, r *request) {
		alike := r.kind == first.kind && r.hasGateway() == first.hasGateway() && r.port == first.port
		c.check(r.kind == "" || first.kind == "" || alike, field, "want the same protocol and port as write")
	}
	if c.check(op.request.kind != kindRun && op.request.kind != kindMessage, field, "want http, grpc or resp") {
		same(field, op.request)
	}
	if !c.check(len(then) <= listMax, field+".then", "%d entries, want at most %d", len(then), listMax) {
		return op
	}

	for i, t := range then {
		field := fmt.Sprintf("%s.then[%d]", field, i)
		r := c.request(field, t.Request, forNode|names)
		r.when = c.condition(field+".if", t.If, forNode)
		same(field, r)
		op.request.needsLogin = op.request.needsLogin || r.needsLogin
		op.then, op.rawKey = append(op.then, r), op.rawKey || r.unfiltered("key")
	}
	return op
}

// roles compiles the keys that describe how to form a cluster and query the nodes' roles.
func (c *compiler) roles() {
	s := &c.spec
	c.afterStart, c.form = c.steps("after_start", s.AfterStart, "each"), c.steps("form", s.Form, "first")
	c.maintenance = map[string][]step{}
	for _, name := range slices.Sorted(maps.Keys(s.Maintenance)) {
		field := "maintenance." + name
		specs := s.Maintenance[name]
		if c.check(len(specs) >= 1 && len(specs) <= listMax, field, "%d steps, want 1 to %d", len(specs), listMax) {
			c.maintenance[name] = c.steps(field, specs, forLeaderOnly)
		}
	}

	if s.Leader != nil {
		c.leader = c.request("leader", s.Leader.Request, forNode)
		c.leads = c.condition("leader.leads", s.Leader.Leads, forNode|forReply)
		c.follows = c.condition("leader.follows", s.Leader.Follows, forNode|forReply)
		c.caughtUp = c.condition("leader.caught_up", s.Leader.CaughtUp, forNode|forReply|forLeader)
	}
	if s.Ready != nil {
		c.ready = c.request("ready", *s.Ready, forNode)
	}
}

func (c *compiler) steps(list string, specs []stepSpec, nodes string) (steps []step) {
	for i, st := range specs {
		field := fmt.Sprintf("%s[%d]", list, i)
		r := c.request(field, st.Request, forNode)
		r.capture = c.capture(field, st.Capture)
		r.when = c.condition(field+".if", st.If, forRequest)
		c.check(slices.Contains([]string{"", nodes, "first", "others", "each"}, st.For), field+".for",
			"%.60q, want first, others or each", st.For)
		c.check(st.To == "" || (st.To == "first" && r.kind != kindRun), field+".to",
			"%.60q, want first, with http, grpc, resp or message", st.To)
		timeout, err := time.ParseDuration(st.Timeout)
		c.check(st.Timeout == "" || (err == nil && timeout > 0), field+".timeout",
			"%.60q, want a duration above 0", st.Timeout)
		steps = append(steps, step{request: r, nodes: cmp.Or(st.For, nodes), toFirst: st.To != "", timeout: timeout})
	}
	return steps
}

func (c *compiler) capture(field string, sources map[string]string) map[string]*expr.Expr {
	values := map[string]*expr.Expr{}
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		field := field + ".capture." + name
		c.check(sources[name] != "", field, "no value, want a part of the reply, such as json.token")
		values[name] = c.condition(field, sources[name], forNode|forReply)
	}
	return values
}

// access compiles the keys for TLS and credentials.
func (c *compiler) access() {
	if t := c.spec.TLS; t != nil {
		c.check((t.Cert == "") == (t.Key == ""), "tls", "want both cert and key, or neither")
		c.ca, c.cert = c.template("tls.ca", t.CA, forFile), c.template("tls.cert", t.Cert, forFile)
		c.key = c.template("tls.key", t.Key, forFile)
	} else {
		c.check(c.find("tls") == nil, "tls", "no value, want a mapping; {} trusts the system's certificates")
	}

	if s := c.spec.Login; s != nil {
		c.login = c.request("login", s.Request, forNode)
		c.login.capture, c.expired = c.capture("login", s.Capture), c.condition("login.expired", s.Expired, forNode|forReply)
		c.check(len(s.Capture) > 0, "login.capture", "missing, want a name and a value, such as {token: json.token}")
		c.check(!c.login.needsLogin, "login", "uses a value that it captures itself")
	}
	if login := c.spec.Credentials; login != nil {
		c.check((login.PasswordEnv == "") != (login.PasswordFile == ""), "credentials",
			"want either password_env or password_file")
	}
}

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

func (c *compiler) condition(field, source string, names use) *expr.Expr {
	if source == "" {
		return nil
	}
	e, err := expr.Parse(source, c.known(names))
	c.check(err == nil, field, "%v", err)
	return e
}

func (c *compiler) template(field, source string, names use) *template {
	if source == "" {
		return nil
	}
	if number, ok := c.find(field).(ast.ScalarNode); ok && slices.Contains(numberTypes, number.Type()) {
		source = number.GetToken().Value // keep the literal: the decoder turns 0755 into 493, and 1.10 into 1.1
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
		sources = []string{s.line}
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
