package product

import (
	"context"
	"errors"
	"testing"

	"github.com/raftmark/raftmark/loadgen"
)

// The function Apart runs a request in a separate goroutine, on a copy of the operation. A request that keeps running
// after its context is canceled must not modify the original operation.
func TestApartIsolatesOperationFromCanceledRequest(t *testing.T) {
	op := &loadgen.Op{Kind: loadgen.Get, Key: []byte("k")}
	read := func(opCopy *loadgen.Op) error {
		opCopy.Value = append([]byte("v of "), opCopy.Key...)
		return nil
	}
	if err := Apart(t.Context(), op, read); err != nil || string(op.Value) != "v of k" {
		t.Errorf("got value %q and error %v, want the value that the callback read", op.Value, err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	apartReturned := make(chan struct{})
	copyModified := make(chan struct{})
	err := Apart(ctx, op, func(opCopy *loadgen.Op) error {
		cancel()
		<-apartReturned
		opCopy.Key[0], opCopy.Value[0] = 'x', 'x'
		close(copyModified)
		return nil
	})

	close(apartReturned)
	<-copyModified
	if !errors.Is(err, context.Canceled) || string(op.Key) != "k" || string(op.Value) != "v of k" {
		t.Errorf("got %v, key %q and value %q; want context.Canceled and an unchanged operation", err, op.Key, op.Value)
	}
}
