package loopback

import (
	"net"
	"os/exec"
	"sync"
	"testing"
)

func TestAddressesAreKept(t *testing.T) {
	var here, there Ports
	addresses, err := here.Addresses(1)
	if err != nil {
		t.Fatal(err)
	}
	if there.claim(addresses[0]) {
		t.Error("somebody else got the address of a node that is down")
	}
	if err := here.Close(); err != nil {
		t.Error(err)
	}
	if !there.claim(addresses[0]) {
		t.Error("nobody gets the address afterwards")
	}
	if err := there.Close(); err != nil {
		t.Error(err)
	}
}

// repeat calls f in the background until the test ends.
func repeat(t *testing.T, f func()) {
	var done sync.WaitGroup
	t.Cleanup(done.Wait)
	done.Go(func() {
		for t.Context().Err() == nil {
			f()
		}
	})
}

func TestAddressIsFreeWhileChildProcessesStart(t *testing.T) {
	repeat(t, func() { _ = exec.Command("true").Run() })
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

func TestSearchDoesNotBindAReservedAddress(t *testing.T) {
	var here, there Ports
	t.Cleanup(func() { _ = here.Close() })
	addresses, err := here.Addresses(1)
	if err != nil {
		t.Fatal(err)
	}
	repeat(t, func() { there.reserve(addresses[0]) })
	for range 2000 {
		l, err := net.Listen("tcp", addresses[0])
		if err != nil {
			t.Fatal(err)
		}
		_ = l.Close()
	}
}
