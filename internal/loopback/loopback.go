package loopback

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/internal/forksafe"
)

// The port range. It lies below the ephemeral port range, so outgoing connections cannot take the ports of a node while
// it restarts.
const (
	portMin  = 20000
	portMax  = 32000
	triesMax = 1000 // attempts per requested address
)

// fromTries is the number of consecutive ports that [Ports.From] tries.
const fromTries = 100

// Ports holds port reservations. Until Close or process exit, all other users of this package in the network namespace
// skip these ports, whichever user runs them. The ports therefore stay free while a node starts or is down. Unrelated
// programs can still bind them, so a caller that fails to bind a port must request another. The zero value has no
// reservations.
type Ports struct {
	mu     sync.Mutex
	claims map[int]io.Closer // by port
}

// claim reserves a port. The error is EADDRINUSE if the port is reserved, but not by p.
//
// A new claim is kept only if check succeeds. It comes before that check, because binding the port of another cluster,
// however briefly, can make the start of its node fail.
func (p *Ports) claim(port int, check func() error) error {
	p.mu.Lock()
	defer p.mu.Unlock()

	reserve := reserveWithFile
	if runtime.GOOS == "linux" {
		reserve = reserveWithSocket
		// Otherwise, a child process could keep the port bound after the check. macOS could create no socket meanwhile.
		unblock := forksafe.Block()
		defer unblock()
	}

	if p.claims[port] != nil {
		return check()
	}

	reservation, err := reserve(port)
	if errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("another cluster has reserved port %d: %w", port, syscall.EADDRINUSE)
	}
	if err != nil {
		return fmt.Errorf("reserve port %d: %w", port, err)
	}

	if err := check(); err != nil {
		_ = reservation.Close() // nothing was written
		return err
	}

	if p.claims == nil {
		p.claims = map[int]io.Closer{}
	}
	p.claims[port] = reservation
	return nil
}

// Keep reserves the ports of previously used addresses. The error is EADDRINUSE if another cluster has reserved one.
func (p *Ports) Keep(addresses ...string) error {
	for _, address := range addresses {
		at, err := netip.ParseAddrPort(address)
		if err != nil { // Addresses did not choose it
			continue
		}
		if err := p.claim(int(at.Port()), func() error { return nil }); err != nil {
			return err
		}
	}
	return nil
}

// Close releases all reservations.
func (p *Ports) Close() error {
	p.mu.Lock()
	defer p.mu.Unlock()

	unblock := forksafe.Block() // otherwise, a child process could keep a reservation
	defer unblock()

	var errs []error
	for _, c := range p.claims {
		errs = append(errs, c.Close())
	}
	p.claims = nil
	return errors.Join(errs...)
}

// Addresses reserves and returns n further addresses that were free for both TCP and UDP at the time of the call.
func (p *Ports) Addresses(n int) (addresses []string, err error) {
	rng := rand.New(rand.NewPCG(uint64(time.Now().UnixNano()), uint64(os.Getpid())))
	for tries := 0; len(addresses) < n; tries++ {
		if tries == n*triesMax {
			return nil, fmt.Errorf("no free port found from %d to %d", portMin, portMax)
		}

		port := portMin + rng.IntN(portMax-portMin)
		address := fmt.Sprintf("127.0.0.1:%d", port)
		isNew := !p.holds(port) && !slices.Contains(addresses, address)
		if isNew && p.claim(port, func() error { return probe(address) }) == nil {
			addresses = append(addresses, address)
		}
	}
	return addresses, nil
}

func (p *Ports) holds(port int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.claims[port] != nil
}

// From reserves and returns the first port at or above first that is free on a host's address for both TCP and UDP.
// That may be a port that p has reserved before, unless it is in skip.
func (p *Ports) From(host string, first int, skip map[int]bool) (int, error) {
	for port := first; port < first+fromTries; port++ {
		if skip[port] {
			continue
		}
		err := p.claim(port, func() error { return probe(net.JoinHostPort(host, strconv.Itoa(port))) })
		if !errors.Is(err, syscall.EADDRINUSE) {
			return port, err
		}
	}
	return 0, fmt.Errorf("no free port found from %d to %d", first, first+fromTries-1)
}

// probe returns an error unless an address can be bound for both TCP and UDP.
func probe(address string) error {
	tcp, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	udp, err := net.ListenPacket("udp", address)
	if err == nil {
		err = udp.Close()
	}
	return errors.Join(err, tcp.Close())
}
