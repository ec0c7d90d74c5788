package probe

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
)

const (
	loadClients = 32
	loadWindows = 8
	loadWindow  = 300 * time.Millisecond
	// loadPause keeps a server that does not wait for its disk from saturating the CPUs.
	loadPause = 5 * time.Millisecond

	powerClients = 4
	powerWrites  = 100
)

// groupCommit measures writes per fsync on the leader, with concurrent clients and delayed fsyncs.
func (p *prober) groupCommit(ctx context.Context) error {
	if err := p.delay(ctx, proberecord.Fsyncs, smallDelay); err != nil {
		return err
	}

	var acked atomic.Int64
	var clients errgroup.Group
	running, stop := context.WithCancel(ctx)
	for client := range loadClients {
		clients.Go(func() error {
			for await.Pause(running, loadPause) == nil {
				if err := p.write(ctx, p.leader, fmt.Sprintf("probe:load:%d", client)); err != nil {
					return err
				}
				acked.Add(1)
			}
			return nil
		})
	}

	load := &proberecord.Load{Clients: loadClients, DelayUs: smallDelay.Microseconds()}
	var last proberecord.Window
	var errs []error
	for i := range loadWindows + 1 { // the first window is a warm-up
		errs = append(errs, await.Pause(ctx, loadWindow))
		counts, err := p.DiskCounts(p.leader)
		now := proberecord.Window{Writes: acked.Load(), Fsyncs: int64(counts.Syncs)}
		if i > 0 {
			load.Windows = append(load.Windows,
				proberecord.Window{Writes: now.Writes - last.Writes, Fsyncs: now.Fsyncs - last.Fsyncs})
		}
		last, errs = now, append(errs, err)
	}

	stop()
	if err := cmp.Or(append(errs, p.delay(ctx, proberecord.Fsyncs, 0), clients.Wait(), p.sameLeader(ctx))...); err != nil {
		return err
	}

	p.result.Load = load
	return nil
}

// powerLoss simulates a power loss on all nodes immediately after the last acknowledgement, and reads the writes back.
// Fsyncs are delayed, so that a server that acknowledges before it syncs is likely to lose writes.
func (p *prober) powerLoss(ctx context.Context) error {
	if err := p.delay(ctx, proberecord.Fsyncs, smallDelay); err != nil {
		return err
	}

	keys := make([]string, powerWrites)
	clients, writing := errgroup.WithContext(ctx)
	clients.SetLimit(powerClients)
	for i := range keys {
		keys[i] = fmt.Sprintf("probe:power:%d", i)
		clients.Go(func() error { return p.write(writing, p.leader, keys[i]) })
	}

	// Give up if a write fails: during its timeout, a periodic fsync could persist the other writes and hide a loss.
	if err := clients.Wait(); err != nil {
		return err
	}
	if _, _, err := p.KillAll(ctx); err != nil {
		return err
	}
	if err := p.RestartAll(ctx); err != nil {
		return err
	}

	p.result.PowerLoss = &proberecord.PowerLoss{Acknowledged: len(keys)}
	err := p.readBack(ctx, keys)
	return cmp.Or(p.Err(), err) // prefer the error of a node that crashed on restart
}

func (p *prober) readBack(ctx context.Context, keys []string) error {
	ctx, cancel := context.WithTimeout(ctx, serveWithin)
	defer cancel()

	loss := p.result.PowerLoss
	return product.Until(ctx, func() error {
		if err := p.reach(ctx, false); err != nil {
			return err
		}
		for ; loss.Checked < len(keys); loss.Checked++ {
			found, err := p.read(ctx, p.leader, keys[loss.Checked])
			if err != nil {
				return err
			}
			if !found {
				loss.Lost++
			}
		}
		return nil
	})
}

// CheckDurable returns an error if the probe lost writes although the system promises durability.
func (o Options) CheckDurable(p *proberecord.Probe) error {
	if !o.Product.Durable || p.PowerLoss == nil || p.PowerLoss.Lost == 0 {
		return nil
	}
	return fmt.Errorf("%d acknowledged writes were lost, but the file says durable; node data: %s",
		p.PowerLoss.Lost, o.Dir)
}
