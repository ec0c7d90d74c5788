package agent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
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
	addresses, _ := net.InterfaceAddrs() // on error, fall back to loopback
	for _, a := range addresses {
		if ip, ok := a.(*net.IPNet); ok && ip.IP.IsGlobalUnicast() {
			return ip.IP.String()
		}
	}
	return "127.0.0.1"
}

// endpoint is a network address in the form that Dial accepts.
type endpoint struct {
	Network string `json:"network"`
	Address string `json:"address"`
	Count   int    `json:"count,omitempty"` // number of round trips to measure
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
		free, both, err := take(wanted.Address, port)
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
func take(address string, wanted int) (port int, held []io.Closer, err error) {
	for port = wanted; port < wanted+portTries; port++ {
		at := net.JoinHostPort(address, strconv.Itoa(port))
		tcp, tcpErr := net.Listen("tcp", at)
		if tcpErr == nil {
			udp, udpErr := net.ListenPacket("udp", at)
			if udpErr == nil {
				go echoStreams(tcp)
				go echoPackets(udp)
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

func echoStreams(l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			defer func() { _ = conn.Close() }()
			_, _ = io.Copy(conn, conn)
		}()
	}
}

func echoPackets(l net.PacketConn) {
	packet := make([]byte, 1500)
	for {
		n, from, err := l.ReadFrom(packet)
		if err != nil {
			return
		}
		_, _ = l.WriteTo(packet[:n], from)
	}
}

func (s *server) reach(call *stream, to endpoint) error {
	if to.Count < 1 || to.Count > tripsMax {
		return call.answer(nil, fmt.Errorf("%d round trips, want 1 to %d", to.Count, tripsMax))
	}
	return call.answer(RoundTrips(context.Background(), to.Network, to.Address, to.Count))
}

// RoundTrips measures n sequential round trips to an echo port.
func RoundTrips(ctx context.Context, network, address string, n int) ([]time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, reachWithin)
	defer cancel()

	conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close() }()

	trips := make([]time.Duration, 0, n)
	for word, failures := byte(0), 0; len(trips) < n; word++ {
		began := time.Now()
		wait := reachWithin
		if network == "udp" { // packets may be lost, so retry sooner
			wait /= 10
		}
		_ = conn.SetDeadline(began.Add(wait)) // fails only on a broken connection, which Write reports

		echo := []byte{word}
		_, err := conn.Write(echo)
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
