package product

import (
	"bytes"
	"context"

	"github.com/raftmark/raftmark/loadgen"
)

// Apart runs a request in its own goroutine, for client libraries that may keep running after ctx is done. The callback
// receives a copy of op. The copy's value is stored in op only if the callback succeeds before ctx is done.
func Apart(ctx context.Context, op *loadgen.Op, do func(own *loadgen.Op) error) error {
	own := &loadgen.Op{Kind: op.Kind, Key: bytes.Clone(op.Key), Value: bytes.Clone(op.Value)}
	done := make(chan error, 1)
	go func() { done <- do(own) }()
	select {
	case err := <-done:
		if err == nil {
			op.Value = own.Value
		}
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
