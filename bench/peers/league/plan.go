package league

import (
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/peers/league/product"
	"github.com/raftmark/raftmark/internal/faultkind"
	"github.com/raftmark/raftmark/internal/harness/testbed"
)

// Election is the failure-detection timeout of the tuned rows.
const Election = time.Second

// ShortElection is the failure-detection timeout of the short rows.
const ShortElection = 150 * time.Millisecond

// Method numbers the way in which rows are measured. Rows of different methods are never compared.
// docs/peers/league/README.md describes the methods.
const Method = 2

// The settings of cells.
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

// Cell is one server with its settings under one fault.
type Cell struct {
	Product product.Product
	Tuned   bool // the failure-detection timeout is [Election] instead of the server's default
	Short   bool // with Tuned: it is [ShortElection]
	Shipped bool // Product has the durability settings that the server ships with, and not the league's
	Fault   string
	Trials  int
}

// Settings returns what a row calls its settings.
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

// Name returns the name of the cell's directory. It ends with the method, so cells of another method are left alone.
func (c Cell) Name() string {
	return fmt.Sprintf("%s-%s-%s-m%d", c.Product.Name, c.Settings(), c.Fault, Method)
}

// Disks says whether the nodes need disks that can be broken.
func (c Cell) Disks() bool { return testbed.NeedsDisks(c.Fault) }

// Hosts says whether the nodes need hosts whose links can be cut: [Run] has to be in a network lab then.
func (c Cell) Hosts() bool { return fault.Of(c.Fault).Links || fault.Of(c.Fault).Lab }

// Faults are those of the league, in the order of its rows.
func Faults() []string {
	return []string{
		fault.LeaderKill, fault.LeaderShutdown, fault.LeaderPause, fault.PowerLoss, faultkind.LeaderPowerLoss,
		fault.LeaderDiskStall, fault.LeaderDiskSlow, fault.HostLoss, fault.LeaderIsolate,
	}
}

// Plan is the cells of a league, in the order in which they are measured.
type Plan []Cell

// Of returns the cells of servers under faults. Each server runs with its default timeouts, and with the common ones
// that it allows. A hardened server also loses power as shipped. The last arguments count trials.
func Of(products []product.Product, faults []string, kills, others int) (p Plan) {
	for _, kind := range Faults() {
		if !slices.Contains(faults, kind) {
			continue
		}
		trials := others
		if kind == fault.LeaderKill {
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
	if one.Tuned != "" && kind != faultkind.LeaderPowerLoss { // the other nodes detect that fault as they do a pause
		p = append(p, Cell{Product: one, Tuned: true, Fault: kind, Trials: trials})
	}
	if one.Tuned != "" && one.TimeoutMin <= ShortElection && (kind == fault.LeaderKill || kind == fault.LeaderPause) {
		p = append(p, Cell{Product: one, Tuned: true, Short: true, Fault: kind, Trials: trials})
	}
	if one.AsShipped != nil && (kind == fault.PowerLoss || kind == faultkind.LeaderPowerLoss) {
		p = append(p, Cell{Product: one.AsShipped(), Shipped: true, Fault: kind, Trials: trials})
	}
	return p
}

// DefaultsFirst returns the cells with those of default settings first.
func (p Plan) DefaultsFirst() Plan {
	p = slices.Clone(p)
	slices.SortStableFunc(p, func(a, b Cell) int {
		return slices.Index(Settings(), a.Settings()) - slices.Index(Settings(), b.Settings())
	})
	return p
}

// Parted returns the cells that can be measured anywhere, and those for a network lab.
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

// DiskBroken is how long a disk hangs, or is slow, in a trial. Servers that have not replaced their leader by then keep
// their clients waiting until its end.
const DiskBroken = 10 * time.Second

// Scenario returns what is measured in the cell.
func (c Cell) Scenario() (bench.Scenario, error) {
	watch := 500 * time.Millisecond
	if fault.Of(c.Fault).Disk {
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
	return bench.ParseScenario(c.Name(), []byte(text))
}
