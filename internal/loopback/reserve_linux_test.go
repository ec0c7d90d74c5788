package loopback

import (
	"net"
	"os/exec"
	"sync"
	"testing"
)

func TestAddressesStayReservedUntilClose(t *testing.T) {
	var owner, otherCluster Ports
	addresses, err := owner.Addresses(1)
	if err != nil {
		t.Fatal(err)
	}
	check := func(string) bool {
		t.Error("a second Ports value probed a reserved address; the probe binds the port, " +
			"so the reserving process could fail to listen")
		return true
	}
	if otherCluster.claim(addresses[0], check) {
		t.Error("a second Ports value claimed an address that is reserved but has no listener")
	}
	if err := owner.Close(); err != nil {
		t.Error(err)
	}
	if !otherCluster.claim(addresses[0], free) {
		t.Error("the address is still reserved after Close")
	}
	if err := otherCluster.Close(); err != nil {
		t.Error(err)
	}
}

// Between fork and exec, a child process inherits the socket with which Addresses probes a port. The returned port must
// be free nevertheless.
func TestAddressIsFreeWhileChildProcessesStart(t *testing.T) {
	var done sync.WaitGroup
	t.Cleanup(done.Wait)
	done.Go(func() {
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
