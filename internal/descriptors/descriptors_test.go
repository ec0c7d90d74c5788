package descriptors

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
)

func TestAwaitTriesAgainForWantOfADescriptorOnly(t *testing.T) {
	left := []error{
		&os.PathError{Op: "open", Path: "a", Err: syscall.EMFILE}, &os.PathError{Op: "open", Path: "a", Err: syscall.ENFILE},
		nil, syscall.EIO,
	}
	open := func() (int, error) {
		err := left[0]
		left = left[1:]
		return len(left), err
	}
	if got, err := Await(open); got != 1 || err != nil {
		t.Errorf("got %d, %v, want the third answer", got, err)
	}
	if _, err := Await(open); !errors.Is(err, syscall.EIO) {
		t.Errorf("got %v, want the error of the disk", err)
	}
}

func TestInUseCountsWhatIsOpened(t *testing.T) {
	limit, err := Limit()
	if err != nil || limit < LimitMin {
		t.Fatalf("got %d, %v", limit, err)
	}
	before, err := InUse()
	if err != nil {
		t.Fatal(err)
	}
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = r.Close(), w.Close() }()
	if after, err := InUse(); err != nil || after != before+2 {
		t.Errorf("got %d, %v, want 2 more than %d", after, err, before)
	}
}

// Whatever the limit is, what is kept for the node holds its tables and some files more; and from LimitMin on there is
// room for clients beside the 31 that a node has open.
func TestBudgetKeepsWhatTheNodeNeeds(t *testing.T) {
	for limit := 1; limit < 1<<17; limit = limit*5/4 + 1 {
		b := BudgetOf(limit)
		if b.Admin > limit-2*b.Tables-transientFiles+2 || b.Clients > b.Admin || b.Tables < 1 {
			t.Errorf("of %d: got %+v", limit, b)
		}
		if limit >= LimitMin && b.Clients <= 31 {
			t.Errorf("of %d: got %+v, want room for clients", limit, b)
		}
	}
	if b := BudgetOf(1024); b != (Budget{Limit: 1024, Clients: 784, Admin: 816, Tables: 64}) {
		t.Errorf("of 1024: got %+v", b)
	}
}

func TestBoundRefusesWhatLiesAbove(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	// The listener knows its bound before anybody connects: this one is above all that is open.
	free, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = free.Close() }()
	first, err := Bound(l, 1<<30, nil).Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = first.Close() }()
	refused := make(chan struct{})
	none := Bound(l, 1, func(c net.Conn) {
		_, _ = c.Write([]byte("full"))
		close(refused)
	})
	ended := make(chan error, 1)
	go func() {
		_, err := none.Accept()
		ended <- err
	}()
	late, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = late.Close() }()
	<-refused
	if text, err := io.ReadAll(late); string(text) != "full" {
		t.Errorf("got %q, %v, want to be told and closed", text, err)
	}
	_ = l.Close()
	if err := <-ended; !errors.Is(err, net.ErrClosed) {
		t.Errorf("got %v, want that the listener is closed", err)
	}
}
