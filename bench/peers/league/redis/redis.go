package redis

import (
	"github.com/raftmark/raftmark/bench/peers/league/internal/embedded"
	"github.com/raftmark/raftmark/bench/system/product"
)

// Product returns the definition of Redis with Sentinel, loaded from its embedded YAML description.
func Product() product.Product {
	p := with(embedded.Hardened)
	p.Hardened = "`appendonly yes`, `appendfsync always`, `min-replicas-to-write 1`, `WAITAOF` after each write"
	p.AsShipped = func() product.Product { return with(embedded.Shipped) }
	return p
}

func with(durability string) product.Product {
	p := embedded.Product(embedded.File("redis"), durability)
	p.Tuned = "down-after-milliseconds"
	p.Documentation = "https://github.com/redis/docs/blob/main/content/operate/oss_and_stack/management/persistence.md"
	return p
}
