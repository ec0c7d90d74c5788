package systemfile

import (
	"context"
	"errors"
	"math"
	"strconv"

	"github.com/raftmark/raftmark/internal/analysis/scraped"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/space"
	"github.com/raftmark/raftmark/internal/harness/systemfile/expr"
)

type spaceSpec struct {
	Request       `yaml:",inline"`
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
		request: c.request("space", s.Request, forNode),
		used:    c.condition("space.used", s.Used, forNode|forReply),
		limit:   c.condition("space.limit", s.Limit, forNode|forReply),
	}
}

// SpaceServers implements the interface of [space.ServersOf]. Without the section "space", it uses the metrics db_size
// and db_quota, or else INFO.
func (c *cluster) SpaceServers() (servers []space.Server) {
	if c.space == nil && c.exports(scraped.DatabaseSize) && c.exports(scraped.DatabaseQuota) {
		return space.FromMetrics(c.Metrics())
	}
	if info := c.InfoServers(); c.space == nil && len(info) > 0 {
		return space.FromInfo(info)
	}

	for _, n := range c.nodes {
		servers = append(servers, space.Server{
			Address:       n.Address(0),
			Read:          func(ctx context.Context) (space.Reading, error) { return c.readSpace(ctx, n) },
			KeepsVersions: c.space != nil && c.spec.Space.KeepsVersions,
		})
	}
	return servers
}

func (c *cluster) exports(q scraped.Quantity) bool {
	return c.metrics != nil && c.metrics.selectors[q].Name != nil
}

func (c *cluster) readSpace(ctx context.Context, n product.Node) (space.Reading, error) {
	q := c.space
	if q == nil {
		return space.Reading{}, product.Fatal(errors.New("the system file has no key space"))
	}

	x, err := c.ask(ctx, q.request, c.scope(n), n)
	if err == nil {
		err = x.failure(x.check())
	}
	if err != nil {
		return space.Reading{}, q.request.locate(err)
	}

	r := space.Reading{Used: x.bytes(q.used), Limit: x.bytes(q.limit), Of: q.limit.String()}
	if r.Used < 0 || r.Limit <= 0 {
		err := x.unexpected(", want numbers of bytes for space.used and space.limit")
		return space.Reading{}, product.Fatal(q.request.locate(x.failure(err)))
	}
	return r, nil
}

// bytes returns the value of an expression as a number of bytes, or -1 if it is not one.
func (x *exchange) bytes(e *expr.Expr) float64 {
	text, _, _ := e.Value(&x.scope) // an error leaves no number
	n, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(n) || math.IsInf(n, 0) {
		return -1
	}
	return n
}
