package agent

import (
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/loopback"
)

const (
	// reachWithin is the timeout for connecting to a port, and for each reply from it.
	reachWithin = 3 * time.Second
	// tripsMax bounds the round trips of one call.
	tripsMax = 1000
)

// address returns this host's IP address: the server address of the ssh connection, or else the first global unicast
// address.
func address() string {
	if fields := strings.Fields(os.Getenv("SSH_CONNECTION")); len(fields) == 4 { // client IP and port, server IP and port
		return fields[2]
	}
	for _, ip := range interfaceAddresses() {
		if ip.IsGlobalUnicast() {
			return ip.String()
		}
	}
	return "127.0.0.1"
}

// interfaceAddresses returns the addresses of this host's interfaces, or nothing if it cannot list them.
func interfaceAddresses() (all []netip.Addr) {
	addresses, _ := net.InterfaceAddrs()
	for _, a := range addresses {
		if prefix, err := netip.ParsePrefix(a.String()); err == nil {
			all = append(all, prefix.Addr())
		}
	}
	return all
}

// SourceAddress returns the IP address from which this host connects to an address, or "". It sends nothing.
func SourceAddress(address string) string {
	conn, err := net.Dial("udp", address)
	if err != nil {
		return ""
	}
	defer func() { _ = conn.Close() }()

	ip, _, _ := net.SplitHostPort(conn.LocalAddr().String())
	return ip
}

// endpoint is a network address in the form that Dial accepts.
type endpoint struct {
	Network string `json:"network"`
	Address string `json:"address"`
	Count   int    `json:"count,omitempty"` // number of round trips to measure
	Key     string `json:"key,omitempty"`   // the [Hello.EchoKey] of the host that echoes them
}

// dial connects to an endpoint, and proxies data in both directions until one side closes.
func (s *server) dial(call *stream, to endpoint) error {
	conn, err := net.DialTimeout(to.Network, to.Address, reachWithin)
	if err != nil {
		return call.answer(nil, err)
	}
	defer func() { _ = conn.Close() }()

	if err := call.answer(nil, nil); err != nil {
		return err
	}

	var back sync.WaitGroup
	back.Go(func() {
		_, _ = io.Copy(call, conn)
		_ = call.Close() // the client then closes its side
	})
	_, err = io.Copy(conn, call)
	_ = conn.Close()
	back.Wait()
	return err
}

// claimed lists ports at one address of a host.
type claimed struct {
	Address string `json:"address"`
	Ports   []int  `json:"ports"`
	Echo    bool   `json:"echo,omitempty"` // run echo servers on them
}

// portPool hands out the ports of a session. A port stays reserved against other processes until the session ends, so
// every run gets the ports that the benchmark has tested and announced.
type portPool struct {
	reserved loopback.Ports

	mu     sync.Mutex
	leased map[int]bool
}

// lease returns the first free port at or above wanted. No other lease gets it until release is called.
func (p *portPool) lease(address string, wanted int) (port int, release func(), err error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if port, err = p.reserved.From(address, wanted, p.leased); err != nil {
		return 0, nil, err
	}

	p.leased[port] = true
	return port, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.leased, port)
	}, nil
}

// claim leases the requested ports, or the next free ones, until the call is closed.
func (s *server) claim(call *stream, wanted claimed) error {
	got := claimed{Address: wanted.Address}
	for _, first := range wanted.Ports {
		port, release, err := s.ports.lease(wanted.Address, first)
		if err != nil {
			return call.answer(nil, err)
		}
		defer release()
		got.Ports = append(got.Ports, port)

		if wanted.Echo {
			stop, err := serveEcho(net.JoinHostPort(wanted.Address, strconv.Itoa(port)), s.echoKey)
			if err != nil {
				return call.answer(nil, err)
			}
			defer stop()
		}
	}

	if err := call.answer(got, nil); err != nil {
		return err
	}

	_, err := io.Copy(io.Discard, call)
	return err
}

// serveEcho runs a TCP and a UDP echo server at an address, until stop is called.
func serveEcho(address, key string) (stop func(), err error) {
	tcp, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	udp, err := net.ListenPacket("udp", address)
	if err != nil {
		return nil, errors.Join(err, tcp.Close())
	}

	go echoStreams(tcp, key)
	go echoPackets(udp, key)
	return func() { _ = errors.Join(tcp.Close(), udp.Close()) }, nil
}

// hasKey reports whether a probe is the key, followed by one byte.
func hasKey(probe []byte, key string) bool {
	return len(probe) == len(key)+1 && subtle.ConstantTimeCompare(probe[:len(key)], []byte(key)) == 1
}

// echoStreams replies to each probe with its last byte, or with the transfer that it asks for. It closes a connection
// that sends anything else.
func echoStreams(l net.Listener, key string) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			defer func() { _ = conn.Close() }()

			probe := make([]byte, len(key)+1)
			for {
				_ = conn.SetDeadline(time.Now().Add(callMax)) // fails only on a broken connection
				if _, err := io.ReadFull(conn, probe); err != nil || !hasKey(probe, key) {
					return
				}
				if request := probe[len(key)]; request >= probeUpload {
					serveTransfer(conn, request)
					return
				}
				_, _ = conn.Write(probe[len(key):]) // the next read reports a broken connection
			}
		}()
	}
}

// echoPackets replies to each probe with its last byte, and ignores other packets.
func echoPackets(l net.PacketConn, key string) {
	packet := make([]byte, 1500)
	for {
		n, from, err := l.ReadFrom(packet)
		if err != nil {
			return
		}
		if hasKey(packet[:n], key) {
			_, _ = l.WriteTo(packet[len(key):n], from)
		}
	}
}

func (s *server) reach(call *stream, to endpoint) error {
	if to.Count < 1 || to.Count > tripsMax {
		return call.answer(nil, fmt.Errorf("%d round trips, want 1 to %d", to.Count, tripsMax))
	}
	return call.answer(RoundTrips(context.Background(), to.Network, to.Address, to.Key, to.Count))
}

// RoundTrips measures n sequential round trips to an echo port, whose agent has the given [Hello.EchoKey].
func RoundTrips(ctx context.Context, network, address, key string, n int) ([]time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, reachWithin)
	defer cancel()

	conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close() }()

	trips := make([]time.Duration, 0, n)
	for word, failures := byte(0), 0; len(trips) < n; word = (word + 1) % probeUpload {
		began := time.Now()
		wait := reachWithin
		if network == "udp" { // packets may be lost, so retry sooner
			wait /= 10
		}
		_ = conn.SetDeadline(began.Add(wait)) // fails only on a broken connection, which Write reports

		echo := []byte{word}
		_, err := conn.Write(append([]byte(key), word))
		for echo[0]++; err == nil && echo[0] != word; { // skip late replies to earlier probes
			_, err = io.ReadFull(conn, echo)
		}
		if err == nil {
			trips = append(trips, time.Since(began))
			continue
		}

		failures++
		if network != "udp" || failures == 10 {
			return nil, fmt.Errorf("no response from %s over %s: %w", address, network, err)
		}
	}

	return trips, nil
}
