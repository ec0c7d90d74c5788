package loopback

import (
	"errors"
	"syscall"
	"testing"
)

func TestFileReservesAPortUntilItIsClosed(t *testing.T) {
	var ports Ports // keeps concurrent runs of this test apart
	defer ports.Close()
	port, err := ports.From("127.0.0.1", portMax, nil)
	if err != nil {
		t.Fatal(err)
	}
	port += 1 << 16 // on a Mac, ports itself has locked the file of the real port

	for range 2 {
		first, err := reserveWithFile(port)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := reserveWithFile(port); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("got error %v for a reserved port, want EADDRINUSE", err)
		}
		if err := first.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
