// Package zookeeper adds Apache ZooKeeper to the failover comparison (package league). docs/peers/league/zookeeper.md
// justifies each setting.
package zookeeper
