package testbed

import (
	"cmp"
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/supervisor"
	"github.com/raftmark/raftmark/loadgen"
)

// faultyCluster is a cluster whose reads find no value, and whose operations return err. Each node runs script.
type faultyCluster struct {
	idleCluster
	script   string
	err      error
	observer func(request, reply string)
}

func (f *faultyCluster) Commands(product.Node) ([]product.Command, error) {
	return []product.Command{{Program: "sh", Args: []string{"-c", cmp.Or(f.script, "exec sleep 600")}}}, nil
}

func (f *faultyCluster) Dial(context.Context, product.Node) (product.Conn, error) { return f, nil }
func (f *faultyCluster) Observe(observer func(request, reply string))             { f.observer = observer }

func (f *faultyCluster) LeaderQuery(context.Context, product.Node) (request, reply string) {
	return "ROLE", "primary"
}

func (f *faultyCluster) Do(_ context.Context, op *loadgen.Op) error {
	op.Value = nil
	if f.observer != nil {
		f.observer(string(op.Key), "{}")
	}
	return f.err
}

// runCheckOnFaultyCluster runs Check on a one-node faulty cluster, and returns the steps that Check reported.
func runCheckOnFaultyCluster(t *testing.T, f *faultyCluster) (steps []Step, err error) {
	err = Check(t.Context(), Options{
		Dir:         t.TempDir(),
		StartWithin: 10 * time.Second,
		Product: product.Product{
			Title:   "x",
			Nodes:   1,
			Ports:   1,
			Version: func(context.Context) (string, error) { return product.VersionUnknown, nil },
			New: func(p product.Place) (product.Cluster, error) {
				if l, err := net.Listen("tcp", p.Nodes[0].Address(0)); err == nil { // only shortens Check's wait for the port
					t.Cleanup(func() { _ = l.Close() })
				}
				return f, nil
			},
		},
	}, func(s Step) { steps = append(steps, s) })
	return steps, err
}

func TestCheckReportsRequestAndReplyOfIncorrectRead(t *testing.T) {
	steps, err := runCheckOnFaultyCluster(t, &faultyCluster{})
	e, ok := errors.AsType[*product.ExchangeError](err)
	if !ok || !strings.HasPrefix(e.Request, checkKey) || e.Reply != "{}" || steps[0].Detail != "1 node of x" {
		t.Errorf("got error %v, exchange %+v and steps %+v; want the request and reply of the failed read", err, e, steps)
	}
}

func TestCheckShowsNoServerLogForAFailedClient(t *testing.T) {
	_, err := runCheckOnFaultyCluster(t, &faultyCluster{err: product.Fatal(errors.New("the client exited"))})
	if !product.IsFatal(err) || errors.As(err, new(*NodeError)) {
		t.Errorf("got %v, want a fatal error that includes no server log", err)
	}
}

func TestNodeExitErrorIncludesLogHeadAndTail(t *testing.T) {
	for _, lastLine := range []string{"20", "9000"} {
		c := newCluster(Options{
			Dir: t.TempDir(),
			Product: product.Product{
				Nodes: 1,
				Ports: 1,
				New: func(product.Place) (product.Cluster, error) {
					return &faultyCluster{script: "seq " + lastLine + "; exit 2"}, nil
				},
			},
		})
		t.Cleanup(func() { _ = c.Close() })
		if err := c.launch(t.Context()); err != nil {
			t.Fatal(err)
		}
		e, ok := errors.AsType[*NodeError](c.Watch(t.Context()))
		if !ok || strings.Join(e.Head, " ") != "1 2 3 4 5" || len(e.Tail) != tailLines || e.Tail[tailLines-1] != lastLine {
			t.Errorf("got %#v, want a NodeError with the first and last lines of the log", e)
		}
	}
}

func TestNoLeaderErrorIncludesLeaderQuery(t *testing.T) {
	k := &checker{Cluster: &Cluster{
		servers: &faultyCluster{},
		nodes: []*member{
			{at: product.Node{ID: 1}}, {at: product.Node{ID: 2}, run: new(supervisor.Node)},
		},
	}}
	e, ok := errors.AsType[*product.ExchangeError](k.withLeaderQuery(t.Context(), system.ErrNoLeader))
	if !ok || e.Request != "node 2: ROLE" || e.Reply != "node 2: primary" {
		t.Errorf("got %#v, want an ExchangeError with the leader query and reply of node 2", e)
	}
}
