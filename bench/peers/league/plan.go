package league

import (
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/testbed"
)

// Election is the failure-detection timeout in the "tuned" configuration.
const Election = time.Second

// ShortElection is the failure-detection timeout in the "short" configuration.
const ShortElection = 150 * time.Millisecond

// Method is the methodology version. Results from different versions are never compared. docs/peers/league/README.md
// describes the current one.
const Method = 2

// The names of the server configurations.
const (
	settingsDefault = "default"
	settingsTuned   = "tuned"
	settingsShort   = "short"
	settingsShipped = "shipped"
)

// Settings returns the values of [Cell.Settings].
func Settings() []string {
	return []string{settingsDefault, settingsTuned, settingsShort, settingsShipped}
}

// Cell is one combination of server, configuration and fault kind.
type Cell struct {
	Product product.Product
	Tuned   bool // the failure-detection timeout is [Election] instead of the server's default
	Short   bool // if Tuned is also set, the timeout is [ShortElection]
	Shipped bool // the server uses its out-of-the-box durability settings
	Fault   string
	Trials  int
}

// Settings returns the name of the cell's settings.
func (c Cell) Settings() string {
	switch {
	case c.Shipped:
		return settingsShipped
	case c.Tuned && c.Short:
		return settingsShort
	case c.Tuned:
		return settingsTuned
	}
	return settingsDefault
}

// election returns the cell's failure-detection timeout, or 0 for the server's default.
func (c Cell) election() time.Duration {
	return map[string]time.Duration{settingsTuned: Election, settingsShort: ShortElection}[c.Settings()]
}

// Name returns the name of the cell's directory. It includes the methodology version, so that results from other
// versions are not overwritten.
func (c Cell) Name() string {
	return fmt.Sprintf("%s-%s-%s-m%d", c.Product.Name, c.Settings(), c.Fault, Method)
}

// Disks reports whether the cell needs disks with fault injection.
func (c Cell) Disks() bool { return testbed.NeedsDisks(c.Fault) }

// Hosts reports whether the cell injects network faults. If so, [Run] must be called inside a network lab (network
// namespaces with emulated links).
func (c Cell) Hosts() bool {
	return faultkind.TraitsOf(c.Fault).Links || faultkind.TraitsOf(c.Fault).Lab
}

// Faults returns the fault kinds of the comparison, in display order.
func Faults() []string {
	return []string{
		faultkind.LeaderKill, faultkind.LeaderShutdown, faultkind.LeaderPause, faultkind.PowerLoss, faultkind.LeaderPowerLoss,
		faultkind.LeaderDiskStall, faultkind.LeaderDiskSlow, faultkind.HostLoss, faultkind.LeaderIsolate,
	}
}

// Plan lists the cells to measure, in order.
type Plan []Cell

// Of returns the cells for the given servers and faults. Each server runs with its default timeouts, and with
// [Election] and [ShortElection] if it supports them. If the benchmark hardens a server's durability settings, the
// power-loss faults also run with the default ones. The kills parameter is the number of trials for leader-kill, and
// the others parameter is the number for each other fault.
func Of(products []product.Product, faults []string, kills, others int) (p Plan) {
	for _, kind := range Faults() {
		if !slices.Contains(faults, kind) {
			continue
		}
		trials := others
		if kind == faultkind.LeaderKill {
			trials = kills
		}
		for _, one := range products {
			p = append(p, cellsOf(one, kind, trials)...)
		}
	}
	return p
}

func cellsOf(one product.Product, kind string, trials int) Plan {
	p := Plan{{Product: one, Fault: kind, Trials: trials}}
	if one.Tuned != "" && kind != faultkind.LeaderPowerLoss { // leader-pause covers the same detection path
		p = append(p, Cell{Product: one, Tuned: true, Fault: kind, Trials: trials})
	}
	if one.Tuned != "" && one.TimeoutMin <= ShortElection && (kind == faultkind.LeaderKill || kind == faultkind.LeaderPause) {
		p = append(p, Cell{Product: one, Tuned: true, Short: true, Fault: kind, Trials: trials})
	}
	if one.AsShipped != nil && (kind == faultkind.PowerLoss || kind == faultkind.LeaderPowerLoss) {
		p = append(p, Cell{Product: one.AsShipped(), Shipped: true, Fault: kind, Trials: trials})
	}
	return p
}

// DefaultsFirst returns a copy in which the cells with default settings come first.
func (p Plan) DefaultsFirst() Plan {
	p = slices.Clone(p)
	slices.SortStableFunc(p, func(a, b Cell) int {
		return slices.Index(Settings(), a.Settings()) - slices.Index(Settings(), b.Settings())
	})
	return p
}

// Parted splits the plan into cells that can run anywhere and cells that need a network lab.
func (p Plan) Parted() (anywhere, lab Plan) {
	for _, c := range p {
		if c.Hosts() {
			lab = append(lab, c)
		} else {
			anywhere = append(anywhere, c)
		}
	}
	return anywhere, lab
}

// DiskBroken is how long a disk is stalled or slow in a trial. If a server does not replace its leader, the fault
// affects its clients for this whole duration.
const DiskBroken = 10 * time.Second

// Scenario returns the cell's benchmark scenario.
func (c Cell) Scenario() (bench.Scenario, error) {
	watch := 500 * time.Millisecond
	if faultkind.TraitsOf(c.Fault).Disk {
		watch = DiskBroken
	}
	text := fmt.Sprintf(`name: league-%s
description: Clients of %s, %s settings, through %d times %s.
placement: service
nodes: %d
load: {rate: 200/s, payload: 128B, key_dist: sequential, read_share: 0, timeout: 10s}
warmup: 2s
steady: 4s
faults: [{kind: %s, trials: %d}]
trial: {settle: 500ms, watch: %s, recover: 3m}
`, c.Name(), c.Product.Title, c.Settings(), c.Trials, c.Fault, c.Product.Nodes, c.Fault, c.Trials, watch)
	return scenario.Parse(c.Name(), []byte(text))
}
