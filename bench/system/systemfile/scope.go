package systemfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/protoset"
	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
	"github.com/raftmark/raftmark/internal/redact"
)

// use is a bit set of the placeholder groups that a field may reference. Variables are allowed in every field.
type use uint8

const (
	forFile use = 0
	forNode use = 1 << iota
	forKey
	forValue
	forOld
	forReply
	forLeader // the leader's reply
	forCaptured
	forRequest = forNode | forCaptured
)

var (
	fileNames  = []string{"here", "raftmark"}
	nodeNames  = []string{"node", "id", "index", "host", "dir", "first", "nodes", "majority", "version", "password"}
	replyNames = []string{"status", "body", "error", "json"}
	// replyPrefixes are the reply placeholders that take a suffix, such as json.PATH or header.NAME.
	replyPrefixes = []string{"json", "field", "header"}
)

func reservedNames() []string {
	return slices.Concat(fileNames, nodeNames, replyNames, replyPrefixes,
		strings.Fields("key value old last if else end each others fail and or not contains matches true false"))
}

// These names are not reserved, because a file of an earlier release may have a variable or a port of the same name.
const (
	firstStart = "first_start"
	// listen is the IP address on which a node listens. As the suffix of a port, it adds the port's number.
	listen = "listen"
)

// hasEnv is the prefix of the names that tell whether an environment variable is set. They do not reveal its value,
// which may be a secret.
const hasEnv = "has_env."

// isScript is the prefix of the names that tell whether a program is a script, which may wrap the real one.
const isScript = "is_script."

// known returns a function that rejects placeholder names outside the groups in u, and records the others as used.
func (c *compiler) known(u use) expr.Known {
	names := slices.Concat(slices.Sorted(maps.Keys(c.spec.Vars)), fileNames)
	if u&forNode != 0 {
		names = slices.Concat(names, c.spec.Ports, nodeNames, []string{firstStart, listen})
	}
	if u&forCaptured != 0 {
		names = append(names, c.captures...)
	}

	for i, group := range [][]string{{"key"}, {"value"}, {"old"}, replyNames} {
		if u&(forKey<<i) != 0 {
			names = append(names, group...)
		}
	}

	return func(name string) error {
		c.used[name], c.names = true, append(c.names, name)
		if part, ok := strings.CutPrefix(name, "leader."); ok && u&forLeader != 0 {
			name = part
		}

		prefix, rest, _ := strings.Cut(name, ".")
		own := name
		if prefix == "first" || prefix == "last" {
			own = rest
		}

		switch {
		case own == "password" && c.spec.Credentials == nil:
			return errors.New("the name password needs the key credentials")
		case slices.Contains(names, name), u&forReply != 0 && rest != "" && slices.Contains(replyPrefixes, prefix),
			u&forNode != 0 && (slices.Contains(nodeNames, own) || c.port(strings.TrimSuffix(own, ".port")) >= 0):
			return nil
		case u&forNode != 0 && rest == listen && c.port(prefix) >= 0:
			c.used[listen] = true
			return nil
		case u&forNode != 0 && prefix+"." == hasEnv && envName.MatchString(rest),
			u&forNode != 0 && prefix+"." == isScript && rest != "":
			return nil
		case slices.Contains(c.captures, name):
			return fmt.Errorf("the captured value %s works only in requests, init, start and sidecars", name)
		case strings.HasPrefix(name, "{{"):
			return errors.New("a condition is written without {{ and }}")
		}

		return fmt.Errorf("unknown name %.40q, want one of %s", name, strings.Join(names, ", "))
	}
}

func (f *File) port(name string) int { return slices.Index(f.spec.Ports, name) }

// binding combines a file with the placeholder values that are the same for all nodes of a cluster.
type binding struct {
	*File
	vars     map[string]string
	nodes    []product.Node
	versions map[int]string // the server's version on each node's host, by node ID; empty if unknown
	password string
	masker   *strings.Replacer // nil without a password
	secrets  redact.Redactor   // of the file, its variables and the environment
	session  *session          // nil if there are no servers, as in calibration

	viaGateway bool                        // requests with both "grpc" and "http" use HTTP
	methods    map[string]*protoset.Method // by name
}

// scope provides the placeholder values for one request or command. It implements [expr.Scope].
type scope struct {
	*binding
	node               product.Node
	key, value, old    string
	reply, leaderReply *reply
	firstStart         bool
	inPath             bool          // the PATH of env is being rendered
	on                 *product.Host // the host whose paths and environment apply; nil for this host
}

// sample returns a scope for the first node of a dummy cluster, for rendering templates before a cluster exists.
func (f *File) sample(vars map[string]string) scope {
	b := &binding{File: f, vars: vars, password: "password"}
	for id := 1; id <= f.nodeCount(); id++ {
		b.nodes = append(b.nodes, product.Node{ID: id, Dir: "/node", Ports: slices.Repeat([]int{1}, len(f.spec.Ports))})
	}
	return scope{binding: b, node: b.nodes[0], key: "1", value: "1", old: "1"}
}

func (f *File) nodeCount() int {
	return cmp.Or(f.Nodes(), nodesDefault)
}

func nodeName(n product.Node) string { return "n" + strconv.Itoa(n.ID) }

// Members implements [expr.Scope].
func (s scope) Members(others bool) (members []expr.Scope) {
	for _, n := range s.nodes {
		if member := s; !others || n.ID != s.node.ID {
			member.node = n
			members = append(members, member)
		}
	}
	return members
}

// Lookup implements [expr.Scope].
func (s scope) Lookup(name string) (value string, ok bool, err error) {
	if own, ok := strings.CutPrefix(name, "first."); ok {
		s.node = s.nodes[0]
		name = own
	} else if own, ok := strings.CutPrefix(name, "last."); ok {
		s.node = s.nodes[len(s.nodes)-1]
		name = own
	}

	switch name {
	case "key":
		value = s.key
	case "value":
		value = s.value
	case "old":
		value = s.old
	case "node":
		value = nodeName(s.node)
	case "id":
		value = strconv.Itoa(s.node.ID)
	case "index":
		value = strconv.Itoa(s.node.ID - 1)
	case "host":
		value = s.node.IP()
	case "dir":
		return s.node.Dir, s.node.Dir != "", nil
	case "first":
		value = strconv.FormatBool(s.node.ID == s.nodes[0].ID)
	case "nodes":
		value = strconv.Itoa(len(s.nodes))
	case "majority":
		value = strconv.Itoa(len(s.nodes)/2 + 1)
	case "version":
		return s.versions[s.node.ID], s.versions[s.node.ID] != "", nil
	case "password":
		value = s.password
	case "here":
		value = s.on.Mirror(s.here)
	case "raftmark":
		value = nodehost.Raftmark(s.on)
	default:
		return s.declared(name)
	}

	return value, true, nil
}

// declared looks up a variable, a port, a captured value, or a part of a reply.
func (s scope) declared(name string) (string, bool, error) {
	if value, ok := s.vars[name]; ok {
		return value, true, nil
	}

	portName, onlyNumber := strings.CutSuffix(name, ".port")
	portName, listening := strings.CutSuffix(portName, "."+listen)
	port := s.port(portName)
	switch part, ofLeader := strings.CutPrefix(name, "leader."); {
	case port >= 0:
	case slices.Contains(s.captures, name):
		value, ok := s.session.lookup(name)
		return value, ok, nil
	case name == firstStart:
		return strconv.FormatBool(s.firstStart), true, nil
	case name == listen:
		return s.node.ListenIP(), true, nil
	case strings.HasPrefix(name, hasEnv):
		return strconv.FormatBool(s.isSet(name[len(hasEnv):])), true, nil
	case strings.HasPrefix(name, isScript):
		script, err := nodehost.IsScript(context.Background(), s.on, s.onPath(s.executable(name[len(isScript):])))
		return strconv.FormatBool(script), true, err
	case ofLeader:
		return s.leaderReply.lookup(part)
	default:
		return s.reply.lookup(name)
	}

	address, err := s.address(s.node, port)
	if err == nil && onlyNumber {
		address = strconv.Itoa(s.node.Ports[port])
	}
	if err == nil && listening {
		address = net.JoinHostPort(s.node.ListenIP(), strconv.Itoa(s.node.Ports[port]))
	}
	return address, true, err
}

// isSet reports whether an environment variable is set on the host of s.
func (s scope) isSet(variable string) bool {
	if s.on != nil {
		return slices.Contains(s.on.Env, variable)
	}
	_, set := os.LookupEnv(variable)
	return set
}

// address returns the host:port of a node's port. For a server that was already running, it returns an error if the
// user did not specify that port.
func (b *binding) address(n product.Node, port int) (string, error) {
	if port >= len(n.Ports) {
		return "", fmt.Errorf("target %s has no %s port: write it as HOST:%s", n.Address(0), b.spec.Ports[port],
			strings.ToUpper(strings.Join(b.spec.Ports[:port+1], "/")))
	}
	return n.Address(port), nil
}

// template is text with placeholders. The nil template is empty.
type template struct {
	parsed *expr.Template
	at     string // position in the file, for errors
	script bool   // the text is a shell script
}

func (t *template) render(s scope) (string, error) { return t.renderIn(&s) }

// renderIn is like render, but does not copy the scope to the heap.
func (t *template) renderIn(s *scope) (string, error) {
	if t == nil {
		return "", nil
	}
	render := t.parsed.Text
	if t.script {
		render = t.parsed.Script
	}
	text, err := render(s)
	return text, s.locate(t.at, err)
}

// locate prefixes a template error with its position. An error from {{fail}} is prefixed with the server's name and
// version instead.
func (s *scope) locate(at string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.As(err, new(*expr.Failure)):
		at = strings.TrimSpace(s.Name + " " + s.versions[s.node.ID])
	}
	return fmt.Errorf("%s: %w", at, err)
}

// command is a list of arguments with placeholders.
type command struct {
	parts   []*expr.Template
	at      string
	split   bool // parts holds a single command line, to be split at spaces
	process bool // the first argument is a program
}

func (c *command) render(s scope) (args []string, err error) {
	words, err := c.words(s)
	if err == nil && len(words) == 0 {
		err = errors.New("the command is empty")
	}
	if err == nil && c.process {
		err = expr.CheckShell(words)
	}
	if err != nil {
		return nil, s.locate(c.at, err)
	}

	for _, w := range words {
		args = append(args, w.Text)
	}
	if c.process {
		args[0] = s.programPath(args[0])
	}
	return args, nil
}

func (c *command) words(s scope) (words []expr.Word, err error) {
	defer func() {
		if c.process && len(words) > 0 {
			words[0].Text = s.executable(words[0].Text)
		}
	}()

	if c.split {
		return c.parts[0].Words(s)
	}

	for _, part := range c.parts {
		w, ok, err := part.Word(s)
		if err != nil {
			return words, err
		}
		if ok {
			words = append(words, w)
		}
	}
	return words, nil
}

// hostPath resolves a path relative to the system file, or to its copy on the host of s.
func (s scope) hostPath(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return s.on.Mirror(s.path(name))
}

// path resolves a path relative to the system file.
func (f *File) path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(f.here, name)
}
