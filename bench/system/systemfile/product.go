package systemfile

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/redact"
	"github.com/raftmark/raftmark/internal/textfile"
)

// ElectionVar is the variable in which a file declares its failure-detection timeout, in milliseconds.
const ElectionVar = "election_timeout"

const (
	versionTimeout = time.Minute
	renewalMax     = 10 * time.Minute
	targetsMax     = 64
	pemBytesMax    = 4 << 20
)

var versionNumber = regexp.MustCompile(`(?:^|[^\w.])v?(\d+\.\d+(?:[\w.+-]{0,60}\w)?)`)

// Product returns the product that the file describes. vars override the defaults of the file's variables.
func (f *File) Product(vars map[string]string) (product.Product, error) {
	all, err := f.resolve(vars)
	if err != nil {
		return product.Product{}, err
	}

	s := f.sample(all)
	programs, positions := f.programs(s)
	p := product.Product{
		Position:      func(name string) string { return cmp.Or(positions[name], f.Position(name)) },
		Name:          f.Name,
		Title:         f.Title(),
		Programs:      programs,
		Install:       f.spec.Install,
		Nodes:         f.nodeCount(),
		Ports:         len(f.spec.Ports),
		LeaderUnknown: f.leader == nil,
		Maintenance:   slices.Sorted(maps.Keys(f.maintenance)),
		Version: func(ctx context.Context) (string, error) {
			version, err := f.findVersion(ctx, s)
			return cmp.Or(version, product.VersionUnknown), err
		},
		New: func(place product.Place) (product.Cluster, error) { return f.place(all, place) },
	}

	if p.Promise, err = f.promise.render(s); err != nil {
		return product.Product{}, err
	}

	p.Promise = strings.Join(strings.Fields(p.Promise), " ")
	if f.durable != nil {
		if p.Durable, err = f.durable.True(s); err != nil {
			return product.Product{}, fmt.Errorf("%s: durable: %w", f.source, err)
		}
	}
	if p.Ordered, err = f.isOrdered(s); err != nil {
		return product.Product{}, fmt.Errorf("%s: ordered: %w", f.Position("ordered"), err)
	}

	renewal, err := f.renewal.render(s)
	if err != nil || renewal == "" {
		return p, err
	}
	if p.Renewal, err = time.ParseDuration(strings.TrimSpace(renewal)); err != nil || p.Renewal < 0 ||
		p.Renewal > renewalMax {
		return product.Product{}, fmt.Errorf("%s: %.60q, want a duration from 0 to %v", f.renewal.at, renewal, renewalMax)
	}
	return p, nil
}

// isOrdered evaluates the key "ordered".
func (f *File) isOrdered(s scope) (bool, error) {
	if f.ordered == nil {
		return false, nil
	}
	ordered, err := f.ordered.True(s)
	if ordered && (f.client != nil || !f.spec.Write.RESP.given()) {
		return false, errors.New("true, but only resp requests can be pipelined: remove the key")
	}
	return ordered, err
}

// controlRequests returns the requests that form, restart and query a cluster.
func (f *File) controlRequests() []*request {
	requests := append([]*request{f.leader, f.ready, f.login}, requestsOf(f.form, f.afterStart)...)
	return slices.DeleteFunc(requests, func(r *request) bool { return r == nil })
}

func requestsOf(lists ...[]step) (requests []*request) {
	for _, step := range slices.Concat(lists...) {
		requests = append(requests, step.request)
	}
	return requests
}

// nodeCommands returns the commands that always run on the hosts of the nodes. Some may be nil.
func (f *File) nodeCommands() []*command {
	commands := slices.Concat(f.processes, f.init, []*command{f.serverVersion})
	for _, r := range f.controlRequests() {
		if r.kind == kindRun && r.when == nil {
			commands = append(commands, r.args)
		}
	}
	return commands
}

// programs returns the programs that the file runs, except for those in a node's directory, and their positions.
func (f *File) programs(s scope) (programs []string, positions map[string]string) {
	return f.programsOf(s, append(f.nodeCommands(), f.client), f.spec.Requires)
}

// programsOf is like programs, for the given commands and required programs. Paths are those on the host of s.
func (f *File) programsOf(
	s scope, commands []*command, required []string,
) (programs []string, positions map[string]string) {
	positions = map[string]string{}
	add := func(name, at string) {
		name = s.programPath(name)
		if positions[name] == "" && !strings.HasPrefix(name, s.node.Dir+"/") {
			programs, positions[name] = append(programs, name), at[:strings.LastIndex(at, ": ")]
		}
	}

	for _, c := range commands {
		if c == nil {
			continue
		}
		if words, _ := c.words(s); len(words) > 0 { // Product.New reports any error later
			add(words[0].Text, c.at)
		}
	}

	for _, name := range required {
		add(name, f.at("requires"))
	}
	return programs, positions
}

// findVersion returns the first version number that the file's command prints on the host of s, or "".
func (f *File) findVersion(ctx context.Context, s scope) (string, error) {
	if f.serverVersion == nil {
		return "", nil
	}

	args, err := f.serverVersion.render(s)
	if err != nil {
		return "", err
	}

	ctx, cancel := context.WithTimeout(ctx, versionTimeout)
	defer cancel()

	x := exchange{scope: s, request: &request{field: "server_version", kind: kindRun}, sent: driver.Request{Args: args}}
	if err := x.send(ctx, nodehost.Command{On: s.on, Dir: s.on.Mirror(f.here)}); err != nil {
		return "", x.failure(err)
	}

	if found := versionNumber.FindStringSubmatch(x.reply.Body + "\n" + x.reply.Error); found != nil {
		return found[1], nil
	}
	if strings.Contains(x.reply.Body, "(devel)") { // a Go program that was not built from a release
		return "(devel)", nil
	}
	return "", x.failure(x.check())
}

// place returns a cluster whose nodes raftmark will start. It renders all templates first, so that template errors are
// reported before any node starts.
func (f *File) place(vars map[string]string, place product.Place) (product.Cluster, error) {
	nodes := place.Nodes
	if len(f.processes) == 0 {
		return nil, fmt.Errorf("%s: start: missing, so the file works only with --targets", f.source)
	}
	if len(nodes) == 0 {
		return nil, fmt.Errorf("%s: the cluster has no nodes", f.source)
	}

	if err := f.checkOwnPassword(); err != nil {
		return nil, err
	}

	c, err := f.newCluster(vars, nodes, false)
	if err != nil {
		return nil, err
	}

	c.versions = map[int]string{}
	byHost := map[*product.Host]string{}
	for _, n := range nodes {
		if _, known := byHost[n.On]; !known {
			s := f.sample(vars)
			s.on = n.On
			if byHost[n.On], err = f.findVersion(context.Background(), s); err != nil {
				return nil, err
			}
		}
		c.versions[n.ID] = byHost[n.On]
	}

	c.within = cmp.Or(place.StartWithin, c.within)
	dry := *c.binding
	dry.session = nil // nothing has been captured yet
	for _, n := range nodes {
		for _, first := range []bool{true, false} {
			if _, err := c.plan(scope{binding: &dry, node: n, firstStart: first, on: n.On}); err != nil {
				return nil, err
			}
		}
	}

	return c, nil
}

// Attach returns a Cluster for servers that are already running, without connecting to them. Its Commands and Form
// methods must not be used. A target is HOST:PORT, followed by /PORT for each additional port that the file's requests
// use. The prefixes https:// and rediss:// enable TLS.
func (f *File) Attach(vars map[string]string, targets []string) (product.Cluster, []product.Node, error) {
	all, err := f.resolve(vars)
	if err != nil {
		return nil, nil, err
	}
	if len(targets) < 1 || len(targets) > targetsMax {
		return nil, nil, fmt.Errorf("%d targets, want 1 to %d", len(targets), targetsMax)
	}

	nodes := make([]product.Node, len(targets))
	secure := 0
	for i, target := range targets {
		scheme, address, ok := strings.Cut(target, "://")
		switch scheme = strings.ToLower(scheme); {
		case !ok:
			address = target
		case scheme == "https" || scheme == "rediss":
			secure++
		case scheme != "http" && scheme != "redis":
			return nil, nil, fmt.Errorf("target: scheme %.20q, want http, https, redis, rediss or none", scheme)
		}
		if nodes[i], err = f.parseTarget(i+1, address); err != nil {
			return nil, nil, err
		}
	}

	if secure > 0 && (secure < len(targets) || f.client != nil) {
		return nil, nil, errors.New("targets: https:// and rediss:// must be on all targets, and need HTTP, gRPC or RESP")
	}
	if err := f.checkAttachable(); err != nil {
		return nil, nil, err
	}

	c, err := f.newCluster(all, nodes, secure > 0)
	if err == nil {
		err = c.checkTargets(targets)
	}
	if err != nil {
		return nil, nil, err
	}

	c.refusesPlaintext = !access.AsksForPlaintext(targets...)
	if scheme, _, ok := strings.Cut(targets[0], "://"); ok {
		c.scheme = scheme + "://"
	}
	return c, nodes, nil
}

// HasLeaderQuery reports whether the file has the request "leader".
func (f *File) HasLeaderQuery() bool { return f.leader != nil }

// AttachWith is like Attach, but uses the given credentials instead of the file's.
func (f *File) AttachWith(targets []string, credentials access.Credentials) (product.Cluster, []product.Node, error) {
	attached, nodes, err := f.Attach(nil, targets)
	if err != nil {
		return nil, nil, err
	}

	c := attached.(*cluster)
	c.tls = credentials.TLS
	c.password = credentials.Secret
	return c, nodes, nil
}

func (f *File) parseTarget(id int, target string) (product.Node, error) {
	if strings.Contains(target, "@") {
		return product.Node{}, fmt.Errorf("target %d contains credentials: use the system file's key credentials", id)
	}

	host, ports, err := net.SplitHostPort(strings.TrimSuffix(target, "/"))
	n := product.Node{ID: id, Host: host}
	ok := err == nil && host != ""
	for text := range strings.SplitSeq(ports, "/") {
		port, err := strconv.Atoi(text)
		n.Ports = append(n.Ports, port)
		ok = ok && err == nil && port >= 1 && port <= 65535
	}

	if !ok || len(n.Ports) > len(f.spec.Ports) {
		return n, fmt.Errorf("target %.80q, want HOST:PORT with ports from 1 to 65535, or at most HOST:%s", target,
			strings.ToUpper(strings.Join(f.spec.Ports, "/")))
	}
	return n, nil
}

// newCluster creates a cluster, and loads its password and certificates.
func (f *File) newCluster(vars map[string]string, nodes []product.Node, secure bool) (c *cluster, err error) {
	c = &cluster{
		binding:  &binding{File: f, vars: vars, nodes: nodes, session: &session{loggingIn: make(chan struct{}, 1)}},
		clients:  map[clientKey]driver.Client{},
		starts:   map[int]int{},
		progress: map[int]progress{},
		within:   startWithinDefault,
	}
	c.secrets = f.Secrets(redact.New(), vars)
	if err := c.bindGRPC(vars); err != nil {
		return nil, err
	}

	if login := f.spec.Credentials; login != nil {
		if c.password, err = f.readPassword(*login); err != nil {
			return nil, fmt.Errorf("%s: credentials: %w", f.source, err)
		}
		c.masker = newMasker(login.User, c.password)
	}
	if secure || f.spec.TLS != nil {
		if c.tls, err = f.tlsConfig(c.clientScope(nodes[0])); err != nil {
			return nil, fmt.Errorf("%s: tls: %w", f.source, err)
		}
	}

	return c, nil
}

func (f *File) readPassword(login credentialsSpec) (string, error) {
	if login.PasswordFile != "" {
		return access.Source{File: f.path(login.PasswordFile)}.Password()
	}

	password := os.Getenv(login.PasswordEnv)
	if password == "" {
		return "", fmt.Errorf("the environment variable %s is empty, want the password", login.PasswordEnv)
	}
	return password, nil
}

func (f *File) tlsConfig(s scope) (*tls.Config, error) {
	var paths [3]string
	for i, t := range []*template{f.ca, f.cert, f.key} {
		name, err := t.render(s)
		if err != nil {
			return nil, err
		}
		if name != "" {
			paths[i] = f.path(name)
		}
	}

	config, err := loadTLS(paths)
	if err == nil && f.spec.TLS != nil {
		config.ServerName = f.spec.TLS.ServerName
	}
	return config, err
}

// loadTLS reads the optional PEM files of a CA, a certificate and its key.
func loadTLS(paths [3]string) (config *tls.Config, err error) {
	config = &tls.Config{MinVersion: tls.VersionTLS12}
	var pem [3][]byte
	for i, path := range paths {
		if path == "" {
			continue
		}
		if pem[i], err = readPEM(path); err != nil {
			return nil, err
		}
	}

	if pem[0] != nil {
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem[0]) {
			return nil, fmt.Errorf("ca: %s has no PEM certificate", paths[0])
		}
	}

	if pem[1] != nil {
		pair, err := tls.X509KeyPair(pem[1], pem[2])
		if err != nil {
			return nil, fmt.Errorf("cert and key: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

func readPEM(name string) ([]byte, error) {
	raw, err := readAtMost(name, pemBytesMax)
	return textfile.Decode(raw), err
}

func readAtMost(name string, bytesMax int) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	raw, err := io.ReadAll(io.LimitReader(file, int64(bytesMax)+1))
	if len(raw) > bytesMax {
		return nil, fmt.Errorf("%s is longer than the maximum of %d MiB", name, bytesMax>>20)
	}
	return raw, err
}
