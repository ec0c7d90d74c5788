package product

import (
	"bytes"
	"context"

	"github.com/raftmark/raftmark/loadgen"
)

// Apart makes a request with a client library that may go on after the end of ctx: it gets an operation of its own, and
// what it reads into that is op's when it is in time.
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
