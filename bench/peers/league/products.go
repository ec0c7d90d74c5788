package league

import (
	"github.com/raftmark/raftmark/bench/peers/league/etcd"
	"github.com/raftmark/raftmark/bench/peers/league/nats"
	"github.com/raftmark/raftmark/bench/peers/league/patroni"
	"github.com/raftmark/raftmark/bench/peers/league/rabbitmq"
	"github.com/raftmark/raftmark/bench/peers/league/raftmark"
	"github.com/raftmark/raftmark/bench/peers/league/redis"
	"github.com/raftmark/raftmark/bench/peers/league/rediscluster"
	"github.com/raftmark/raftmark/bench/peers/league/zookeeper"
	"github.com/raftmark/raftmark/bench/system/product"
)

// Products returns all servers in the failover comparison, in display order.
func Products() []product.Product {
	return []product.Product{
		raftmark.Product(),
		etcd.Product(),
		nats.Product(),
		patroni.Product(),
		rabbitmq.Product(),
		redis.Product(),
		rediscluster.Product(),
		zookeeper.Product(),
	}
}
