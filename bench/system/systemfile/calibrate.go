package systemfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

const (
	calibrationPhase   = 400 * time.Millisecond
	calibrationClients = 64
	calibrationBytes   = 128
	calibrationTimeout = time.Minute
)

// Calibration holds a driver's own overhead, measured without a real server.
type Calibration struct {
	Driver string // "http", "grpc", "resp" or "process"
	// P50 and P99 are latencies with one request in flight.
	P50, P99 time.Duration
	// MaxRate is the number of requests per second with 64 in flight. The no-op server shares the CPUs with the driver.
	MaxRate float64
	// Covers describes which overheads the measurements include.
	Covers string
}

// Calibrate measures the file's driver for about a second, with the default variables; vars only select the driver.
// The HTTP, gRPC and RESP drivers send the file's write request to an in-process no-op server. A client process is sent
// echo messages, and may reply with anything.
func (f *File) Calibrate(ctx context.Context, vars map[string]string) (Calibration, error) {
	b := &binding{File: f, vars: f.Vars()}
	if err := b.bindGRPC(vars); err != nil {
		return Calibration{}, err
	}

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	result := Calibration{Driver: f.Driver(vars)}
	batch := new(connpool.Batch)
	call, end, err := b.emptyCall(ctx, cancel, batch, &result)
	if err == nil {
		defer end()
		err = measure(ctx, call, batch, &result)
	}
	if err != nil && errors.Is(ctx.Err(), context.Canceled) {
		err = context.Cause(ctx) // for example, the no-op server ran out of file descriptors
	}
	if err != nil {
		return Calibration{}, fmt.Errorf("calibrate the %s driver: %w", result.Driver, err)
	}

	return result, nil
}

// asyncCall sends one request in the way that a load does, and passes the result to done.
type asyncCall func(done func(error))

func inGoroutine(call func() error) asyncCall {
	return func(done func(error)) {
		go func() { done(call()) }()
	}
}

// emptyCall returns a function that sends one request without involving a real server, and a cleanup function.
func (b *binding) emptyCall(
	ctx context.Context, fail context.CancelCauseFunc, batch *connpool.Batch, result *Calibration,
) (call asyncCall, end func(), err error) {
	var port int
	if result.Driver == kindGRPC {
		port, err = driver.ServeEmptyGRPC(ctx, fail)
	} else {
		port, err = driver.ServeEmpty(ctx, result.Driver == kindRESP, fail)
	}
	if err != nil {
		return nil, nil, err
	}

	n := product.Node{ID: 1, Dir: os.TempDir(), Ports: slices.Repeat([]int{port}, len(b.spec.Ports))}
	b.nodes = []product.Node{n}
	c := &cluster{
		binding: b,
		clients: map[clientKey]driver.Client{},
	}
	if b.client != nil {
		result.Covers = "the pipes, JSON and the client process's message loop, but not its client library"
		echo := &request{field: "echo", kind: kindMessage, message: "echo"}
		return inGoroutine(func() error {
			_, err := c.ask(ctx, echo, c.scope(n), n)
			return err
		}), func() { _ = c.Close() }, nil
	}

	result.Covers = "templates, the protocol and loopback TCP for a 128 B write, but not TLS or conditions on replies"
	conn, err := c.dial(n, c.connections(n))
	if err != nil {
		return nil, nil, err
	}
	conn.unchecked = true
	op := &loadgen.Op{Kind: loadgen.Set, Key: []byte("calibration"), Value: make([]byte, calibrationBytes), Closed: true}
	end = func() { _ = conn.Close() }

	// Each call gets a copy, because calls are concurrent and Do records the connection in the operation.
	if !conn.CanStart() {
		return inGoroutine(func() error { return conn.Do(ctx, new(*op)) }), end, nil
	}

	clk := clock.New()
	return func(done func(error)) {
		deadline := time.Now().Add(calibrationTimeout)
		conn.Start(new(*op), product.Call{Deadline: deadline, Clock: clk, Batch: batch, Done: done})
	}, end, nil
}

func measure(ctx context.Context, call asyncCall, batch *connpool.Batch, result *Calibration) error {
	if _, err := latencyOf(call, batch); err != nil { // warm up: the first call connects or starts the process
		return err
	}

	var latencies []time.Duration
	for start := time.Now(); len(latencies) == 0 || time.Since(start) < calibrationPhase; {
		latency, err := latencyOf(call, batch)
		if err != nil {
			return err
		}
		latencies = append(latencies, latency)
	}
	slices.Sort(latencies)
	result.P50 = latencies[len(latencies)/2]
	result.P99 = latencies[len(latencies)*99/100]

	var err error
	result.MaxRate, err = maxRateOf(ctx, call)
	return err
}

func latencyOf(call asyncCall, batch *connpool.Batch) (latency time.Duration, err error) {
	finished := make(chan error, 1)
	sent := time.Now()

	batch.Hold()
	call(func(err error) {
		latency = time.Since(sent)
		finished <- err
	})
	batch.Flush()

	err = <-finished
	return latency, err
}

// maxRateOf runs a closed loop, and returns its requests per second.
func maxRateOf(ctx context.Context, call asyncCall) (rate float64, err error) {
	var completed atomic.Int64
	finished := make(chan error, calibrationClients)
	start := time.Now()

	var again func(error)
	again = func(err error) {
		completed.Add(1)
		if err != nil || time.Since(start) >= calibrationPhase || ctx.Err() != nil {
			finished <- err
			return
		}
		call(again)
	}

	for range calibrationClients {
		call(again)
	}
	for range calibrationClients {
		err = cmp.Or(err, <-finished)
	}
	return float64(completed.Load()) / time.Since(start).Seconds(), err
}
