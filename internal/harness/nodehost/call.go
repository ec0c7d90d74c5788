package nodehost

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/raftmark/raftmark/internal/harness/product"
)

// handlers has the operations by their names in the agent's protocol. It changes only during initialization.
var handlers = map[string]func(ctx context.Context, argument []byte) (any, error){}

// define registers an operation. The function that it returns performs the operation in this process if the host is
// nil, and otherwise through the host's agent.
func define[In, Out any](
	name string, do func(context.Context, In) (Out, error),
) func(context.Context, *product.Host, In) (Out, error) {
	handlers[name] = func(ctx context.Context, argument []byte) (any, error) {
		var in In
		if err := json.Unmarshal(argument, &in); err != nil {
			return nil, err
		}
		return do(ctx, in)
	}

	return func(ctx context.Context, h *product.Host, in In) (out Out, err error) {
		if h == nil {
			return do(ctx, in)
		}
		err = h.Call(ctx, name, in, &out)
		return out, err
	}
}

// Do performs an operation that an agent has received, whose argument is JSON. It is safe for concurrent use.
func Do(ctx context.Context, name string, argument []byte) (any, error) {
	handler, ok := handlers[name]
	if !ok {
		return nil, fmt.Errorf("unknown operation %.40q", name)
	}
	return handler(ctx, argument)
}
