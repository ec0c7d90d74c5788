// Package redisconn connects to servers that speak the Redis protocol. The failover comparison uses it for Redis
// Cluster.
//
//	conn, err := redisconn.Dial(ctx, node, redisconn.Options{Replicas: 1})
//	err = conn.Do(ctx, op) // SET, then WAITAOF 1 1 0
//
//	nodes := redisconn.NewNodes()
//	info, err := nodes.Info(ctx, node, "replication")
//
// Each node gets its own github.com/redis/go-redis client, with retries off. A node's first port is its client port.
package redisconn
