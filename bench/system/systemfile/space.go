package systemfile

import (
	"context"
	"fmt"
	"math"
	"strconv"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/bench/system/eviction"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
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

// SpaceServers implements [space.Lister]. Without the section "space", it uses the metrics db_size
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

// info returns one section of a node's INFO.
func (c *cluster) info(ctx context.Context, n product.Node, section string) (text string, err error) {
	client, err := c.shared(kindRESP, n, c.operations[loadgen.Set].request.port)
	if err != nil {
		return "", err
	}

	err = client.With(ctx, nil, func(s driver.Sender) error {
		alive := func() bool {
			_, err := s.Send(ctx, driver.Request{Args: []string{"PING"}})
			return err == nil
		}

		reply, err := s.Send(ctx, driver.Request{Args: []string{"INFO", section}})
		if err == nil && reply.Failed {
			return eviction.InfoError(resp.ReplyError(reply.Error), alive)
		}
		text = reply.Body
		return err
	})
	return text, err
}

func (c *cluster) exports(q scraped.Quantity) bool {
	return c.metrics != nil && c.metrics.selectors[q].Name != nil
}

func (c *cluster) readSpace(ctx context.Context, n product.Node) (space.Reading, error) {
	q := c.space
	if q == nil {
		return space.Reading{}, fmt.Errorf("%w: the system file has no key space", space.ErrNoLimit)
	}

	x, err := c.ask(ctx, q.request, c.scope(n), n)
	if err == nil {
		err = x.failure(x.check())
	}
	if err != nil {
		return space.Reading{}, q.request.locate(err)
	}

	r := space.Reading{Used: x.bytes(q.used), Limit: x.bytes(q.limit), Of: q.limit.String()}
	if r.Used < 0 || math.IsNaN(r.Used) || math.IsNaN(r.Limit) {
		err := x.unexpected(", want numbers of bytes for space.used and space.limit")
		return space.Reading{}, q.request.locate(x.failure(err))
	}
	if r.Limit <= 0 {
		return space.Reading{}, space.ErrNoLimit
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
