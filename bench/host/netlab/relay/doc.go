// Package relay relays IP packets between the hosts of a network lab, and delays, drops, reorders and rate-limits them.
// The relay process is called the wire, and a cut is a partition of one link direction.
//
//	TUN device of host 1 ──► read ──► schedule or drop ──► delay queue ──► write ──► TUN device of host 2
//
// [Start] launches the relay process, which runs [Main] and forwards all packets on a single thread.
//
// Example:
//
//	w, err := relay.Start(executable, devices, relay.Plan{All: relay.Link{Delay: 5 * time.Millisecond, Loss: 0.001}})
//	defer w.Close()
//	err = w.Cut(2)
//	report, err := w.Report()
//
// Host n, 1 to 250, has the address 10.77.x.n. A [Link] describes one direction, so a round trip includes the delays of
// two links.
//
// A packet that is not cut passes these steps. Each but the delay is a [Channel], with its own queue:
//
//	sender's rate ──► link's loss and rate ──► shared [Line] ──► delay, jitter and detour ──► receiver's rate
//
// Losses depend only on [Plan.Seed], the channel and the packet's sequence number in it. Jitter depends on the time.
//
// The wire buffers at most PacketsMax packets and BytesMax bytes. It drops and counts packets beyond that.
//
// It does not carry IPv6, broadcast or multicast, and does not duplicate or corrupt packets. It cannot see packets that
// a host's device drops before the wire reads them.
//
// # Precision
//
// No packet is delivered early. How late it is depends on the host's load, and [Report.Lateness] measures that in each
// run. The relay runs in its own session and, if permitted, at real-time priority, so that busy nodes do not delay it.
// The benchmarks measure the added round-trip time and the throughput of one TCP connection:
//
//	go test -run '^$' -bench . ./bench/host/netlab/relay
package relay
