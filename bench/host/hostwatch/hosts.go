package hostwatch

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// Host identifies the host of a sample. It is zero if the whole benchmark runs on this host.
type Host struct {
	Node int // the number of the host's node, or 0 for the load generator's host
	Name string
}

// Named adds the name of the host to findings about it, and returns them.
func (h Host) Named(findings ...result.Finding) []result.Finding {
	for _, f := range findings {
		if h.Name != "" {
			f.Values[finding.Host] = h.Name
		}
	}
	return findings
}

// On returns the samples of one host, given by its Host.Node.
func (w Window) On(node int) Window {
	return slices.DeleteFunc(slices.Clone(w), func(s Sample) bool { return s.Host.Node != node })
}

// byHost returns a window for each host.
func (w Window) byHost() (all []Window) {
	sorted := slices.SortedStableFunc(slices.Values(w), func(a, b Sample) int {
		return cmp.Compare(a.Host.Node, b.Host.Node)
	})
	for i, s := range sorted {
		if i == 0 || s.Host.Node != sorted[i-1].Host.Node {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], s)
	}
	return all
}

// onEachHost returns the findings of every host. Hosts with the same name report each code once.
func (w Window) onEachHost(judge func(Window) []result.Finding) (findings []result.Finding) {
	for _, own := range w.byHost() {
		for _, f := range own[0].Host.Named(judge(own)...) {
			repeats := func(o result.Finding) bool {
				return o.Code == f.Code && o.Values[finding.Host] == f.Values[finding.Host]
			}
			if !slices.ContainsFunc(findings, repeats) {
				findings = append(findings, f)
			}
		}
	}
	return findings
}

// Usage returns the mean use of one host's CPUs and network interface, or nil if the window is empty.
func (w Window) Usage() *result.HostUsage {
	seconds := w.Length().Seconds()
	if seconds == 0 {
		return nil
	}

	var u result.HostUsage
	for _, s := range w {
		weight := s.Length().Seconds() / seconds
		u.CPUPercent += 100 * weight * s.Own
		u.OthersPercent += 100 * weight * s.Others
		u.ReceivedBitsPerS += 8 * float64(s.Received) / seconds
		u.SentBitsPerS += 8 * float64(s.Sent) / seconds
	}
	return &u
}
