package systemfile

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
	"github.com/raftmark/raftmark/loadgen"
)

var (
	envName = regexp.MustCompile(`^[A-Za-z_]\w*$`)
	shebang = regexp.MustCompile(`^#!.*sh\b`)
)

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
		c.check(s.Permanent == "" && len(s.Hints) == 0, "client",
			"a client process classifies and words its own errors: remove permanent and hints")
		c.check(s.CAS == nil || reflect.DeepEqual(*s.CAS, casSpec{Message: "cas"}), "cas",
			"want {message: cas}, which declares that the client process implements that message")
		return
	}

	if !c.check(s.Write != nil, "write", "missing, want write and read, or client") ||
		!c.check(s.Read != nil, "read", "missing, want the request that reads a key") {
		return
	}

	c.definite = c.condition("definite", s.Definite, forNode|forReply)
	c.permanent = c.condition("permanent", s.Permanent, forNode|forReply)
	c.compileHints()
	c.operation(loadgen.Set, "write", s.Write.requestSpec, s.Write.Then, forKey|forValue)
	read := c.operation(loadgen.Get, "read", s.Read.requestSpec, s.Read.Then, forKey)
	c.check(s.Read.GRPC == "" || s.Read.Value != "", "read.value", "missing, want a field such as json.value")
	missing := s.Read.Missing
	if s.Read.Value == "" && s.Read.HTTP != "" {
		missing = cmp.Or(missing, "status == 404")
	}
	read.missing = c.condition("read.missing", missing, forNode|forKey|forReply)
	read.result = c.condition("read.value", cmp.Or(s.Read.Value, "body"), forNode|forKey|forReply)
	if s.CAS != nil {
		cas := c.operation(loadgen.CAS, "cas", s.CAS.requestSpec, s.CAS.Then, forKey|forValue|forOld)
		c.check(s.CAS.Swapped != "", "cas.swapped", "missing, want a condition such as json.succeeded")
		cas.result = c.condition("cas.swapped", s.CAS.Swapped, forNode|forKey|forValue|forOld|forReply)
	}

	for _, op := range c.operations {
		if op != nil && (op.request.needsText() || slices.ContainsFunc(op.then, (*request).needsText)) {
			c.textValues = true
		}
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
		r := c.request(field, t.requestSpec, forNode|names)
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
		c.leader = c.request("leader", s.Leader.requestSpec, forNode)
		c.leads = c.condition("leader.leads", s.Leader.Leads, forNode|forReply)
		c.follows = c.condition("leader.follows", s.Leader.Follows, forNode|forReply)
		c.caughtUp = c.condition("leader.caught_up", s.Leader.CaughtUp, forNode|forReply|forLeader)
	}
	c.space = c.spaceQuery(s.Space)
	if s.Ready != nil {
		c.ready = c.request("ready", *s.Ready, forNode)
	}
}

func (c *compiler) steps(list string, specs []stepSpec, nodes string) (steps []step) {
	for i, st := range specs {
		field := fmt.Sprintf("%s[%d]", list, i)
		r := c.request(field, st.requestSpec, forNode)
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
	}

	if s := c.spec.Login; s != nil {
		c.login = c.request("login", s.requestSpec, forNode)
		c.login.capture, c.expired = c.capture("login", s.Capture), c.condition("login.expired", s.Expired, forNode|forReply)
		c.check(len(s.Capture) > 0, "login.capture", "missing, want a name and a value, such as {token: json.token}")
		c.check(!c.login.needsLogin, "login", "uses a value that it captures itself")
	}
	if login := c.spec.Credentials; login != nil {
		c.check((login.PasswordEnv == "") != (login.PasswordFile == ""), "credentials",
			"want either password_env or password_file")
	}
}
