package quic

import (
	"context"
	"net"
	"time"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/transport/internal/fec"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

func (f *fecSocket) link(at *net.UDPAddr) *fecLink {
	f.linksMu.RLock()
	defer f.linksMu.RUnlock()
	return f.links[plain(at.AddrPort())]
}

// attach keeps a link for the address of an authenticated connection until that closes. f may be nil.
func (f *fecSocket) attach(conn *quicgo.Conn) {
	to, ok := conn.RemoteAddr().(*net.UDPAddr)
	if f == nil || !ok {
		return
	}
	f.linksMu.Lock()
	defer f.linksMu.Unlock()
	f.bind(conn, to)
	context.AfterFunc(conn.Context(), func() {
		f.linksMu.Lock()
		defer f.linksMu.Unlock()
		f.unbind(conn)
	})
}

// negotiate starts or stops protecting the packets to the peer, according to its handshake. f may be nil.
func (f *fecSocket) negotiate(conn *quicgo.Conn, peer wire.Head) {
	if f == nil {
		return
	}
	answer := fecDeclined
	if peer.Optional&wire.FeatureFEC != 0 {
		answer = fecAgreed
	}
	f.linksMu.RLock()
	defer f.linksMu.RUnlock()
	if l := f.attached[conn]; l != nil {
		l.setAnswer(answer)
	}
}

// follow returns a link for an address to which a connection has migrated, as after a NAT rebinding, or nil. quic-go
// changes a connection's address only after it has validated the path, so a forged datagram creates no link.
func (f *fecSocket) follow(to *net.UDPAddr) *fecLink {
	key := plain(to.AddrPort())
	f.linksMu.Lock()
	defer f.linksMu.Unlock()
	for conn, old := range f.attached {
		if at, ok := conn.RemoteAddr().(*net.UDPAddr); ok && plain(at.AddrPort()) == key && old != f.links[key] {
			answer := old.answer()
			f.unbind(conn)
			f.bind(conn, to).setAnswer(answer)
		}
	}
	return f.links[key]
}

// bind makes conn use the link of an address, and creates that link if necessary. f.linksMu must be held.
func (f *fecSocket) bind(conn *quicgo.Conn, to *net.UDPAddr) *fecLink {
	key := plain(to.AddrPort())
	l := f.links[key]
	if l == nil {
		l = &fecLink{socket: f, to: to}
		epoch := uint16(time.Now().UnixMicro())
		l.encoder, l.decoder = fec.New(epoch, conn.ConnectionStats().MinRTT, &f.counters)
		l.timer = time.AfterFunc(time.Hour, l.tick)
		f.links[key] = l
	}
	l.encoder.ForgetPathMTU() // conn may replace a connection whose path MTU has shrunk
	l.connections++
	f.attached[conn] = l
	return l
}

// unbind undoes bind, and drops a link that no connection uses. f.linksMu must be held.
func (f *fecSocket) unbind(conn *quicgo.Conn) {
	l := f.attached[conn]
	delete(f.attached, conn)
	l.connections--
	if l.connections == 0 {
		delete(f.links, plain(l.to.AddrPort()))
		l.setAnswer(fecUndecided)
	}
}
