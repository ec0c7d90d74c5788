package systemfile

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/scrape"
	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
)

type spaceSpec struct {
	requestSpec `yaml:",inline"`

	Used          string `yaml:"used" doc:"The bytes that the node uses, such as json.used."`
	Limit         string `yaml:"limit" doc:"The bytes at which the node evicts keys or rejects writes."`
	KeepsVersions bool   `yaml:"keeps_versions" doc:"Whether an overwrite takes as much space as a new key."`
}

// spaceQuery is the compiled section "space".
type spaceQuery struct {
	request     *request
	used, limit *expr.Expr
}

func (c *compiler) spaceQuery(s *spaceSpec) *spaceQuery {
	if s == nil {
		return nil
	}

	c.check(s.Used != "", "space.used", "missing, want a part of the reply, such as json.used")
	c.check(s.Limit != "", "space.limit", "missing, want a part of the reply, or a number of bytes")
	return &spaceQuery{
		request: c.request("space", s.requestSpec, forNode),
		used:    c.condition("space.used", s.Used, forNode|forReply),
		limit:   c.condition("space.limit", s.Limit, forNode|forReply),
	}
}

// SpaceServers implements [space.Lister]. Without the section "space", it uses the metrics db_size and db_quota, or
// else INFO.
func (c *cluster) SpaceServers(ctx context.Context) (servers []space.Server) {
	hasQuota := c.exports(scraped.DatabaseSize) && c.exports(scraped.DatabaseQuota)
	if c.space == nil && !hasQuota && c.Driver(c.vars) == kindRESP {
		servers = space.FromAddresses(ctx, c.respAddresses(), c.respOptions())
		for i := range servers {
			servers[i].Share = 1 // a hash tag in the file's keys sends all of them to one shard of a Redis Cluster
		}
		return servers
	}

	for i, n := range c.nodes {
		read := func(ctx context.Context) (space.Reading, error) { return c.readSpace(ctx, n) }
		server := space.Server{Address: n.Address(0), Read: read}
		if c.space == nil && hasQuota {
			server = space.FromMetrics(c.Metrics(), i)
			server.Group = func(ctx context.Context) ([]space.Server, error) { return c.readMembers(ctx, n) }
		}
		servers = append(servers, server)
	}
	return servers
}

// readMembers returns the members that a node lists, if the file says where the list has their addresses.
func (c *cluster) readMembers(ctx context.Context, n product.Node) (servers []space.Server, err error) {
	l := c.metrics.lists[scraped.Members]
	if l.Address == "" {
		return nil, nil
	}

	elements, err := c.readList(ctx, l, n)
	if err != nil {
		return nil, fmt.Errorf("POST %s: %w", l.Post, err)
	}

	for _, element := range elements {
		fields, _ := element.(map[string]any)
		address := fields[l.Address]
		if several, ok := address.([]any); ok && len(several) > 0 {
			address = several[0]
		}
		if url, ok := address.(string); ok { // a member that has not started has none
			servers = append(servers, c.memberAt(url))
		}
	}
	return servers, nil
}

// memberAt returns a member that need not be a target. It is read with the targets' TLS settings and credentials.
func (c *cluster) memberAt(url string) space.Server {
	address := url[strings.LastIndex(url, "/")+1:]
	read := func(ctx context.Context) (space.Reading, error) {
		member, _, err := c.Attach(c.vars, []string{c.scheme + address})
		if err != nil {
			return space.Reading{}, err
		}
		defer func() { _ = member.Close() }() // the reading is already known

		return space.FromMetrics(scrape.SourceOf(member), 0).Read(ctx)
	}
	return space.Server{Address: address, Read: read}
}

func (c *cluster) exports(q scraped.Quantity) bool {
	return c.metrics != nil && c.metrics.selectors[q].Name != nil
}

func (c *cluster) readSpace(ctx context.Context, n product.Node) (space.Reading, error) {
	q := c.space
	if q == nil {
		return space.Reading{}, errors.New(`the system file has no "space" request`)
	}

	x, err := c.ask(ctx, q.request, c.scope(n), n)
	if err == nil {
		err = x.failure(x.check())
	}
	if err != nil {
		return space.Reading{}, q.request.locate(err)
	}

	r := space.Reading{
		Used:          x.bytes(q.used),
		Limit:         x.bytes(q.limit),
		Of:            q.limit.String(),
		KeepsVersions: c.spec.Space.KeepsVersions,
	}
	if r.Used < 0 || math.IsNaN(r.Used) || math.IsNaN(r.Limit) {
		err := x.unexpected(", want numbers of bytes for space.used and space.limit")
		return space.Reading{}, q.request.locate(x.failure(err))
	}
	if r.Limit <= 0 {
		r.Limit = space.NoLimit
	}
	return r, nil
}

// bytes returns the value of an expression as a number of bytes, or NaN if it is not one.
func (x *exchange) bytes(e *expr.Expr) float64 {
	text, _, _ := e.Value(&x.scope) // an error leaves no number
	n, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsInf(n, 0) {
		return math.NaN()
	}
	return n
}
