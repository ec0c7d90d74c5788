package systemfile

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/bench/analysis/scraped"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/scrape"
	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
	"github.com/raftmark/raftmark/internal/quantity"
)

type metricsSpec struct {
	Path       string                  `yaml:"path" doc:"The path of the Prometheus endpoint. The default is /metrics."`
	Port       string                  `yaml:"port" doc:"The name of the port. The default is the first one."`
	Headers    map[string]string       `yaml:"headers" doc:"HTTP headers."`
	Ping       string                  `yaml:"ping" doc:"A path, or OPTIONS PATH, that needs no disk or peer."`
	Alarms     *listSpec               `yaml:"alarms" doc:"The list of active alarms."`
	Members    *listSpec               `yaml:"members" doc:"The list of the cluster's members."`
	TLSEnv     []string                `yaml:"tls_env" doc:"Environment variables with the paths of ca, cert and key."`
	Quantities map[string]quantitySpec `yaml:"quantities" doc:"The metric of each quantity, such as log_fsync."`
	Advice     map[string]string       `yaml:"advice" doc:"The advice for each cause, such as disk."`
}

type quantitySpec struct {
	Metric string            `yaml:"metric" doc:"A regular expression for the metric's whole name."`
	Labels map[string]string `yaml:"labels" doc:"Regular expressions for the label values of a series."`
	Unit   string            `yaml:"unit" choice:"s,ms,us,ns" doc:"The unit of a time: s (the default), ms, us or ns."`
	Limit  string            `yaml:"limit" doc:"The documented maximum: a p99 such as 10ms, or a share of db_quota."`
	Source string            `yaml:"source" doc:"The document that states the limit."`
}

// endpoint is the compiled section "metrics".
type endpoint struct {
	get, ping *request
	lists     map[scraped.List]list
	selectors map[scraped.Quantity]scrape.Selector
	guidance  scraped.Guidance
}

// endpoint compiles the section "metrics". The file cannot choose a body, so that a diagnosis writes no data.
func (c *compiler) endpoint(s *metricsSpec) *endpoint {
	if s == nil {
		return nil
	}

	request := func(field, method, path string) *request {
		if path == "" || !c.check(path[0] == '/', field, "%.60q, want a path that starts with /", path) {
			return nil
		}
		return c.request("metrics", requestSpec{HTTP: method + path, Port: s.Port, Headers: s.Headers}, forNode)
	}

	e := &endpoint{
		get:       request("metrics.path", "GET ", cmp.Or(s.Path, "/metrics")),
		selectors: map[scraped.Quantity]scrape.Selector{},
		guidance:  scraped.Guidance{Limits: map[scraped.Quantity]scraped.Limit{}, Advice: s.Advice},
	}

	if len(c.errs) == 0 { // do not repeat an error about the port or the headers
		if path, ok := strings.CutPrefix(s.Ping, "OPTIONS "); ok {
			e.ping = request("metrics.ping", "OPTIONS ", path)
		} else {
			e.ping = request("metrics.ping", "GET ", path)
		}

		e.lists = map[scraped.List]list{}
		for _, name := range []scraped.List{scraped.Alarms, scraped.Members} {
			l, field := s.Alarms, "metrics."+string(name)
			if name == scraped.Members {
				l = s.Members
			}
			if l != nil && c.check(l.Post != "" && l.Field != "", field, "want both post and field") {
				e.lists[name] = list{*l, request(field+".post", "POST ", l.Post)}
			}
		}
	}

	c.check(len(s.TLSEnv) == 0 || len(s.TLSEnv) == 3, "metrics.tls_env", "%d names, want 3: for ca, cert and key",
		len(s.TLSEnv))
	c.check(len(s.Quantities) > 0, "metrics.quantities", "missing, want at least one of %s", scraped.Mappable())
	for _, name := range slices.Sorted(maps.Keys(s.Quantities)) {
		q := scraped.Quantity(name)
		m := s.Quantities[name]
		field := "metrics.quantities." + name
		if !c.check(slices.Contains(scraped.Mappable(), q), "metrics.quantities", "%.60q, want one of %s", name,
			scraped.Mappable()) {
			continue
		}

		pattern, err := regexp.Compile("^(?:" + m.Metric + ")$")
		c.check(err == nil && m.Metric != "", field+".metric", "%.60q, want a name or a regular expression", m.Metric)
		scale := map[string]float64{"": 1, "s": 1, "ms": 1e-3, "us": 1e-6, "ns": 1e-9}[m.Unit]
		c.check(scale > 0, field+".unit", "%.60q, want s, ms, us or ns", m.Unit)
		e.selectors[q] = (scrape.Selector{Name: pattern, Labels: patterns(m.Labels), Scale: scale})

		if m.Limit != "" {
			e.guidance.Limits[q] = scraped.Limit{Max: c.limit(field+".limit", q, m.Limit), Source: m.Source}
		}
	}

	for _, code := range slices.Sorted(maps.Keys(s.Advice)) {
		c.check(slices.Contains(diagnosis.Codes(), diagnosis.Code(code)), "metrics.advice", "%.60q, want one of %s", code,
			diagnosis.Codes())
	}
	return e
}

// patterns compiles label values. A value also matches itself, even if it is not a valid regular expression.
func patterns(labels map[string]string) map[string]*regexp.Regexp {
	all := map[string]*regexp.Regexp{}
	for name, value := range labels {
		literal := "^" + regexp.QuoteMeta(value) + "$"
		pattern, err := regexp.Compile(literal + "|^(?:" + value + ")$")
		if err != nil {
			pattern = regexp.MustCompile(strings.ToValidUTF8(literal, "."))
		}
		all[name] = pattern
	}
	return all
}

func (c *compiler) limit(field string, q scraped.Quantity, text string) float64 {
	if q == scraped.DatabaseSize {
		share, ok := quantity.Share(text)
		c.check(ok && share > 0 && share <= 1, field, "%.60q, want a share above 0 and up to 100%%", text)
		return share
	}
	d, err := time.ParseDuration(text)
	if c.check(q == scraped.LogFsync || q == scraped.StateCommit || q == scraped.PeerRoundTrip, field,
		"applies only to log_fsync, state_commit, peer_round_trip and db_size") {
		c.check(err == nil && d > 0, field, "%.60q, want a duration above 0, such as 10ms", text)
	}
	return d.Seconds()
}

// urlPath splits a URL before its path. A path that starts with a digit is a list of further ports.
var urlPath = regexp.MustCompile(`^((?:https?://)?[^/]+)(/[^\d{@/][^{@]*)$`)

// AttachMetrics returns the Prometheus endpoints of running servers, and a function that closes the connections. A
// target is as for [File.Attach], or a URL. If it has one port, that port serves the metrics.
func (f *File) AttachMetrics(targets []string) (*scrape.Source, func() error, error) {
	if f.metrics == nil {
		return nil, nil, fmt.Errorf("%s: metrics: missing, want the mapping of the server's Prometheus metrics", f.source)
	}

	targets, paths := slices.Clone(targets), make([]string, len(targets))
	for i, target := range targets {
		if parts := urlPath.FindStringSubmatch(target); parts != nil {
			targets[i], paths[i] = parts[1], parts[2]
		}
	}

	attached, nodes, err := f.Attach(nil, targets)
	if err != nil {
		return nil, nil, err
	}

	c, gets := attached.(*cluster), make([]*request, len(nodes))
	hint := "use https:// and the system file's key tls"
	if env := f.spec.Metrics.TLSEnv; len(env) > 0 && f.spec.TLS == nil {
		hint = "use https:// and set " + strings.Join(env, ", ")
		if c.tls != nil {
			if c.tls, err = tlsFromEnv(env); err != nil {
				return nil, nil, err
			}
		}
	}

	for i, n := range nodes {
		if len(n.Ports) == 1 {
			c.nodes[i].Ports = slices.Repeat(n.Ports, len(f.spec.Ports))
		}
		gets[i] = new(*f.metrics.get)
		if paths[i] != "" {
			gets[i].path = &template{}
			gets[i].path.parsed, _ = expr.ParseTemplate(paths[i], nil) // it has no placeholder
		}
		for j := range i {
			if c.nodes[j].Address(0) == n.Address(0) && paths[j] == paths[i] {
				return nil, nil, fmt.Errorf("target %s appears twice", n.Address(0))
			}
		}
	}

	s := c.Metrics()
	s.Scrape = func(ctx context.Context, i int) (scrape.Values, error) { return c.scrape(ctx, gets[i], c.nodes[i]) }
	s.Hint = "a target is the address of a member's metrics; for TLS, " + hint
	return s, c.Close, nil
}

func tlsFromEnv(names []string) (*tls.Config, error) {
	var paths [3]string
	for i, name := range names {
		paths[i] = os.Getenv(name)
		// The error omits the value, which may be the key itself.
		if _, err := os.Stat(paths[i]); err != nil && paths[i] != "" {
			return nil, fmt.Errorf("$%s is not the path of a PEM file: %w", name, errors.Unwrap(err))
		}
	}
	if (paths[1] == "") != (paths[2] == "") {
		return nil, fmt.Errorf("want both $%s and $%s, or neither", names[1], names[2])
	}
	return loadTLS(paths)
}

// Metrics implements [scrape.Exporter].
func (c *cluster) Metrics() *scrape.Source {
	e := c.metrics
	if e == nil {
		return nil
	}

	s := &scrape.Source{Guidance: e.guidance, Lists: c.lists}
	s.Scrape = func(ctx context.Context, i int) (scrape.Values, error) { return c.scrape(ctx, e.get, c.nodes[i]) }
	for _, n := range c.nodes {
		s.Addresses = append(s.Addresses, n.Address(0))
	}

	if e.ping != nil {
		s.Ping = func(ctx context.Context, i int) error {
			x, err := c.ask(ctx, e.ping, c.scope(c.nodes[i]), c.nodes[i])
			if err == nil && x.reply.Status >= http.StatusBadRequest {
				return product.Fatal(x.unexpected(""))
			}
			return err
		}
	}
	return s
}

func (c *cluster) scrape(ctx context.Context, get *request, n product.Node) (values scrape.Values, err error) {
	x, err := c.ask(ctx, get, c.scope(n), n)
	op, _ := errors.AsType[*net.OpError](err)
	alert := op != nil && op.Op == "remote error" // crypto/tls does not export the type of a received alert
	wrong := alert || errors.As(err, new(*tls.CertificateVerificationError)) || errors.As(err, new(tls.RecordHeaderError))
	if err == nil {
		if err = x.check(); err == nil {
			values, err = scrape.Parse(x.reply.Body, c.metrics.selectors)
		}
		wrong = err != nil && x.reply.Status < http.StatusInternalServerError
	}
	if wrong {
		err = product.Fatal(err)
	}
	return values, c.secrets.Error(err)
}
