// Package patroni adds PostgreSQL under Patroni to the failover comparison (package league). etcd runs on a separate
// node. docs/peers/league/patroni.md justifies each setting.
package patroni
