package loopback

import (
	"errors"
	"net"
	"net/netip"
	"os/exec"
	"sync"
	"syscall"
	"testing"
)

func TestAddressesStayReservedUntilClose(t *testing.T) {
	var firstCluster, secondCluster Ports
	addresses, err := firstCluster.Addresses(1)
	if err != nil {
		t.Fatal(err)
	}

	port := int(netip.MustParseAddrPort(addresses[0]).Port())
	failIfProbed := func() error {
		t.Error("a second Ports value probed a reserved address; the probe binds the port, " +
			"so the reserving process could fail to listen")
		return nil
	}
	if secondCluster.claim(port, failIfProbed) == nil {
		t.Error("a second Ports value claimed an address that is reserved but has no listener")
	}
	if err := secondCluster.Keep(addresses...); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("Keep of another cluster's address: got %v, want %v", err, syscall.EADDRINUSE)
	}
	if err := errors.Join(firstCluster.Keep(addresses...), firstCluster.Close()); err != nil {
		t.Error(err)
	}
	if err := errors.Join(secondCluster.Keep(addresses...), secondCluster.Close()); err != nil {
		t.Errorf("after Close: %v", err)
	}
}

// Between fork and exec, a child process inherits the socket with which Addresses probes a port. The returned port must
// be free nevertheless.
func TestAddressIsFreeWhileChildProcessesStart(t *testing.T) {
	var spawner sync.WaitGroup
	t.Cleanup(spawner.Wait)
	spawner.Go(func() {
		for t.Context().Err() == nil {
			_ = exec.CommandContext(t.Context(), "true").Run()
		}
	})

	var p Ports
	defer func() { _ = p.Close() }()
	for range 100 {
		addresses, err := p.Addresses(5)
		if err != nil {
			t.Fatal(err)
		}
		for _, address := range addresses {
			l, err := net.Listen("tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			_ = l.Close()
		}
	}
}
