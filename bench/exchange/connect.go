package exchange

import (
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport"
)

// firstLanes is the number of transport lanes that connect before any snapshot is sent: control and append.
const firstLanes = 2

// runConnect measures the time to connect to the other endpoint. That endpoint learns about the connecting node from
// the handshake, and sends it no messages.
func (e *end) runConnect(ctx context.Context, o Connect) (*connectDone, error) {
	var done connectDone
	if o.Again {
		return &done, e.connectAgain(ctx, o, &done)
	}

	for range o.Count {
		c, err := e.openConnecting()
		if err != nil {
			return nil, err
		}
		err = c.connect(ctx, o.Address, &done)
		if err = errors.Join(err, c.transport.Close()); err != nil {
			return nil, err
		}
		done.count(c.transport.Metrics(), nil)
	}

	return &done, nil
}

// connectAgain reconnects the same transport Count times, after an untimed first connection.
func (e *end) connectAgain(ctx context.Context, o Connect, done *connectDone) (err error) {
	c, err := e.openConnecting()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.transport.Close()) }()

	if err = c.connect(ctx, o.Address, &connectDone{}); err != nil {
		return err
	}

	before := c.transport.Metrics()
	for range o.Count {
		if err = c.transport.SetPeers(nil, raft.None); err != nil {
			return err
		}
		if err = c.connect(ctx, o.Address, done); err != nil {
			return err
		}
	}

	done.count(c.transport.Metrics(), &before)
	return err
}

// count adds the current transport counters to d. If the before argument is not nil, it adds only the increase since
// that reading.
func (d *connectDone) count(now transport.Metrics, before *transport.Metrics) {
	s := now.Socket
	if h := now.Handshakes; h != nil {
		d.Handshakes += h.Done
		d.Resumed += h.Resumed
	}

	if before != nil {
		s = minus(s, before.Socket)
		if h := before.Handshakes; h != nil {
			d.Handshakes -= h.Done
			d.Resumed -= h.Resumed
		}
	}

	if s == (transport.SocketMetrics{}) {
		return
	}
	if d.Socket != nil {
		s = plus(*d.Socket, s)
	}
	d.Socket = &s
}

// connecting is a transport that is used only to time connections.
type connecting struct {
	transport server.PeerTransport
	up        chan struct{} // receives one value per connected lane
}

func (e *end) openConnecting() (*connecting, error) {
	c := configOf(&openCommand{Node: freshNode, Config: e.config})
	c.Logger = nil // avoid several log lines per connection
	t, err := server.OpenTransport(c)
	if err != nil {
		return nil, err
	}

	made := &connecting{transport: t, up: make(chan struct{}, 64)}
	err = t.Start(func(raft.Message) {}, func(_ raft.NodeID, up bool) {
		if up {
			select {
			case made.up <- struct{}{}:
			default: // connect does not need further signals
			}
		}
	})
	if err != nil {
		return nil, errors.Join(err, t.Close())
	}

	return made, nil
}

// connect records the time until the control and append lanes complete their handshakes.
func (c *connecting) connect(ctx context.Context, address string, done *connectDone) error {
	ctx, cancel := context.WithTimeoutCause(ctx, connectMax, errors.New("no connection"))
	defer cancel()

	for len(c.up) > 0 {
		<-c.up
	}
	start := time.Now()
	if err := c.transport.SetPeers(map[raft.NodeID]string{echoNode: address}, raft.None); err != nil {
		return err
	}

	for range firstLanes {
		select {
		case <-c.up:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}

	done.TookNs = append(done.TookNs, int64(time.Since(start)))
	return nil
}
