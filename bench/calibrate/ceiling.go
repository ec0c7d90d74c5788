package calibrate

import (
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
)

// ceilingClients is the number of closed-loop clients. It keeps the connections busy without building up a queue.
const ceilingClients = 256

// measureGenerator returns the maximum throughput of the load generator and its client against a no-op server.
func measureGenerator(ctx context.Context, each time.Duration) (perS float64, err error) {
	server, err := startNullServer()
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, server.close()) }()

	options := loadgen.Options{
		Closed:   true,
		Clients:  ceilingClients,
		Duration: each,
		Warmup:   each / 5,
		Workload: loadgen.Workload{ReadShare: 0.1},
	}.WithDefaults()
	target, err := resp.New(resp.Options{Addrs: []string{server.addr()}, Clock: options.Clock})
	if err != nil {
		return 0, err
	}

	histograms := loadgen.NewHistograms()
	generator, err := loadgen.New(options, target, histograms)
	if err != nil {
		return 0, errors.Join(err, target.Close())
	}

	err = errors.Join(generator.Run(ctx), target.Close())
	return histograms.Stats().AchievedPerS, err
}
