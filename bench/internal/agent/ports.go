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
	"syscall"
	"time"
)

const (
	// portTries is the number of consecutive ports to try, starting at the requested port.
	portTries = 100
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
}

// claim reserves the requested ports, or the next free ones, and runs echo servers on them until the call is closed.
func (s *server) claim(call *stream, wanted claimed) error {
	var held []io.Closer
	defer func() {
		for _, h := range held {
			_ = h.Close()
		}
	}()

	got := claimed{Address: wanted.Address}
	for _, port := range wanted.Ports {
		free, both, err := take(wanted.Address, port, s.echoKey)
		if err != nil {
			return call.answer(nil, err)
		}
		held, got.Ports = append(held, both...), append(got.Ports, free)
	}

	if err := call.answer(got, nil); err != nil {
		return err
	}

	_, err := io.Copy(io.Discard, call)
	return err
}

// take listens on the first port at or above wanted that is free for both TCP and UDP.
func take(address string, wanted int, key string) (port int, held []io.Closer, err error) {
	for port = wanted; port < wanted+portTries; port++ {
		at := net.JoinHostPort(address, strconv.Itoa(port))
		tcp, tcpErr := net.Listen("tcp", at)
		if tcpErr == nil {
			udp, udpErr := net.ListenPacket("udp", at)
			if udpErr == nil {
				go echoStreams(tcp, key)
				go echoPackets(udp, key)
				return port, []io.Closer{tcp, udp}, nil
			}
			tcpErr = errors.Join(udpErr, tcp.Close())
		}
		if err = tcpErr; !errors.Is(err, syscall.EADDRINUSE) {
			break
		}
	}

	return 0, nil, err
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
