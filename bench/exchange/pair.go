package exchange

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// Options configure the two endpoints.
type Options struct {
	// Executable is the program that runs an endpoint, with "exchange-end" as its argument. Required.
	Executable string
	// Dir is the directory for the certificates and the endpoints' logs; it must exist. Required.
	Dir string
	// Config holds the transport settings. Config.Transport is required, and must not be mem.
	Config server.Config
}

// Validate returns all validation errors.
func (o Options) Validate() error {
	var errs valid.Errors
	errs.Check(o.Executable != "", `Executable = "": want the program`)
	errs.Check(o.Dir != "", `Dir = "": want a directory`)
	name := o.Config.Transport
	errs.Check(transportkind.Named(name).Networked(), "Transport = %q: want %s", name, transportkind.Networked().Or())
	return errs.Err()
}

// Pair is two connected endpoints. It is not safe for concurrent use.
type Pair struct {
	driver, echo *process
	address      string // address of the echo endpoint
}

// Used is the resource usage of a command, summed over both endpoints.
type Used struct {
	CPU                time.Duration
	Allocs, AllocBytes int64
	// Socket is nil if the transport has no socket counters.
	Socket *transport.SocketMetrics
	Machine
}

// Cell is the result of a closed-loop measurement.
type Cell struct {
	Messages  int64   // all messages, including the warm-up; Used refers to this count
	Completed float64 // messages within Loop.Duration, in shares; see loadgen.ClosedWork
	Times     *hdrhistogram.Histogram
	Used      Used
}

// Beats is the result of a heartbeat measurement.
type Beats struct {
	Sent, Lost      int
	Times, Lag      *hdrhistogram.Histogram
	FromDue         *hdrhistogram.Histogram // from the scheduled time to the reply
	Lasted          time.Duration           // the sending period, which BackgroundBytes and Snapshots cover
	BackgroundBytes int64
	Snapshots       []time.Duration
	Used            Used
}

// Connections is the result of a connection measurement.
type Connections struct {
	Took []time.Duration
	// Handshakes counts the TLS handshakes, and Resumed those that resumed a session.
	Handshakes, Resumed uint64
	// Socket holds the connecting node's final socket counters, or nil if the transport has no counters.
	Socket *transport.SocketMetrics
	Used   Used
}

// Start starts both endpoints and waits until they are connected.
func Start(ctx context.Context, o Options) (*Pair, error) {
	if err := o.Validate(); err != nil {
		return nil, fmt.Errorf("exchange options: %w", err)
	}

	open := openCommand{Config: o.Config}
	if transportkind.Named(open.Config.Transport).Encrypted {
		open.Config.TLSDir = filepath.Join(o.Dir, "tls")
		if err := cluster.WriteCertificates(open.Config.TLSDir, clusterName, int(freshNode)); err != nil {
			return nil, err
		}
	}

	p := &Pair{}
	err := p.start(ctx, o, open)
	if err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return p, nil
}

func (p *Pair) start(ctx context.Context, o Options, open openCommand) (err error) {
	addresses := map[*process]string{}
	for _, end := range []struct {
		name string
		into **process
	}{{"driver", &p.driver}, {"echo", &p.echo}} {
		if *end.into, err = startProcess(o.Executable, o.Dir, end.name); err != nil {
			return err
		}
		open.Node++
		a, err := (*end.into).call(ctx, command{Open: &open})
		if err != nil {
			return err
		}
		addresses[*end.into] = a.Address
	}

	p.address = addresses[p.echo]
	_, err = p.echo.call(ctx, command{Peer: &peerCommand{Node: driverNode, Address: addresses[p.driver]}})
	if err != nil {
		return err
	}

	_, err = p.driver.call(ctx, command{Peer: &peerCommand{Node: echoNode, Address: p.address}})
	return err
}

// Loop runs a closed loop.
func (p *Pair) Loop(ctx context.Context, o Loop) (c Cell, err error) {
	var done *loopResult
	c.Used, err = p.measure(ctx, func() error {
		a, err := p.driver.callFor(ctx, o.Warmup+o.Duration, command{Loop: &o})
		done = a.Loop
		return err
	})
	if err != nil {
		return c, err
	}
	c.Messages = done.Messages
	c.Completed = done.Completed
	c.Times, err = decodeHistogram(done.Histogram)
	return c, err
}

// Beat times heartbeats.
func (p *Pair) Beat(ctx context.Context, o Beat) (b Beats, err error) {
	var done *beatResult
	b.Used, err = p.measure(ctx, func() error {
		a, err := p.driver.callFor(ctx, o.Duration, command{Beat: &o})
		done = a.Beat
		return err
	})
	if err != nil {
		return b, err
	}

	b.Sent = done.Sent
	b.Lost = done.Lost
	b.BackgroundBytes = done.BackgroundBytes
	b.Lasted, b.Snapshots = time.Duration(done.LastedNs), durations(done.SnapshotsNs)
	var lagErr, dueErr error
	b.Times, err = decodeHistogram(done.Histogram)
	b.Lag, lagErr = decodeHistogram(done.Lag)
	b.FromDue, dueErr = decodeHistogram(done.FromDue)
	return b, errors.Join(err, lagErr, dueErr)
}

// Connect times new connections to the echo endpoint.
func (p *Pair) Connect(ctx context.Context, o Connect) (c Connections, err error) {
	o.Address = p.address
	var done *connectDone
	c.Used, err = p.measure(ctx, func() error {
		a, err := p.driver.callFor(ctx, time.Duration(o.Count)*connectMax, command{Connect: &o})
		done = a.Connect
		return err
	})
	if err != nil {
		return c, err
	}

	c.Took = durations(done.TookNs)
	c.Socket = done.Socket
	c.Handshakes = done.Handshakes
	c.Resumed = done.Resumed
	return c, nil
}

// Facts returns information about the driver's sockets and the kernel's settings.
func (p *Pair) Facts(ctx context.Context) (f Facts, err error) {
	a, err := p.driver.call(ctx, command{Facts: &struct{}{}})
	if err == nil && a.Facts != nil {
		f = *a.Facts
	}
	return f, err
}

// measure runs a command and returns its resource usage.
func (p *Pair) measure(ctx context.Context, run func() error) (used Used, err error) {
	ends := [2]*process{p.driver, p.echo}
	ids := []int{os.Getpid(), p.driver.PID(), p.echo.PID()}
	own := hostinfo.ProcessCPU()
	before := readMachine(ids...)
	var first [2]*usage
	for i, end := range ends {
		if first[i], err = end.usage(ctx); err != nil {
			return used, err
		}
	}

	if err := run(); err != nil {
		return used, err
	}

	var socket transport.SocketMetrics
	counted := true
	for i, end := range ends {
		last, err := end.usage(ctx)
		if err != nil {
			return used, err
		}

		d := last.since(first[i])
		if d.Dropped > 0 {
			return used, fmt.Errorf("%s: %d messages were dropped: %w", end.name, d.Dropped, ErrLost)
		}
		used.CPU += d.CPU
		used.Allocs += int64(d.Allocs)
		used.AllocBytes += int64(d.AllocBytes)
		counted = counted && d.Socket != nil
		if counted {
			socket = plus(socket, *d.Socket)
		}
	}

	if counted {
		used.Socket = &socket
	}

	used.Machine = readMachine(ids...).since(before, used.CPU+hostinfo.ProcessCPU()-own)
	return used, nil
}

func (p *process) usage(ctx context.Context) (*usage, error) {
	a, err := p.call(ctx, command{Usage: &struct{}{}})
	if err == nil && a.Usage == nil {
		err = fmt.Errorf("%s: the reply has no resource usage", p.name)
	}
	return a.Usage, err
}

// Close stops both endpoints.
func (p *Pair) Close() error {
	var errs []error
	for _, end := range []*process{p.driver, p.echo} {
		if end != nil {
			errs = append(errs, end.close())
		}
	}
	return errors.Join(errs...)
}

func decodeHistogram(text []byte) (*hdrhistogram.Histogram, error) {
	h, err := hdrhistogram.Decode(text)
	if err != nil {
		return nil, fmt.Errorf("decode histogram: %w", err)
	}
	return h, nil
}

func durations(ns []int64) []time.Duration {
	all := make([]time.Duration, len(ns))
	for i, n := range ns {
		all[i] = time.Duration(n)
	}
	return all
}
