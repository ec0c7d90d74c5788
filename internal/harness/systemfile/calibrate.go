package systemfile

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/raftmark/raftmark/internal/harness/driver"
	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	calibrationPhase   = 400 * time.Millisecond
	calibrationClients = 64
	calibrationBytes   = 128
)

// Calibration holds a driver's own overhead, measured without a real server.
type Calibration struct {
	Driver string // "http", "resp" or "process"
	// P50 and P99 are latencies with one request in flight.
	P50, P99 time.Duration
	// MaxRate is the number of requests per second with 64 in flight. The no-op server shares the CPUs with the driver.
	MaxRate float64
	// Covers describes which overheads the measurements include.
	Covers string
}

// Calibrate measures the file's driver for about a second, with the default variables. The HTTP and RESP drivers send
// the file's write request to an in-process no-op server. A client process is sent echo messages, and may reply with
// anything.
func (f *File) Calibrate(ctx context.Context) (Calibration, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	result := Calibration{Driver: f.Driver()}
	call, end, err := f.emptyCall(ctx, cancel, &result)
	if err == nil {
		defer end()
		err = measure(ctx, call, &result)
	}
	if err != nil && errors.Is(ctx.Err(), context.Canceled) {
		err = context.Cause(ctx) // for example, the no-op server ran out of file descriptors
	}
	if err != nil {
		return Calibration{}, fmt.Errorf("calibrate the %s driver: %w", result.Driver, err)
	}

	return result, nil
}

// emptyCall returns a function that sends one request without involving a real server, and a cleanup function.
func (f *File) emptyCall(
	ctx context.Context, fail context.CancelCauseFunc, result *Calibration,
) (call func() error, end func(), err error) {
	port, err := driver.ServeEmpty(ctx, result.Driver == kindRESP, fail)
	if err != nil {
		return nil, nil, err
	}

	n := product.Node{ID: 1, Dir: os.TempDir(), Ports: slices.Repeat([]int{port}, len(f.spec.Ports))}
	c := &cluster{
		binding: &binding{File: f, vars: f.Vars(), nodes: []product.Node{n}},
		clients: map[clientKey]driver.Client{},
	}
	if f.client != nil {
		result.Covers = "the pipes, JSON and the client process's message loop, but not its client library"
		echo := &request{field: "echo", kind: kindMessage, message: "echo"}
		return func() error {
			_, err := c.ask(ctx, echo, c.scope(n), n)
			return err
		}, func() { _ = c.Close() }, nil
	}

	result.Covers = "templates, the protocol and loopback TCP for a 128 B write, but not TLS or conditions on replies"
	conn, err := c.dial(n, 0)
	if err != nil {
		return nil, nil, err
	}
	conn.unchecked = true
	op := &loadgen.Op{Kind: loadgen.Set, Key: []byte("calibration"), Value: make([]byte, calibrationBytes)}

	// Each call gets a copy, because calls are concurrent and Do records the connection in the operation.
	return func() error { return conn.Do(ctx, new(*op)) }, func() { _ = conn.Close() }, nil
}

func measure(ctx context.Context, call func() error, result *Calibration) error {
	if err := call(); err != nil { // warm up: the first call connects or starts the process
		return err
	}

	var latencies []time.Duration
	for start := time.Now(); len(latencies) == 0 || time.Since(start) < calibrationPhase; {
		sent := time.Now()
		if err := call(); err != nil {
			return err
		}
		latencies = append(latencies, time.Since(sent))
	}

	slices.Sort(latencies)
	result.P50, result.P99 = latencies[len(latencies)/2], latencies[len(latencies)*99/100]
	var clients errgroup.Group
	var done atomic.Int64
	start := time.Now()
	for range calibrationClients {
		clients.Go(func() error {
			for first := true; first || (time.Since(start) < calibrationPhase && ctx.Err() == nil); first = false {
				if err := call(); err != nil {
					return err
				}
				done.Add(1)
			}
			return nil
		})
	}

	err := clients.Wait()
	result.MaxRate = float64(done.Load()) / time.Since(start).Seconds()
	return err
}
