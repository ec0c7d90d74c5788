package testbed

import (
	"cmp"
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/supervisor"
	"github.com/raftmark/raftmark/internal/harness/system"
	"github.com/raftmark/raftmark/loadgen"
)

// faulty is a cluster whose reads find no value, and whose operations return err.
type faulty struct {
	idle
	script string
	err    error
	see    func(request, reply string)
}

func (f *faulty) Commands(product.Node) ([]product.Command, error) {
	return []product.Command{{Program: "sh", Args: []string{"-c", cmp.Or(f.script, "exec sleep 600")}}}, nil
}

func (f *faulty) Dial(context.Context, product.Node) (product.Conn, error) { return f, nil }
func (f *faulty) Observe(see func(request, reply string))                  { f.see = see }

func (f *faulty) LeaderQuery(context.Context, product.Node) (request, reply string) {
	return "ROLE", "primary"
}

func (f *faulty) Do(_ context.Context, op *loadgen.Op) error {
	op.Value = nil
	if f.see != nil {
		f.see(string(op.Key), "{}")
	}
	return f.err
}

// checkFaulty runs Check on a one-node faulty cluster, and returns the steps that Check reported.
func checkFaulty(t *testing.T, f *faulty) (steps []Step, err error) {
	err = Check(t.Context(), Options{Dir: t.TempDir(), StartWithin: 10 * time.Second, Product: product.Product{
		Title: "x", Nodes: 1, Ports: 1,
		Version: func(context.Context) (string, error) { return product.VersionUnknown, nil },
		New: func(p product.Place) (product.Cluster, error) {
			if l, err := net.Listen("tcp", p.Nodes[0].Address(0)); err == nil { // an open port only speeds up the first step
				t.Cleanup(func() { _ = l.Close() })
			}
			return f, nil
		},
	}}, func(s Step) { steps = append(steps, s) })
	return steps, err
}

func TestCheckShowsTheExchangeOfAWrongRead(t *testing.T) {
	steps, err := checkFaulty(t, &faulty{})
	e, ok := errors.AsType[*product.ExchangeError](err)
	if !ok || !strings.HasPrefix(e.Request, checkKey) || e.Reply != "{}" || steps[0].Detail != "1 node of x" {
		t.Errorf("got error %v, exchange %+v and steps %+v; want the request and reply of the failed read", err, e, steps)
	}
}

func TestCheckShowsNoServerLogForAFailedClient(t *testing.T) {
	_, err := checkFaulty(t, &faulty{err: product.Fatal(errors.New("the client exited"))})
	if !product.IsFatal(err) || errors.As(err, new(*NodeError)) {
		t.Errorf("got %v, want a fatal error that includes no server log", err)
	}
}

func TestExitShowsBothEndsOfTheLog(t *testing.T) {
	for _, last := range []string{"20", "9000"} {
		c := newCluster(Options{Dir: t.TempDir(), Product: product.Product{
			Nodes: 1, Ports: 1,
			New: func(product.Place) (product.Cluster, error) { return &faulty{script: "seq " + last + "; exit 2"}, nil },
		}})
		t.Cleanup(func() { _ = c.Close() })
		if err := c.launch(t.Context()); err != nil {
			t.Fatal(err)
		}
		e, ok := errors.AsType[*NodeError](c.Watch(t.Context()))
		if !ok || strings.Join(e.Head, " ") != "1 2 3 4 5" || len(e.Tail) != tailLines || e.Tail[tailLines-1] != last {
			t.Errorf("got %#v, want a NodeError with the first and last lines of the log", e)
		}
	}
}

func TestMissingLeaderShowsTheQuery(t *testing.T) {
	k := &checker{Cluster: &Cluster{servers: &faulty{}, nodes: []*member{
		{at: product.Node{ID: 1}}, {at: product.Node{ID: 2}, run: new(supervisor.Node)},
	}}}
	e, ok := errors.AsType[*product.ExchangeError](k.withLeaderQuery(t.Context(), system.ErrNoLeader))
	if !ok || e.Request != "node 2: ROLE" || e.Reply != "node 2: primary" {
		t.Errorf("got %#v, want an ExchangeError with the leader query and reply of node 2", e)
	}
}
