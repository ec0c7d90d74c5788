package descriptors

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
)

func TestAwaitRetriesOnlyOnDescriptorExhaustion(t *testing.T) {
	openErrors := []error{
		&os.PathError{Op: "open", Path: "a", Err: syscall.EMFILE}, &os.PathError{Op: "open", Path: "a", Err: syscall.ENFILE},
		nil, syscall.EIO,
	}
	open := func() (int, error) {
		err := openErrors[0]
		openErrors = openErrors[1:]
		return len(openErrors), err
	}
	if got, err := Await(open); got != 1 || err != nil {
		t.Errorf("got result %d and error %v, want result 1 (from the third attempt) and no error", got, err)
	}
	if _, err := Await(open); !errors.Is(err, syscall.EIO) {
		t.Errorf("got %v, want EIO", err)
	}
}

func TestInUseCountsOpenDescriptors(t *testing.T) {
	limit, err := Limit()
	if err != nil || limit < LimitMin {
		t.Fatalf("got file descriptor limit %d and error %v, want at least LimitMin", limit, err)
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
		t.Errorf("after opening a pipe: got %d open descriptors and error %v, want 2 more than the previous %d", after, err,
			before)
	}
}

// For any file descriptor limit, the budget reserves descriptors for the node's SSTables and short-lived files. Client
// connections may use only descriptor numbers below Budget.Clients. The node itself keeps 31 descriptors open, so
// Budget.Clients must exceed 31 for every supported limit (LimitMin or more).
func TestBudgetReservesDescriptorsForNode(t *testing.T) {
	for limit := 1; limit < 1<<17; limit = limit*5/4 + 1 {
		b := BudgetOf(limit)
		if b.Admin > limit-2*b.Tables-transientFiles+2 || b.Clients > b.Admin || b.Tables < 1 {
			t.Errorf("limit %d: got budget %+v, want descriptors reserved for SSTables and short-lived files", limit, b)
		}
		if limit >= LimitMin && b.Clients <= 31 {
			t.Errorf("limit %d: got budget %+v, want Clients above 31", limit, b)
		}
	}
	if b := BudgetOf(1024); b != (Budget{Limit: 1024, Clients: 784, Admin: 816, Tables: 64}) {
		t.Errorf("limit 1024: got budget %+v, want Clients 784, Admin 816 and Tables 64", b)
	}
}

func TestBoundRejectsConnectionsAboveLimit(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()

	// The listener that Bound returns rejects a connection if its descriptor number is at least the limit. No descriptor
	// number reaches 1<<30, so the first connection is accepted.
	allowedClient, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = allowedClient.Close() }()

	acceptedConn, err := Bound(l, 1<<30, nil).Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = acceptedConn.Close() }()

	rejectionSent := make(chan struct{})
	rejectingListener := Bound(l, 1, func(c net.Conn) {
		_, _ = c.Write([]byte("full"))
		close(rejectionSent)
	})
	acceptErr := make(chan error, 1)
	go func() {
		_, err := rejectingListener.Accept()
		acceptErr <- err
	}()
	rejectedClient, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = rejectedClient.Close() }()

	<-rejectionSent
	if text, err := io.ReadAll(rejectedClient); string(text) != "full" {
		t.Errorf("got %q, %v, want the rejection message and then EOF", text, err)
	}

	_ = l.Close()
	if err := <-acceptErr; !errors.Is(err, net.ErrClosed) {
		t.Errorf("got %v, want net.ErrClosed", err)
	}
}
