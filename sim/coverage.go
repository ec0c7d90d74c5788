package sim

import (
	"fmt"
	"io"
	"time"
)

// Coverage counts the events that runs have exercised. A run in which no fault occurred proves nothing.
type Coverage struct {
	Seeds     uint64
	Simulated time.Duration
	Classes   map[Class]uint64 // number of runs per class; never iterated, for determinism

	Events, Ticks, Checks                         uint64
	Messages, Dropped, Duplicates, Replays        uint64
	Resets, Clogs, Cuts, Partitions, Flaps        uint64
	Refused                                       uint64 // messages rejected by a core
	Operations, Shed, Proposals, Repeated         uint64
	Outcomes                                      [3]uint64 // unknown, ok, failed
	Sessions, Committed, Applied                  uint64
	AppliedUnsynced                               uint64 // batches that a leader applied before they were locally durable
	ReadsLog, ReadsLeader, ReadsFollower          uint64
	ReadsLease, ReadsRefused                      uint64
	Elections, Transfers, TransfersDone           uint64
	ChangesSimple, ChangesJoint, ChangesRefused   uint64
	Servers                                       uint64 // servers added
	Starts, Crashes, CrashesAll, CrashPoints      uint64
	Syncs, LostWrites, TornWrites                 uint64
	Stalls, DiskErrors, Wipes, Freezes, Drifts    uint64
	ReplacedWhilePaused                           uint64 // leaders
	Corruptions, Recoveries                       uint64
	Hints, HintsFollowed, Silences                uint64
	Fetches, Persists, Compactions, SnapshotsMade uint64
	SnapshotsInstalled, ChunksRead, ChunksStored  uint64
	InstallsFinished                              uint64 // snapshot installations completed at startup after a crash
	WrongStarts, OlderStarts                      uint64 // starts with a wrong membership; starts as an older version
	LeasesCompared, Named                         uint64
}

func (c *Coverage) init(p *plan) {
	c.Seeds = 1
	c.Classes = map[Class]uint64{}
	for _, one := range p.classes.List() {
		c.Classes[one]++
	}
}

// counter is one line of the coverage table. If needed is set, Missing reports the counter when it is zero.
type counter struct {
	name   string
	value  *uint64
	needed bool
}

// counters lists all counts, in the order of the table.
func (c *Coverage) counters() []counter {
	return []counter{
		{"runs", &c.Seeds, true}, {"events", &c.Events, true}, {"ticks", &c.Ticks, true}, {"checks", &c.Checks, true},
		{"messages", &c.Messages, true}, {"messages lost", &c.Dropped, true},
		{"messages duplicated", &c.Duplicates, true}, {"messages replayed", &c.Replays, true},
		{"messages refused", &c.Refused, false}, {"connections reset", &c.Resets, true},
		{"links clogged", &c.Clogs, true}, {"one-way cuts", &c.Cuts, true}, {"partitions", &c.Partitions, true},
		{"flapping links", &c.Flaps, true},
		{"operations", &c.Operations, true}, {"operations answered", &c.Outcomes[ok], true},
		{"operations failed", &c.Outcomes[failed], true}, {"operations unknown", &c.Outcomes[unknown], true},
		{"operations shed", &c.Shed, false}, {"commands proposed", &c.Proposals, true},
		{"commands repeated", &c.Repeated, true}, {"sessions", &c.Sessions, true},
		{"entries committed", &c.Committed, true}, {"entries applied", &c.Applied, true},
		{"batches applied unsynced", &c.AppliedUnsynced, true},
		{"reads through the log", &c.ReadsLog, true}, {"reads at the leader", &c.ReadsLeader, true},
		{"reads at followers", &c.ReadsFollower, true}, {"reads by lease", &c.ReadsLease, true},
		{"reads refused", &c.ReadsRefused, true},
		{"elections", &c.Elections, true}, {"transfers", &c.Transfers, true}, {"transfers completed", &c.TransfersDone, true},
		{"simple changes", &c.ChangesSimple, true}, {"joint changes", &c.ChangesJoint, true},
		{"changes refused", &c.ChangesRefused, true}, {"servers added", &c.Servers, true},
		{"starts", &c.Starts, true}, {"crashes", &c.Crashes, true}, {"full-cluster crashes", &c.CrashesAll, true},
		{"systematic crash points", &c.CrashPoints, false},
		{"syncs", &c.Syncs, true}, {"writes lost", &c.LostWrites, true}, {"writes torn", &c.TornWrites, true},
		{"disk stalls", &c.Stalls, true}, {"syncs failed", &c.DiskErrors, true}, {"disks lost", &c.Wipes, true},
		{"logs corrupted", &c.Corruptions, true}, {"corrupt logs recovered", &c.Recoveries, true},
		{"disconnect hints", &c.Hints, true}, {"pre-votes after a hint", &c.HintsFollowed, true},
		{"adaptive timeouts", &c.Silences, true},
		{"freezes", &c.Freezes, true}, {"leaders replaced in a pause", &c.ReplacedWhilePaused, true},
		{"clock drifts", &c.Drifts, true},
		{"log reads for slow followers", &c.Fetches, true}, {"states persisted", &c.Persists, true},
		{"compactions", &c.Compactions, true}, {"snapshots created", &c.SnapshotsMade, true},
		{"chunks read", &c.ChunksRead, true}, {"chunks stored", &c.ChunksStored, true},
		{"snapshots installed", &c.SnapshotsInstalled, true}, {"installs finished at start", &c.InstallsFinished, true},
		{"starts with wrong members", &c.WrongStarts, true}, {"starts as an older version", &c.OlderStarts, true},
		{"changes of lease trust", &c.LeasesCompared, true}, {"cluster IDs assigned", &c.Named, true},
	}
}

// Add adds the counts of other runs.
func (c *Coverage) Add(o *Coverage) {
	if c.Classes == nil {
		c.Classes = map[Class]uint64{}
	}
	for _, one := range classesAll.List() {
		c.Classes[one] += o.Classes[one]
	}
	c.Simulated += o.Simulated
	other := o.counters()
	for i, x := range c.counters() {
		*x.value += *other[i].value
	}
}

// Missing returns the names of the events and classes that were never exercised.
func (c *Coverage) Missing() []string {
	var names []string
	for _, x := range c.counters() {
		if x.needed && *x.value == 0 {
			names = append(names, x.name)
		}
	}
	for _, one := range classesAll.List() {
		if c.Classes[one] == 0 {
			names = append(names, "class "+className(one))
		}
	}
	return names
}

// Print writes the counts as a table.
func (c *Coverage) Print(w io.Writer) error {
	_, err := fmt.Fprintf(w, "%-28s %14.2f\n", "simulated hours", c.Simulated.Hours())
	for _, x := range c.counters() {
		if err == nil {
			_, err = fmt.Fprintf(w, "%-28s %14d\n", x.name, *x.value)
		}
	}
	return err
}
