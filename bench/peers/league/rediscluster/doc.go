// Package rediscluster adds Redis Cluster to the failover comparison (package league).
// docs/peers/league/rediscluster.md justifies each setting.
//
//	nodes 1, 2, 3: a master and two replicas    slots 0 to 5460, which hold all keys of the workload
//	nodes 4, 5: masters without replicas        the other slots; they vote in failovers
package rediscluster
