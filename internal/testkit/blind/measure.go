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

// measure makes one run in out. It writes a byte to standard output when the load begins.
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
	if p.MemoryLimit != "" { // for the nodes; this process has already read it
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
			if u.Phase == "check" { // the telemetry is complete, and an interrupted benchmark still writes it
				stop()
			}
		},
	})
	stop()
	watching.Wait()
	return errors.Join(err, watchErr, ctx.Err())
}

// enterLab runs this command again in the network lab. done is false in that second process, if it can use the lab.
func enterLab() (done bool, err error) {
	entered, code, err := bench.EnterLab()
	if code != 0 {
		err = errors.Join(err, fmt.Errorf("exit code %d in the network lab", code))
	}
	return entered || err != nil, err
}

// watchLoad announces the start of the load, and pauses the leader if the plant says so.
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

// slowMachine takes a fixed time per entry.
type slowMachine struct {
	replica.Machine
	perEntry time.Duration
}

func (m slowMachine) Apply(span raft.Span, results [][]byte) error {
	if results != nil { // on the leader, so that the nodes stop at once
		time.Sleep(m.perEntry * time.Duration(len(span.Entries)))
	}
	return m.Machine.Apply(span, results)
}

// measureSlowMachine runs three nodes with their own state machine, which the benchmark cannot do, and observes them as
// raftmark explain --admin does.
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
			for _, node := range nodes { // the followers refuse
				node.Replica().Propose(&replica.Proposal{Data: []byte("x"), Done: func(*replica.Proposal) {}})
			}
		}
	})
	_ = await.Pause(ctx, warmup) // the observation fails if ctx is done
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
