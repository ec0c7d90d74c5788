package hosts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

// local is the name of the host that started the benchmark.
const local = "local"

// Hosts describes the hosts of a result's nodes. It is empty if everything ran on one host.
type Hosts struct {
	All []result.Host // one per node, in node order
	// Machines is the number of distinct hosts. Shared lists the nodes on the load generator's host.
	Machines int
	Shared   []uint64
	// Clients is the load generator's host, or nil if it was not recorded.
	Clients *result.Host

	named *strings.Replacer
}

// Of returns the hosts of a result.
func Of(m *result.Manifest) Hosts {
	h := Hosts{Machines: 1}
	var logins, names []string
	generator := local
	for i := range m.Hosts {
		if login, name, ok := strings.Cut(m.Hosts[i].Name, "@"); ok {
			logins = append(logins, login+"@"+name, login[:len(login)-len(strings.TrimPrefix(login, scheme))]+name)
		}
		if m.Hosts[i].Node == 0 {
			generator = identity(&m.Hosts[i])
			clients := m.Hosts[i]
			clients.Name = Name(clients.Name)
			h.Clients = &clients
		}
	}

	h.named = strings.NewReplacer(logins...)
	for _, host := range m.Hosts {
		if host.Node == 0 {
			continue
		}
		name := identity(&host)
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
		if name == generator {
			h.Shared = append(h.Shared, host.Node)
		}
		host.Name = Name(host.Name)
		h.All = append(h.All, host)
	}

	h.Machines = max(1, len(names))
	return h
}

// Name returns a host's name without the user name and the URL scheme.
func Name(typed string) string {
	return strings.TrimPrefix(typed[strings.Index(typed, "@")+1:], scheme)
}

// Phrase names a host within a sentence.
func Phrase(typed string) string {
	if typed == local {
		return "the local host"
	}
	return "host " + Name(typed)
}

// scheme is the prefix of a host that was given as a URL.
const scheme = "ssh://"

// identity returns a unique key for a host: the machine ID that it reported, or else its canonical name.
func identity(h *result.Host) string { return cmp.Or(h.Machine, machine(h.Name)) }

// machine returns the canonical name of a host. It drops the user and maps loopback names to the constant local.
func machine(typed string) string {
	switch name := Name(typed); name {
	case "localhost", "127.0.0.1", "::1":
		return local
	default:
		return name
	}
}

// ClientsName returns the name of the load generator's host, or "" if that host started the benchmark.
func (h *Hosts) ClientsName() string {
	if h.Clients == nil || machine(h.Clients.Name) == local {
		return ""
	}
	return h.Clients.Name
}

// Several reports whether the nodes ran on more than one host.
func (h *Hosts) Several() bool { return h.Machines > 1 }

// Apart reports whether the load generator had its own host.
func (h *Hosts) Apart() bool { return len(h.All) > 0 && len(h.Shared) == 0 }

// Named removes the user names of the hosts from a text.
func (h *Hosts) Named(text string) string { return h.named.Replace(text) }

// SharedText names the nodes on the load generator's host, such as "nodes 1 and 2".
func (h *Hosts) SharedText() string { return nodes(h.Shared) }

func nodes(ids []uint64) string {
	var all []string
	for _, id := range ids {
		all = append(all, fmt.Sprint(id))
	}
	if len(all) == 1 {
		return "node " + all[0]
	}
	return "nodes " + format.Listed(all)
}

// ClockBoundUs returns the maximum uncertainty of a host's clock at the start of the run.
func (h *Hosts) ClockBoundUs() float64 {
	worst := 0.0
	for _, host := range h.All {
		worst = max(worst, host.ClockBoundUs)
	}
	return worst
}
