package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/adminhttp"
	"github.com/raftmark/raftmark/internal/analysis/diagnosis"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/harness/collect"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
)

// measure runs the benchmark for a JSON-encoded plant (an injected bottleneck), and stores the result in the directory
// out. It writes a byte to standard output when the load begins.
func measure(ctx context.Context, text, out, raftmark string) error {
	var p plant
	if err := json.Unmarshal([]byte(text), &p); err != nil {
		return err
	}
	if p.Apply > 0 {
		return measureSlowMachine(ctx, p, out)
	}
	if p.Lab {
		if done, err := enterLab(); done {
			return err
		}
	}
	s, err := bench.ParseScenario("blind.yaml", []byte(p.scenario()))
	if err != nil {
		return err
	}
	if p.MemoryLimit != "" { // affects only the nodes, because Go reads GOMEMLIMIT at startup
		if err := os.Setenv("GOMEMLIMIT", p.MemoryLimit); err != nil {
			return err
		}
	}
	var watching sync.WaitGroup
	var watchErr error
	watch, stop := context.WithCancel(ctx)
	watching.Go(func() { watchErr = watchLoad(watch, p, out) })
	_, err = bench.Run(watch, bench.Options{
		Scenario: s, Dir: out, Executable: raftmark, CalibrateEach: 10 * time.Millisecond,
		Report: func(u bench.Update) {
			if u.Phase == "check" { // stop early: the telemetry is complete, and is still written
				stop()
			}
		},
	})
	stop()
	watching.Wait()
	return errors.Join(err, watchErr, ctx.Err())
}

// enterLab re-executes this command inside an emulated network. It returns false only in the re-executed process, which
// then continues with the work.
func enterLab() (done bool, err error) {
	entered, code, err := bench.EnterLab()
	if code != 0 {
		err = errors.Join(err, fmt.Errorf("exit code %d in the network lab", code))
	}
	return entered || err != nil, err
}

// watchLoad signals the start of the load on standard output, and pauses the leader if p.PauseLeader is set.
func watchLoad(ctx context.Context, p plant, out string) error {
	if p.Hogs == 0 && p.Fsync == 0 && p.PauseClient == 0 && p.PauseLeader == 0 {
		return nil
	}
	var leader server.Status
	for leader.Clients.Commands < 20 {
		if err := await.Pause(ctx, 20*time.Millisecond); err != nil {
			return errors.New("the load did not begin")
		}
		files, _ := filepath.Glob(filepath.Join(out, "data", "*", "node-*", "*.yaml")) // the pattern is valid
		for _, file := range files {
			if status, err := statusOf(ctx, file); err == nil && status.IsLeader() {
				leader = status
			}
		}
	}
	fmt.Println()
	if p.PauseLeader == 0 || await.Pause(ctx, warmup+steady/3) != nil {
		return nil
	}
	return pause(leader.PID, p.PauseLeader)
}

func statusOf(ctx context.Context, configFile string) (status server.Status, err error) {
	config, err := server.ReadConfig(configFile)
	if err != nil {
		return status, err
	}
	data, err := adminhttp.Get(ctx, &http.Client{Timeout: time.Second}, config.AdminListen, "/status")
	if err != nil {
		return status, err
	}
	return status, json.Unmarshal(data, &status)
}

// slowMachine is a state machine that sleeps for a fixed time per applied entry.
type slowMachine struct {
	replica.Machine
	perEntry time.Duration
}

func (m slowMachine) Apply(span raft.Span, results [][]byte) error {
	if results != nil { // sleep only on the leader, so that shutdown stays fast
		time.Sleep(m.perEntry * time.Duration(len(span.Entries)))
	}
	return m.Machine.Apply(span, results)
}

// measureSlowMachine runs three in-process nodes with a slowMachine, because the benchmark does not support custom
// state machines. It collects their telemetry in the same way as raftmark explain --admin.
func measureSlowMachine(ctx context.Context, p plant, out string) (err error) {
	peers, configs := map[raft.NodeID]server.Peer{}, make([]server.Config, 3)
	for i := range configs {
		c := &configs[i]
		*c = server.Config{
			Node: raft.NodeID(i + 1), DataDir: filepath.Join(out, fmt.Sprint(i+1)), Peers: peers, WALPrimeBytes: -1,
			OpenMachine: func(string) (replica.Machine, error) { return slowMachine{kv.NewNull(), p.Apply}, nil },
		}
		for _, l := range []*net.Listener{&c.PeerListener, &c.AdminListener} {
			if *l, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
				return err
			}
		}
		peers[c.Node] = server.Peer{Peer: c.PeerListener.Addr().String(), Admin: c.AdminListener.Addr().String()}
	}
	var nodes []*server.Node
	for _, c := range configs {
		node, startErr := server.Start(c)
		if startErr != nil {
			return startErr
		}
		defer func() { err = errors.Join(err, node.Abort()) }()
		nodes = append(nodes, node)
	}
	load, stop := context.WithCancel(ctx)
	var loading sync.WaitGroup
	loading.Go(func() {
		for due := time.Now(); await.Pause(load, time.Until(due)) == nil; due = due.Add(time.Second / time.Duration(p.Rate)) {
			for _, node := range nodes { // only the leader accepts the proposal
				node.Replica().Propose(&replica.Proposal{Data: []byte("x"), Done: func(*replica.Proposal) {}})
			}
		}
	})
	_ = await.Pause(ctx, warmup) // collect.Cluster reports a canceled context
	seen, err := collect.Cluster(ctx, []string{peers[1].Admin}, steady)
	stop()
	loading.Wait()
	if err != nil {
		return err
	}
	data, err := diagnosis.Encode([]diagnosis.Recording{seen.Recording})
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(out, result.TelemetryFile), data, 0o644)
}
