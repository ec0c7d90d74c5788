package etcd

import (
	"github.com/raftmark/raftmark/bench/peers/league/internal/embedded"
	"github.com/raftmark/raftmark/bench/system/product"
)

// Product returns the definition of etcd, loaded from its embedded YAML description.
func Product() product.Product {
	p := embedded.Product(embedded.File("etcd"), embedded.Hardened)
	p.Tuned = "--election-timeout, with a tenth of it as the heartbeat interval"
	return p
}
