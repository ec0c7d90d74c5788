// Package etcd adds etcd to the failover comparison (package league). docs/peers/league/etcd.md justifies each setting.
package etcd
