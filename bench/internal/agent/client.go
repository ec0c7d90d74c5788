package agent

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hashicorp/yamux"
	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/version"
	"github.com/raftmark/raftmark/storage"
)

const (
	// callMax is the timeout of a short call, including the network round trip.
	callMax = 30 * time.Second
	// readMax is the maximum size of a file that is read into memory, such as a node's log or events.
	readMax = 1 << 30
)

// Client is a connection to an agent on another host. Its methods are safe for concurrent use.
type Client struct {
	host       Host
	options    Options // used to connect
	uid        string  // pod UID; set by ExpectReturn
	deleted    atomic.Bool
	kept       atomic.Bool        // set by Keep
	copied     sync.Map           // the destinations of Copy
	conn       io.ReadWriteCloser // underlies session
	session    *yamux.Session
	hello      Hello
	program    string           // path of the executable on the host
	warnings   []result.Finding // set if the executable's version may differ from ours
	translated string           // see findTranslation
	reached    time.Time
	before     busy // interference recorded on the pods that this one replaced
	clock      clock.Clock
	// clockError is the error bound of the agent's own clock readings.
	clockError time.Duration

	mu       sync.Mutex
	readings []reading // in chronological order
}

// connect returns a client for a connection on which the agent's handshake was received.
func connect(h Host, conn io.ReadWriteCloser) (*Client, error) {
	session, err := multiplex(conn, true)
	if err != nil {
		return nil, err
	}

	c := &Client{host: h, conn: conn, session: session, reached: time.Now(), clock: clock.New()}
	if err := c.call("hello", nil, &c.hello); err != nil {
		return nil, err
	}

	if err := c.findTranslation(); err != nil {
		return nil, err
	}

	ticks, err := c.open("clock", nil, &c.clockError)
	if err != nil {
		return nil, err
	}
	if err := c.readClock(ticks, clockFirst); err != nil {
		return nil, c.wrapError("read the clock", err)
	}

	go c.followClock(ticks)
	return c, nil
}

// Name returns the name of the host.
func (c *Client) Name() string { return c.host.Name }

// Hello returns the agent's description of itself. Its Program field is the hash of the executable that the nodes run.
func (c *Client) Hello() Hello { return c.hello }

// Address returns the address at which other hosts reach this one.
func (c *Client) Address() string {
	if c.host.Address != "" {
		return c.host.Address
	}
	return c.hello.Address
}

// ListenAddress returns the address on which the host's nodes listen.
func (c *Client) ListenAddress() string { return cmp.Or(c.translated, c.Address()) }

// findTranslation notes the address to which a NAT must forward the user's address, if that is on none of the host's
// interfaces. It is the one by which the host would reach it. The address of an ssh tunnel or a VPN may be another.
func (c *Client) findTranslation() error {
	ip, err := netip.ParseAddr(c.host.Address)
	if err != nil || ip.IsLoopback() || slices.Contains(c.hello.Addresses, ip.WithZone("")) {
		return nil
	}

	err = c.call("source", netip.AddrPortFrom(ip, 1).String(), &c.translated)
	c.translated = cmp.Or(c.translated, c.hello.Address) // without a route, the check of the paths fails later
	return err
}

// IP returns the address at which the host's nodes are reached. It differs from Address for a pod that has a DNS name.
func (c *Client) IP() netip.Addr {
	ip, err := netip.ParseAddr(c.host.Address)
	if err != nil {
		ip, _ = netip.ParseAddr(c.hello.Address) // the zero address, if the agent's is not valid
	}
	return ip
}

// Lost returns a channel that is closed when the connection is closed.
func (c *Client) Lost() <-chan struct{} { return c.session.CloseChan() }

// IsLost reports whether the connection is closed.
func (c *Client) IsLost() bool { return c.session.IsClosed() }

// Close stops the agent and its processes. The session's files are removed unless Keep was called.
func (c *Client) Close() {
	_ = c.session.Close() // never fails
	end(c.conn)
}

// open sends a request and decodes the reply into out. The caller reads any further data from the stream, and closes
// it.
func (c *Client) open(do string, in, out any) (*stream, error) {
	call, err := ask(c.session, do, in)
	if err != nil {
		return nil, c.wrapError(do, err)
	}

	_ = call.SetDeadline(time.Now().Add(callMax)) // fails only on a closed stream
	if err := call.replied(out); err != nil {
		return nil, c.wrapError(do, errors.Join(err, call.Close()))
	}

	return call, call.SetDeadline(time.Time{})
}

// call is like open, for a request whose reply is not followed by further data.
func (c *Client) call(do string, in, out any) error {
	call, err := c.open(do, in, out)
	if err != nil {
		return err
	}
	return call.Close()
}

// wrapError adds the host and the operation to err, unless it is nil. If the connection was lost, it wraps
// [product.ErrHostLost] instead.
func (c *Client) wrapError(do string, err error) error {
	if err == nil {
		return nil
	}
	if !c.IsLost() {
		return fmt.Errorf("host %s: %s: %w", c.host.Name, do, err)
	}
	if w, ok := c.conn.(*tunnel); ok && w.stderr.last() != "" {
		return fmt.Errorf("host %s: %w: %s", c.host.Name, product.ErrHostLost, w.stderr.last())
	}
	return fmt.Errorf("host %s: %w", c.host.Name, product.ErrHostLost)
}

// Write writes a file with mode 0600 in the session directory, creating parent directories as needed.
func (c *Client) Write(name string, data []byte) error {
	return c.write(file{Name: name, Size: int64(len(data))}, bytes.NewReader(data))
}

func (c *Client) write(f file, data io.Reader) error {
	call, err := ask(c.session, "write", f)
	if err != nil {
		return c.wrapError("write "+f.Name, err)
	}
	defer func() { _ = call.Close() }()

	_, err = io.CopyN(call, data, f.Size) // the agent waits for exactly this size, even if the file has changed
	if err == nil {
		err = call.replied(nil)
	}
	return c.wrapError("write "+f.Name, err)
}

// Read reads a file in the session directory. If the file does not exist, the error matches [fs.ErrNotExist].
func (c *Client) Read(name string) ([]byte, error) {
	f := file{Name: name}
	call, err := c.open("read", f, &f)
	if err != nil {
		return nil, err
	}
	defer func() { _ = call.Close() }()

	if f.Size > readMax {
		return nil, c.wrapError("read "+name, fmt.Errorf("%d bytes, want at most %d", f.Size, readMax))
	}

	data, err := io.ReadAll(io.LimitReader(call, f.Size))
	if err == nil && int64(len(data)) < f.Size {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		return nil, c.wrapError("read "+name, err)
	}
	return data, nil
}

// Remove removes a file or directory in the session directory.
func (c *Client) Remove(name string) error { return c.call("remove", file{Name: name}, nil) }

// Keep tells the agent to keep the session directory when it exits, except for the files that Copy has sent.
func (c *Client) Keep() error {
	c.kept.Store(true)
	return c.call("keep", true, nil)
}

// Calibrate runs the calibration on the host, which takes a few seconds.
func (c *Client) Calibrate() (result.Calibration, error) {
	var answer result.Calibration
	return answer, c.call("calibrate", nil, &answer)
}

// Space measures the disk of the session directory.
func (c *Client) Space() (space storage.Space, err error) { return space, c.call("space", nil, &space) }

// Dial connects from the host to an address.
func (c *Client) Dial(_ context.Context, network, address string) (net.Conn, error) {
	return c.open("dial", endpoint{Network: network, Address: address}, nil)
}

// RoundTrips measures n round trips from the host to an echo port; see [RoundTrips].
func (c *Client) RoundTrips(network, address, key string, n int) (trips []time.Duration, err error) {
	return trips, c.call("reach", endpoint{Network: network, Address: address, Key: key, Count: n}, &trips)
}

// lease is a call that holds a resource of a host, such as ports, until it is closed.
type lease struct{ *stream }

// Close releases the resource and waits until it is free.
func (c lease) Close() error {
	err := c.stream.Close() // closes only the sending direction
	_ = c.SetReadDeadline(time.Now().Add(callMax))
	_, readErr := io.Copy(io.Discard, c.stream)
	return errors.Join(err, readErr)
}

// Claim implements [product.Agent].
func (c *Client) Claim(address string, wanted ...int) (ports []int, held io.Closer, err error) {
	return c.claim(claimed{Address: address, Ports: wanted})
}

// Echo is like Claim, but the agent also runs an echo server on each port.
func (c *Client) Echo(address string, wanted ...int) (ports []int, held io.Closer, err error) {
	return c.claim(claimed{Address: address, Ports: wanted, Echo: true})
}

func (c *Client) claim(wanted claimed) (ports []int, held io.Closer, err error) {
	var got claimed
	call, err := c.open("claim", wanted, &got)
	if err != nil {
		return nil, nil, err
	}
	return got.Ports, lease{call}, nil
}

// upload sends the executable for the host's platform, unless the host already has it. If there is no build for that
// platform, the host uses its installed raftmark.
func (c *Client) upload(o Options) error {
	builds, err := o.builds()
	if err != nil {
		return err
	}

	i := slices.IndexFunc(builds, func(b build) bool { return b.platform == c.hello.OS+"/"+c.hello.Arch })
	if i < 0 || builds[i].hash == c.hello.Program {
		if c.hello.Program != builds[len(builds)-1].hash {
			c.warnings = versionWarnings(c.hello.Version, version.Of().String())
		}
		return nil
	}

	hash := builds[i].hash
	in, err := os.Open(builds[i].file)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()

	info, err := in.Stat()
	if err != nil {
		return err
	}

	c.program = path.Join(c.hello.Dir, "raftmark")
	c.hello.Program = hash
	return c.write(file{Name: c.program, Size: info.Size(), Run: true}, in)
}

// Start starts a process on the host. It replaces s.Program with the host's raftmark executable.
func (c *Client) Start(s child.Spec) (child.Running, error) {
	s.Program = c.program
	p := &process{client: c, done: make(chan struct{})}
	call, err := c.open("start", s, &p.started)
	if err != nil {
		return nil, err
	}
	go p.await(call)
	return p, nil
}

// process is a process on the remote host.
type process struct {
	started
	client *Client
	done   chan struct{}
	end    child.End // valid once done is closed
}

// await waits for the second reply to the start request, which reports that the process has exited.
func (p *process) await(call *stream) {
	defer func() { _ = call.Close() }()
	var e ended
	if err := call.replied(&e); err != nil {
		p.end = child.End{At: time.Now(), How: p.client.wrapError("wait for a process", err).Error(), Code: -1}
	} else {
		here, _ := p.client.Here(e.At)
		p.end = e.End
		p.end.At = p.client.clock.Time(here)
		p.end.How += " on host " + p.client.host.Name
		p.end.Log = p.client.host.Name + ":" + e.Log
	}
	close(p.done)
}

// Pid implements [child.Running].
func (p *process) Pid() int { return p.PID }

// Signal implements [child.Running].
func (p *process) Signal(s syscall.Signal) error {
	select {
	case <-p.done:
		return os.ErrProcessDone
	default:
		return p.client.call("signal", signalled{p.started, unix.SignalName(s)}, nil)
	}
}

// Stopped implements [child.Running].
func (p *process) Stopped() (stopped bool, err error) {
	return stopped, p.client.call("stopped", p.started, &stopped)
}

// Done implements [child.Running].
func (p *process) Done() <-chan struct{} { return p.done }

// End implements [child.Running].
func (p *process) End() child.End { return p.end }
