// Package patroni adds PostgreSQL under Patroni, with etcd on a separate node, to the league.
// docs/peers/league/patroni.md justifies each setting.
package patroni
