package setup

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/hosts"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// Kind says what a difference means for two measurements.
type Kind int

// The kinds of differences.
const (
	Condition Kind = iota // the measurements are not comparable
	UnderTest             // a comparison names the difference, and each value has its own line in a trend
	Implied               // like UnderTest, but a comparison already says it in other words
	Amount                // a comparison names the difference, and a trend ignores it
)

// Difference is a condition or a setting in which two setups differ.
type Difference struct {
	What, Was, Now string
	Kind           Kind
}

func (d Difference) String() string { return d.What + " " + d.Now + ", not " + d.Was }

// Unset represents a value that is absent or zero. The two are equivalent, because a stored scenario omits most zeros.
const Unset = "(none)"

// Differences lists all differences between two setups. They are comparable if none is a [Condition].
func Differences(was, now Setup) []Difference {
	var all list
	all.addHost(&was.Host, &now.Host)
	all.addService(was.Host.Service, now.Host.Service)
	all.addArm(was.Arm, now.Arm)
	return all
}

// Breaks returns the differences that keep a trend from connecting two setups.
func Breaks(was, now Setup) []Difference {
	return slices.DeleteFunc(Differences(was, now), func(d Difference) bool { return d.Kind == Amount })
}

type list []Difference

func (all *list) add(kind Kind, what string, was, now any) {
	if was != now {
		*all = append(*all, Difference{What: what, Was: fmt.Sprint(was), Now: fmt.Sprint(now), Kind: kind})
	}
}

func (all *list) addHost(was, now *Host) {
	a, b := &was.Environment, &now.Environment
	all.add(Condition, "operating system", a.OS, b.OS)
	all.add(Condition, "architecture", a.Arch, b.Arch)
	all.add(Condition, "processor", a.CPUModel, b.CPUModel)
	all.add(Condition, "processors", a.CPUs, b.CPUs)
	if a.CPUQuota > 0 && b.CPUQuota > 0 { // older results do not record the quota
		all.add(Condition, "processors by the CPU quota", a.CPUQuota, b.CPUQuota)
		all.add(Condition, "bytes of memory by its limit", a.MemoryLimitBytes, b.MemoryLimitBytes)
	}

	all.add(Condition, "GOMAXPROCS", a.GOMAXPROCS, b.GOMAXPROCS)
	all.add(Condition, "microseconds of timer slack", a.TimerSlackUs, b.TimerSlackUs)
	all.add(Condition, "file system", a.Filesystem, b.Filesystem)
	all.add(Condition, "placement", a.Placement, b.Placement)

	// The other verdicts on the storage depend on timing.
	if strings.HasPrefix(was.Storage, result.StorageUnstable) != strings.HasPrefix(now.Storage, result.StorageUnstable) {
		all.add(Condition, "storage", was.Storage, now.Storage)
	}

	for _, d := range hosts.Differences(was.Nodes(), now.Nodes()) {
		if d.Kind == hosts.Condition {
			all.add(Condition, d.What, d.Was, d.Now)
		}
	}
}

// Nodes describes the hosts of the nodes.
func (h *Host) Nodes() *hosts.Hosts { return new(hosts.Of(&result.Manifest{Hosts: h.Hosts})) }

// addService compares running servers, whatever their order. Other ports on the same hosts are comparable.
func (all *list) addService(was, now []result.Server) {
	address := func(s result.Server) string { return s.Address }
	host := func(s result.Server) string {
		name, _, _ := net.SplitHostPort(s.Address) // empty without a port
		return cmp.Or(name, s.Address)
	}

	kind := Amount
	if distinct(was, host) != distinct(now, host) {
		kind = Condition
	}
	all.add(kind, "servers at", distinct(was, address), distinct(now, address))

	program := func(s result.Server) string { return cmp.Or(s.Program, "unknown") }
	all.add(Amount, "server version", distinct(was, program), distinct(now, program))
}

// distinct lists the values of a property of running servers.
func distinct(servers []result.Server, property func(result.Server) string) string {
	var texts []string
	for _, server := range servers {
		texts = append(texts, property(server))
	}
	slices.Sort(texts)
	return cmp.Or(strings.Join(slices.Compact(texts), ", "), Unset)
}

func (all *list) addArm(was, now Arm) {
	names := slices.AppendSeq(slices.Collect(maps.Keys(was)), maps.Keys(now))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		kind, absent := kindOf(name), cmp.Or(model.DefaultOf(name), Unset)
		if name == routing && (was[name] == "" || now[name] == "") {
			kind, absent = Amount, "unrecorded"
		}
		if name == suspectAfter && (was[name] == "" || now[name] == "") { // one of the arms has no outage
			continue
		}
		all.add(kind, name, cmp.Or(was[name], absent), cmp.Or(now[name], absent))
	}
}

func kindOf(name string) Kind {
	switch role := model.RoleOf(name); {
	case name == nextToIdle, strings.HasPrefix(name, faultPrefix):
		return Implied
	case role == model.UnderTest, name == writtenValues, name == suspectAfter, strings.HasPrefix(name, varsPrefix):
		return UnderTest
	case role == model.Amount:
		return Amount
	default:
		return Condition
	}
}
