package loopback

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"runtime"
	"slices"
	"sync"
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

// Ports holds the port reservations of a cluster. Until Close or process exit, other processes that use this package
// skip these ports, so the ports stay free while a node is down. Unrelated programs can still bind them, so a caller
// that fails to bind a port must request another. The zero value has no reservations.
type Ports struct {
	mu     sync.Mutex
	claims []io.Closer
}

// claim reserves an address by binding an abstract Unix socket named after it. Such a socket needs no file, and is
// released when the process exits. Only Linux has them, so other systems reserve nothing.
//
// The claim is kept only if usable accepts the address. It comes before that check, because binding the port of another
// cluster, however briefly, can make the start of its node fail.
func (p *Ports) claim(address string, usable func(address string) bool) bool {
	if runtime.GOOS != "linux" {
		return usable(address) // without forksafe.Block, under which macOS cannot create a socket
	}

	unblock := forksafe.Block() // otherwise, a child process could keep the port bound after the check
	defer unblock()

	socket, err := net.Listen("unix", "@raftmark "+address)
	if err != nil {
		return false
	}

	if !usable(address) {
		_ = socket.Close() // nothing was sent
		return false
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	p.claims = append(p.claims, socket)
	return true
}

// Keep reserves previously used addresses. It skips those that are already reserved.
func (p *Ports) Keep(addresses ...string) {
	for _, address := range addresses {
		p.claim(address, func(string) bool { return true })
	}
}

// Close releases all reservations.
func (p *Ports) Close() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	var errs []error
	for _, c := range p.claims {
		errs = append(errs, c.Close())
	}
	p.claims = nil
	return errors.Join(errs...)
}

// Addresses reserves and returns n addresses that were free for both TCP and UDP at the time of the call.
func (p *Ports) Addresses(n int) (addresses []string, err error) {
	rng := rand.New(rand.NewPCG(uint64(time.Now().UnixNano()), uint64(os.Getpid())))
	for tries := 0; len(addresses) < n; tries++ {
		if tries == n*triesMax {
			return nil, fmt.Errorf("no free port found from %d to %d", portMin, portMax)
		}
		address := fmt.Sprintf("127.0.0.1:%d", portMin+rng.IntN(portMax-portMin))
		if !slices.Contains(addresses, address) && p.claim(address, free) {
			addresses = append(addresses, address)
		}
	}
	return addresses, nil
}

// free reports whether an address can be bound for both TCP and UDP.
func free(address string) bool {
	tcp, err := net.Listen("tcp", address)
	if err != nil || tcp.Close() != nil {
		return false
	}
	udp, err := net.ListenPacket("udp", address)
	return err == nil && udp.Close() == nil
}
