package hosts

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

// Kind classifies a trait, which is a property or setting of a host.
type Kind int

// Values of Kind. Traits of kind Condition must be equal for two results to be comparable. Kernel and Program may
// differ, because a comparison usually tests a software change.
const (
	Condition Kind = iota
	Kernel
	Program
)

// trait is a property or setting of a host.
type trait struct {
	name string
	of   func(*result.Host) string
	kind Kind
	// network is set if the trait is also compared for the load generator's host. The other traits of that host are
	// compared as part of the result's environment.
	network bool
}

func traits() []trait {
	return []trait{
		{
			name: "processor",
			of: func(h *result.Host) string {
				return fmt.Sprintf("%d × %s", h.Environment.CPUs, cmp.Or(h.Environment.CPUModel, h.Environment.Arch))
			},
		},
		{
			name: "kernel",
			kind: Kernel,
			of: func(h *result.Host) string {
				return cmp.Or(h.Environment.Kernel, unknown)
			},
		},
		{name: "file system", of: func(h *result.Host) string { return cmp.Or(h.Environment.Filesystem, unknown) }},
		{
			name:    "congestion control",
			network: true,
			of: func(h *result.Host) string {
				return cmp.Or(h.Network.Congestion, unknown)
			},
		},
		{name: "socket buffers", network: true, of: buffers},
		{
			name: "MTU",
			of: func(h *result.Host) string {
				if h.Network.MTU == 0 {
					return unknown
				}
				return fmt.Sprint(h.Network.MTU)
			},
		},
		{name: "limits", of: limits},
		{
			name: "program",
			kind: Program,
			of: func(h *result.Host) string {
				return cmp.Or(h.Program[:min(12, len(h.Program))], unknown)
			},
		},
	}
}

const unknown = "unknown"

// buffers describes the maximum socket buffer sizes.
func buffers(h *result.Host) string {
	in := h.Network.ReceiveBuffer
	out := h.Network.SendBuffer
	switch {
	case in == 0 && out == 0:
		return unknown
	case in == out:
		return "up to " + format.Size(int(in))
	default:
		return "up to " + format.Size(int(in)) + " in, " + format.Size(int(out)) + " out"
	}
}

// limits describes the cgroup CPU and memory limits, such as those of a container.
func limits(h *result.Host) string {
	var all []string
	if e := h.Environment; e.CPUQuota > 0 && e.CPUQuota != float64(e.CPUs) {
		all = append(all, fmt.Sprintf("%.4g CPUs", e.CPUQuota))
	}
	if bytes := h.Environment.MemoryLimitBytes; bytes > 0 {
		all = append(all, fmt.Sprintf("%.4g GiB", float64(bytes)/(1<<30)))
	}
	return cmp.Or(strings.Join(all, ", "), "none")
}

// alike reports whether all hosts have the same value of a trait.
func (h *Hosts) alike(t trait) bool {
	for i := range h.All {
		if t.of(&h.All[i]) != t.of(&h.All[0]) {
			return false
		}
	}
	return true
}

// Difference is a trait in which the hosts of two results differ.
type Difference struct {
	What, Was, Now string
	Kind           Kind
}

// Differences compares the hosts of two results node by node. A difference that all nodes share is listed once.
func Differences(was, now *Hosts) []Difference {
	if len(was.All) != len(now.All) || was.Machines != now.Machines {
		return []Difference{{What: "nodes on", Was: was.count(), Now: now.count()}}
	}

	all := NetworkDifferences(was, now)
	if len(was.Shared) != len(now.Shared) {
		all = append(all, Difference{What: "load generator", Was: was.generatorPlacement(), Now: now.generatorPlacement()})
	}

	for _, t := range traits() {
		if len(was.All) > 0 && was.alike(t) && now.alike(t) {
			all = append(all, t.differ("the hosts'", &was.All[0], &now.All[0])...)
			continue
		}
		for i := range was.All {
			all = append(all, t.differ(fmt.Sprintf("node %d's", was.All[i].Node), &was.All[i], &now.All[i])...)
		}
	}

	for _, t := range traits() {
		if t.network && was.Clients != nil && now.Clients != nil {
			all = append(all, t.differ("the load generator's", was.Clients, now.Clients)...)
		}
	}
	return all
}

func (h *Hosts) count() string {
	if h.Several() {
		return fmt.Sprintf("%d hosts", h.Machines)
	}
	return "one host"
}

// generatorPlacement describes where the load generator ran.
func (h *Hosts) generatorPlacement() string {
	if h.Apart() {
		return "on a host of its own"
	}
	return "beside " + h.SharedText()
}

func (t trait) differ(whose string, was, now *result.Host) []Difference {
	d := Difference{What: whose + " " + t.name, Was: t.of(was), Now: t.of(now), Kind: t.kind}
	if d.Was == d.Now {
		return nil
	}
	return []Difference{d}
}
