package hosts

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/hostid"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/server"
)

// checkTrips is the number of round trips to measure in each direction. It is enough to estimate a median.
const checkTrips = 16

// Found is the result of [Hosts.Check].
type Found struct {
	// Hosts describes the hosts of the nodes, and then the load generator's.
	Hosts []result.Host
	// Missing lists the unmet requirements that prevent the benchmark from running.
	Missing []string
	// Warnings has an entry for each host that is listed under several names.
	Warnings []string
	// Ports describes the ports that the nodes will open, with one line per kind of port.
	Ports []string
	// Versions has one line for each system file, with the system's version on each host.
	Versions []string
	// Copies has one line for each host that gets local files of a system file.
	Copies []string
}

// Nodes returns the hosts of the nodes.
func (f *Found) Nodes() []result.Host { return f.Hosts[:max(0, len(f.Hosts)-1)] }

// Slowest returns the longest round trip between two nodes' hosts.
func (f *Found) Slowest() time.Duration { return result.SlowestRoundTrip(f.Hosts) }

// Pace returns the [result.Pace] of the hosts.
func (f *Found) Pace() time.Duration { return result.Pace(f.Hosts) }

// Paths are the connections that a cluster needs.
type Paths struct {
	Networks []string // the protocols between the nodes: tcp, udp or both
	Peers    []int    // the preferred ports that the other nodes connect to
	Clients  []int    // the preferred ports that the load generator connects to
}

// OwnPaths returns the paths that raftmark's own nodes need.
func OwnPaths(networks []string) Paths {
	return Paths{Networks: networks, Peers: []int{peerPort}, Clients: []int{clientPort}}
}

// Check verifies that nodes can run on the hosts. It measures their disks, their clocks and the round trips between
// them. load describes this host. If clientsHere is set, Check also measures the round trips from it. If ctx is
// canceled during the check, the connections to the hosts are closed.
func (h *Hosts) Check(ctx context.Context, paths Paths, load result.Host, clientsHere bool) (Found, error) {
	defer context.AfterFunc(ctx, h.Close)() // aborts all calls
	f := Found{Hosts: append(make([]result.Host, len(h.agents)), load)}
	h.described = f.Hosts
	err := h.each(func(i int, c *agent.Client) error {
		facts, err := c.Facts()
		if err != nil {
			return err
		}
		f.Hosts[i] = facts.Host
		h.findings[i] = facts.Findings

		disk, err := c.Calibrate()
		f.Hosts[i].Node, f.Hosts[i].FsyncUs, f.Hosts[i].Storage = uint64(i+1), disk.FsyncUs, disk.Storage
		return err
	})
	for i := range f.Hosts {
		f.Hosts[i].RoundTripsUs = make([]float64, len(f.Hosts))
	}
	if err != nil {
		return f, err
	}

	for _, alias := range Aliases(f.Hosts) {
		f.Warnings = append(f.Warnings, alias.Line())
	}
	endpoints, closeAll, err := h.claimEndpoints(paths)
	if err != nil {
		return f, err
	}
	defer closeAll()
	h.endpoints = endpoints

	f.checkPaths(ctx, h, endpoints, paths, clientsHere)
	for i, c := range h.agents {
		f.Hosts[i].ClockBoundUs = float64(c.ClockBound().Nanoseconds()) / 1000
	}
	return f, ctx.Err()
}

// Preflight returns an error if a node with the configuration could not start on one of the first n hosts.
func (h *Hosts) Preflight(config server.Config, n int) error {
	for _, c := range h.agents[:n] {
		if err := c.Preflight(config); err != nil {
			return err
		}
	}
	return nil
}

// endpoint holds the addresses on which a host's node would listen, by preferred port.
type endpoint map[int]string

// claimEndpoints starts echo servers on each host's endpoint.
func (h *Hosts) claimEndpoints(paths Paths) (endpoints []endpoint, closeAll func(), err error) {
	wanted := slices.Compact(slices.Sorted(slices.Values(slices.Concat(paths.Peers, paths.Clients))))
	var claims []io.Closer
	closeAll = func() {
		for _, c := range claims {
			_ = c.Close() // the next call reports a disconnected host
		}
	}

	for _, c := range h.agents { // sequentially, because several names may refer to one host
		if c.Hello().OS != "linux" {
			err = fmt.Errorf("host %s: it runs %s; benchmark nodes need Linux", c.Name(), c.Hello().OS)
		}

		var ports []int
		var claim io.Closer
		if err == nil {
			ports, claim, err = c.Echo(c.ListenAddress(), wanted...)
		}
		if err != nil {
			closeAll()
			return nil, nil, err
		}

		claims = append(claims, claim)
		d := endpoint{}
		for i, port := range ports {
			d[wanted[i]] = at(c.Address(), port)
		}

		// Two hosts on separate private networks can have the same address.
		if slices.ContainsFunc(endpoints, func(other endpoint) bool { return maps.Equal(other, d) }) {
			closeAll()
			return nil, nil, fmt.Errorf("host %s: another host also has the address %s; give a unique address, "+
				"as in %s=10.0.0.5", c.Name(), c.Address(), c.Name())
		}
		endpoints = append(endpoints, d)
	}

	return endpoints, closeAll, nil
}

// checkPaths measures the round trip to each host, from this host and from every other host.
func (f *Found) checkPaths(ctx context.Context, h *Hosts, endpoints []endpoint, paths Paths, clientsHere bool) {
	var mu sync.Mutex
	lacks := func(from, to, endpoint, network, ask string, err error) {
		mu.Lock()
		defer mu.Unlock()
		f.Missing = append(f.Missing, fmt.Sprintf("%s cannot reach %s at %s over %s: %s (%v)",
			from, to, endpoint, network, ask, err))
	}

	for to, endpoint := range endpoints { // one target at a time, to avoid CPU contention on it
		key := h.agents[to].Hello().EchoKey
		firewall := "check the firewall."
		if c := h.agents[to]; c.ListenAddress() != c.Address() {
			firewall = fmt.Sprintf("the host has no such address, so check that it is forwarded to %s, and the firewall.",
				c.ListenAddress())
		}

		for i := 0; clientsHere && i < len(paths.Clients); i++ {
			address := endpoint[paths.Clients[i]]
			trips, err := agent.RoundTrips(ctx, "tcp", address, key, checkTrips)
			if err != nil && ctx.Err() == nil {
				lacks("the load host", h.agents[to].Name(), address, "tcp",
					firewall+" To run the clients elsewhere, use --load-host", err)
			}
			if i == 0 {
				f.Hosts[to].RoundTripUs = observe.QuantilesOf(microseconds(trips))
				f.noteTrips(len(endpoints), to, trips)
			}
		}

		if ctx.Err() != nil {
			return
		}

		_ = h.each(func(from int, c *agent.Client) error {
			if from == to {
				return nil
			}
			for _, network := range paths.Networks {
				for _, port := range paths.Peers {
					trips, err := c.RoundTrips(network, endpoint[port], key, checkTrips)
					if err != nil {
						lacks(c.Name(), h.agents[to].Name(), endpoint[port], network, firewall, err)
						continue
					}
					mu.Lock()
					f.noteTrips(from, to, trips)
					mu.Unlock()
				}
			}
			return nil
		})
	}

	slices.Sort(f.Missing)
}

// noteTrips records the median of the round trips between two hosts. Of several measurements, it keeps the lowest,
// because a busy CPU only adds to the distance.
func (f *Found) noteTrips(a, b int, trips []time.Duration) {
	if len(trips) == 0 {
		return
	}

	sorted := slices.Sorted(slices.Values(microseconds(trips)))
	us := stats.Median(sorted)
	if known := f.Hosts[a].RoundTripsUs[b]; known == 0 || us < known {
		f.Hosts[a].RoundTripsUs[b] = us
		f.Hosts[b].RoundTripsUs[a] = us
	}
	f.Hosts[a].JitterUs = max(f.Hosts[a].JitterUs, us-sorted[0])
}

func microseconds(all []time.Duration) []float64 {
	us := make([]float64, len(all))
	for i, d := range all {
		us[i] = float64(d.Nanoseconds()) / 1000
	}
	return us
}

// Here describes the local host, which runs the load generator.
func Here(name string) result.Host {
	return result.Host{
		Name:        name,
		Machine:     hostid.Get(),
		Environment: hostinfo.Environment(".", "remote"),
		Network:     hostinfo.Network(""),
	}
}

// Aliases returns a warning for each host that runs nodes under several names.
func Aliases(all []result.Host) (warnings []result.Finding) {
	names := map[string][]string{}
	for _, h := range all {
		if h.Node != 0 && h.Machine != "" && !slices.Contains(names[h.Machine], h.Name) {
			names[h.Machine] = append(names[h.Machine], h.Name)
		}
	}
	for _, same := range slices.SortedFunc(maps.Values(names), slices.Compare) {
		if len(same) > 1 {
			values := finding.Values{"hosts": strings.Join(same, ", ")}
			warnings = append(warnings, result.NewFinding(finding.HostsAliased, 0, values))
		}
	}
	return warnings
}
