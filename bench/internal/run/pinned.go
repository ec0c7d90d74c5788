package run

import (
	"context"
	"errors"

	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// Pinned calls do while clients that are pinned to every node replace the run's client. The final reads use the run's
// own client again. do also receives the description of the system.
func (r *Run) Pinned(ctx context.Context, do func(*failover.Pinned, *product.Product) error) (err error) {
	own := r.Target
	described := r.Cluster.Product()
	target, ok := own.(*failover.Target)
	if !ok { // the client of raftmark's own nodes follows redirects, unlike the one that their system file describes
		file, loadErr := systemfile.Load(scenario.SystemRaftmark)
		if loadErr != nil {
			return loadErr
		}

		p, productErr := file.Product(nil)
		described = &p
		if productErr != nil {
			return productErr
		}

		o := r.Cluster.Nodes().ClientOptions(r.Clock)
		cluster, nodes, attachErr := file.AttachWith(o.Addrs, access.Credentials{TLS: o.TLS, Secret: o.Password})
		if attachErr != nil {
			return attachErr
		}

		size, _ := connpool.Parse(r.Scenario.Load.Conns) // the scenario is valid
		target = failover.New(nodes, product.Dialer(cluster, size), r.Clock)
		defer func() { err = errors.Join(err, target.Close(), cluster.Close()) }()
	}

	pinned := target.Pinned()
	r.Target = pinned
	failure := r.cancelOnClientFailure(ctx, r.cancel)
	err = do(pinned, described)
	r.Target = own
	return errors.Join(including(err, failure()), pinned.Close())
}
