package transporttest

import (
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// Proxy forwards traffic between two nodes. While frozen, it forwards nothing and keeps the connections open.
type Proxy struct {
	// Addr is the address to dial instead of the target's.
	Addr string

	network  string // "tcp" or "udp"
	frozen   atomic.Bool
	freezeMu sync.RWMutex // write-locked while the proxy is frozen
	mu       sync.Mutex
	closed   bool
	open     []io.Closer
	work     sync.WaitGroup
	// records records the data that each connection sent to the target.
	records []*record
}

// record holds the data sent on one TCP connection or from one UDP address. Each part is the result of one read.
type record struct{ parts [][]byte }

// recording starts a new record.
func (p *Proxy) recording() *record {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := &record{}
	p.records = append(p.records, r)
	return r
}

func (p *Proxy) add(r *record, part []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	r.parts = append(r.parts, append([]byte(nil), part...))
}

// Replay resends each recorded connection to target on a new connection, and returns the number of connections and
// bytes. It waits until target closes each TCP connection, or briefly for UDP.
func (p *Proxy) Replay(t testing.TB, target string) (connections, bytes int) {
	t.Helper()
	for _, parts := range p.heard() {
		conn, err := net.Dial(p.network, target)
		if err != nil {
			t.Fatal(err)
		}

		connections++
		for _, part := range parts {
			n, err := conn.Write(part)
			bytes += n
			if err != nil {
				break // the target has closed the connection
			}
		}

		_ = conn.SetReadDeadline(time.Now().Add(waitTimeout))
		if p.network == "udp" {
			_ = conn.SetReadDeadline(time.Now().Add(100 * time.Millisecond))
		}
		_, _ = io.Copy(io.Discard, conn)
		_ = conn.Close()
	}

	return connections, bytes
}

// heard returns the data recorded so far for each connection. More may still be in flight.
func (p *Proxy) heard() [][][]byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	records := make([][][]byte, 0, len(p.records))
	for _, r := range p.records {
		records = append(records, slices.Clone(r.parts))
	}
	return records
}

// Freeze suspends (true) or resumes (false) forwarding.
func (p *Proxy) Freeze(on bool) {
	switch was := p.frozen.Swap(on); {
	case on && !was:
		p.freezeMu.Lock()
	case was && !on:
		p.freezeMu.Unlock()
	}
}

func newProxy(t testing.TB, network string) *Proxy {
	p := &Proxy{network: network}
	t.Cleanup(func() {
		p.Freeze(false)
		p.mu.Lock()
		p.closed = true
		open := p.open
		p.mu.Unlock()
		for _, c := range open {
			_ = c.Close()
		}
		p.work.Wait()
	})
	return p
}

// keep registers c to be closed at cleanup. If the proxy is already closed, it closes c and returns false.
func (p *Proxy) keep(c io.Closer) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		_ = c.Close()
		return false
	}
	p.open = append(p.open, c)
	return true
}

// wait blocks while the proxy is frozen.
func (p *Proxy) wait() {
	p.freezeMu.RLock()
	defer p.freezeMu.RUnlock()
}

// ProxyTCP starts a TCP proxy for target.
func ProxyTCP(t testing.TB, target string) *Proxy {
	t.Helper()
	p := newProxy(t, "tcp")
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	p.keep(listener)
	p.Addr = listener.Addr().String()
	p.work.Go(func() {
		for {
			from, err := listener.Accept()
			if err != nil {
				return
			}
			p.work.Go(func() { p.join(from, target) })
		}
	})

	return p
}

// join dials target and forwards data in both directions.
func (p *Proxy) join(from net.Conn, target string) {
	p.wait()
	to, err := net.Dial("tcp", target)
	if err != nil {
		_ = from.Close()
		return
	}
	if !p.keep(from) || !p.keep(to) {
		_ = from.Close()
		return
	}
	records := p.recording()
	p.work.Go(func() { p.pass(from, to, func(b []byte) { p.add(records, b) }) })
	p.pass(to, from, func([]byte) {})
}

func (p *Proxy) pass(from, to net.Conn, heard func([]byte)) {
	buffer := make([]byte, 64<<10)
	for {
		p.wait()
		n, err := from.Read(buffer)
		p.wait() // also hold data that was read just before the freeze
		if n > 0 {
			heard(buffer[:n])
			if _, err := to.Write(buffer[:n]); err != nil {
				break
			}
		}
		if err != nil {
			break
		}
	}

	_ = from.Close()
	_ = to.Close()
}

// ProxyUDP starts a UDP proxy for target. It drops datagrams while frozen.
func ProxyUDP(t testing.TB, target string) *Proxy {
	t.Helper()
	p := newProxy(t, "udp")
	front, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}

	p.keep(front)
	p.Addr = front.LocalAddr().String()
	p.work.Go(func() {
		back := map[string]*net.UDPConn{} // sockets connected to the target, keyed by client address
		records := map[string]*record{}
		buffer := make([]byte, 64<<10)
		for {
			n, from, err := front.ReadFromUDP(buffer)
			if err != nil {
				return
			}

			to := back[from.String()]
			if to == nil {
				to = p.dialBack(front, from, target)
				if to == nil {
					return
				}
				back[from.String()] = to
				records[from.String()] = p.recording()
			}

			p.add(records[from.String()], buffer[:n])
			if !p.frozen.Load() {
				_, _ = to.Write(buffer[:n])
			}
		}
	})

	return p
}

// dialBack opens a socket to target and forwards the target's replies to the client address.
func (p *Proxy) dialBack(front *net.UDPConn, from *net.UDPAddr, target string) *net.UDPConn {
	conn, err := net.Dial("udp", target)
	if err != nil || !p.keep(conn) {
		return nil
	}

	to := conn.(*net.UDPConn)
	p.work.Go(func() {
		buffer := make([]byte, 64<<10)
		for {
			n, err := to.Read(buffer)
			if p.isClosed() {
				return
			}
			if err == nil && !p.frozen.Load() { // ignore read errors, because the target may be temporarily down
				_, _ = front.WriteToUDP(buffer[:n], from)
			}
		}
	})

	return to
}

func (p *Proxy) isClosed() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.closed
}
