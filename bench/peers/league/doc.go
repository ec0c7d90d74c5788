// Package league runs the failover league, a comparison of real servers such as etcd and ZooKeeper. It measures the
// outage that clients see when the leader fails. All servers get the same load, faults, checks and statistics.
//
//	Products ──► Plan ──a cell──► testbed.Start ──► bench.Run ──► DIR/cells/etcd-default-leader-kill-m2/ ──► page
//
//	plan := league.Of(league.Products(), league.Faults(), 20, 5)
//	err := league.Run(ctx, league.Options{Dir: "results/league", Plan: plan})
//
// A cell is one combination of server, configuration and fault kind. Cells with network faults run in a network lab, a
// set of network namespaces with emulated links. DIR/cells holds only finished cells, and Run measures the remaining
// ones.
//
// To add a server, add a package here with a [product.Product], an entry in Products, and a page with its name in
// docs/peers/league. The product can come from an embedded system file, as for etcd, NATS, Redis Sentinel and raftmark,
// unless it needs a client library.
package league
