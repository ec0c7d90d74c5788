package nodehost

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/system/product"
)

// The names of the operations in the agent's protocol.
const (
	opRun       = "run"
	opPrepare   = "prepare"
	opMissing   = "missing"
	opFind      = "find"
	opIsScript  = "script"
	opUnchanged = "unchanged"
	opReadLog   = "log"
	opUsage     = "usage"
	opCPU       = "cpu"
	opProc      = "proc"
	opSockets   = "sockets"
	opData      = "data"
)

// on performs an operation in this process if h is nil, and otherwise through the host's agent.
func on[In, Out any](
	ctx context.Context, h *product.Host, name string, do func(context.Context, In) (Out, error), in In,
) (out Out, err error) {
	if h == nil {
		return do(ctx, in)
	}
	err = h.Call(ctx, name, in, &out)
	return out, err
}

// Server performs the operations that an agent receives. The zero value is ready, and is safe for concurrent use.
type Server struct {
	watch program.Watch
}

// Do performs one operation, whose argument is JSON.
func (s *Server) Do(ctx context.Context, name string, argument []byte) (any, error) {
	switch name {
	case opRun:
		return serve(ctx, run, argument)
	case opPrepare:
		return serve(ctx, prepare, argument)
	case opMissing:
		return serve(ctx, missing, argument)
	case opFind:
		return serve(ctx, find, argument)
	case opIsScript:
		return serve(ctx, isScript, argument)
	case opUnchanged:
		return serve(ctx, unchanged(&s.watch), argument)
	case opReadLog:
		return serve(ctx, readLog, argument)
	case opUsage:
		return serve(ctx, measureUsage, argument)
	case opCPU:
		return serve(ctx, cpuTimes, argument)
	case opProc:
		return serve(ctx, procMetrics, argument)
	case opSockets:
		return serve(ctx, sockets, argument)
	case opData:
		return serve(ctx, findData, argument)
	default:
		return nil, fmt.Errorf("unknown operation %.40q", name)
	}
}

func serve[In, Out any](ctx context.Context, do func(context.Context, In) (Out, error), argument []byte) (any, error) {
	var in In
	if err := json.Unmarshal(argument, &in); err != nil {
		return nil, err
	}
	return do(ctx, in)
}
