package sut

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/product"
	nodesupervisor "github.com/raftmark/raftmark/bench/system/supervisor"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == program.Keep {
		_ = nodesupervisor.Main(os.Stdin, os.Stdout) // the parent reports a supervisor that has exited
		return
	}
	os.Exit(m.Run())
}

// underDaemon is a system that serves although its start command only waits, as "docker run" does.
type underDaemon struct{ product.Cluster }

func (underDaemon) Commands(product.Node) ([]product.Command, error) {
	return []product.Command{{Program: "sleep", Args: []string{"600"}}}, nil
}

func (underDaemon) State(context.Context, product.Node) (product.State, error) {
	return product.State{Leads: true}, nil
}

func (underDaemon) Form(context.Context) error { return nil }
func (underDaemon) Close() error               { return nil }

func TestNoTimeIsOmittedWhileASystemRunsUnderADaemon(t *testing.T) {
	e := &experiment.Experiment{Scenario: scenario.Default(), Host: &hostwatch.Meter{}}
	arm := experiment.NewArm(scenario.Arm{Scenario: e.Scenario})
	arm.Product = &product.Product{
		Nodes:   1,
		Ports:   1,
		Version: func(context.Context) (string, error) { return "1.0", nil },
		New:     func(product.Place) (product.Cluster, error) { return underDaemon{}, nil },
	}

	var now time.Duration
	omitsBusySecond := func() bool {
		now += time.Second
		e.Host.Add(hostwatch.Sample{From: now - time.Second, To: now, Others: 0.5})
		return len(e.Host.Latest().Interference().Foreign) > 0
	}

	for range 2 {
		nodes, err := startTestbed(t.Context(), e, t.TempDir(), arm, 1)
		if err != nil {
			t.Fatal(err)
		}
		during := omitsBusySecond()
		err = nodes.Release()
		after := omitsBusySecond()

		if during || !after || err != nil {
			t.Errorf("got omitted = %v during the run and %v after it (error: %v), want false and true", during, after, err)
		}
	}

	if len(arm.Findings) != 1 || arm.Findings[0].Code != finding.ProcessesUnknown {
		t.Errorf("got the findings %v, want one %s", arm.Findings, finding.ProcessesUnknown)
	}
}
