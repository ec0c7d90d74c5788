package hosts

import (
	"slices"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/result"
)

// Watch starts to monitor this host and those of the nodes, after [Hosts.Check]. The caller stops the meter.
func (h *Hosts) Watch(executable string) *hostwatch.Meter {
	h.meter = &hostwatch.Meter{}
	load := h.described[len(h.described)-1]
	own := hostwatch.Options{
		Address:      agent.SourceAddress(at(h.all()[0].IP().String(), clientPort)),
		Siblings:     h.processes(),
		Neighbors:    h.neighbors(load),
		SharesKernel: hasKernelOf(h.described[:len(h.described)-1], load),
	}
	h.meter.Follow(hostwatch.Host{Name: load.Name}, withoutDisks(hostwatch.Local(executable, own)))

	_ = h.each(func(i int, _ *agent.Client) error { h.watchNode(i); return nil })
	return h.meter
}

// watchNode adds the samples of the i-th host to the meter, if there is one. The meter reports a host that has none.
func (h *Hosts) watchNode(i int) {
	if h.meter == nil {
		return
	}

	c := h.all()[i]
	h.meter.Follow(hostwatch.Host{Node: i + 1, Name: c.Name()}, c.Watch(hostwatch.Options{
		Address:      c.ListenAddress(),
		Siblings:     h.processes(),
		Neighbors:    h.neighbors(h.described[i]),
		SharesKernel: hasKernelOf(h.described[:i], h.described[i]),
	}))
}

// processes returns the processes from which all parts of the benchmark descend. Hosts that share a kernel may see
// each other's.
func (h *Hosts) processes() []hostwatch.ProcessID {
	all := []hostwatch.ProcessID{hostwatch.OwnID()}
	for _, c := range h.all() {
		all = append(all, c.Hello().Process)
	}
	return all
}

// neighbors returns those of [Hosts.processes] that run on the kernel of a host.
func (h *Hosts) neighbors(of result.Host) (ids []hostwatch.ProcessID) {
	if hasKernelOf(h.described[len(h.described)-1:], of) {
		ids = append(ids, hostwatch.OwnID())
	}
	for i, c := range h.all() {
		if hasKernelOf(h.described[i:i+1], of) {
			ids = append(ids, c.Hello().Process)
		}
	}
	return ids
}

// withoutDisks omits the disk stalls of the load generator's host, which delay no request.
func withoutDisks(source hostwatch.Source) hostwatch.Source {
	return func(add func(hostwatch.Sample), ended func()) (func(), bool) {
		return source(func(s hostwatch.Sample) {
			s.DiskStalls = nil
			add(s)
		}, ended)
	}
}

// hasKernelOf reports whether one of the hosts shares its kernel with h.
func hasKernelOf(hosts []result.Host, h result.Host) bool {
	return h.Machine != "" &&
		slices.ContainsFunc(hosts, func(other result.Host) bool { return other.Machine == h.Machine })
}

// CPUs returns the number of CPUs of the first nodes' hosts. Those that share a kernel count once.
func (h *Hosts) CPUs(nodes int) (cpus int) {
	for i, host := range h.described[:nodes] {
		if !hasKernelOf(h.described[:i], host) {
			cpus += host.Environment.GOMAXPROCS
		}
	}
	return cpus
}

// NameOf returns the name of a node's host. Node 0 is the load generator.
func (h *Hosts) NameOf(node uint64) string {
	if node == 0 {
		return h.described[len(h.described)-1].Name
	}
	return h.of(node).Name()
}
