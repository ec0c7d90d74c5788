package product

import (
	"bytes"
	"context"

	"github.com/raftmark/raftmark/loadgen"
)

// Apart runs a request through a client library that may continue after ctx is done. do receives a copy of op, and its
// value is copied back only if it succeeds in time.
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
