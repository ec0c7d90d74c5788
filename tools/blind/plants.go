package main

import (
	"fmt"
	"hash/crc32"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/host/netlab/relay"
)

// mode says what raftmark explain is given.
type mode string

const (
	viaLeader   mode = "leader"   // --admin with the leader's address
	viaFollower mode = "follower" // --admin with a follower's address
	viaAll      mode = "all"      // --admin with all addresses
	viaResult   mode = "result"   // a benchmark's result
	viaMetrics  mode = "metrics"  // --system etcd
)

// role selects nodes by their role before the fault. The zero value selects all nodes.
type role string

const (
	leader        role = "leader"
	follower      role = "follower"
	otherFollower role = "other follower" // a fault of one follower does not affect it
	followers     role = "followers"
)

// plant describes one run and the causes that are injected into it.
type plant struct {
	Name, Kind string
	Via        mode
	Seed       uint64
	Causes     []string // the codes that the diagnosis must name; empty in a control
	Means      []string `json:",omitzero"` // codes of the faults that produce the cause, which it may name too
	Member     role     `json:",omitzero"` // the member that it must name
	Load       load
	Election   time.Duration // minimum election timeout
	Prime      bool          `json:",omitzero"` // keep the default wal_prime_bytes, which slows the start

	// These causes are inside the program.
	Scenario    string           `json:",omitzero"` // YAML that is added to the benchmark's scenario
	Settings    map[string]int64 `json:",omitzero"` // node settings
	MemoryLimit string           `json:",omitzero"` // GOMEMLIMIT
	Apply       time.Duration    `json:",omitzero"` // delay per applied entry

	Outside faults `json:",omitzero"`
}

// load is the open-loop load of one client.
type load struct {
	Rate, Bytes, Keys int
	ReadShare         float64 `json:",omitzero"`
}

// faults are the causes that are injected from outside the program.
type faults struct {
	Fsync      time.Duration `json:",omitzero"` // delay of the FUSE disks of FsyncOn
	FsyncOn    role          `json:",omitzero"`
	Neighbor   int           `json:",omitzero"` // bytes per fsync of other writers on the nodes' disk
	Link       relay.Link    `json:",omitzero"` // applies between LinkOf and its peers
	LinkOf     role          `json:",omitzero"`
	OneWay     bool          `json:",omitzero"` // Link applies only to the packets that LinkOf sends
	Kill, Hang role          `json:",omitzero"` // SIGKILL and SIGSTOP until the end of the run
	Hogs       int           `json:",omitzero"` // busy processes per CPU
	Quota      float64       `json:",omitzero"` // the leader's CPU quota, as a share of its use in the warm-up
	OnParent   bool          `json:",omitzero"` // the quota belongs to the parent of the leader's cgroup
	Other      load          `json:",omitzero"` // a second client

	// These apply only to etcd.
	Alarm     bool `json:",omitzero"` // the NOSPACE alarm is on
	Unstarted bool `json:",omitzero"` // a voter is added, but not started
	Replaced  bool `json:",omitzero"` // a follower was replaced by a new member before the other faults
	Defrag    int  `json:",omitzero"` // MiB of data, which a follower defragments repeatedly
	Watchers  int  `json:",omitzero"` // watches of all keys at a follower

	// Once per Period, the leader or the load generator gets SIGSTOP for Pause, or the leader is killed and restarted,
	// or a follower is partitioned from its peers for Isolate.
	Period, Pause    time.Duration `json:",omitzero"`
	Isolate          time.Duration `json:",omitzero"`
	Generator, Crash bool          `json:",omitzero"`
	Times            int           `json:",omitzero"` // 0 means until the end of the run
}

// draft is a plant whose strength is being drawn.
type draft struct {
	plant
	random *rand.Rand
	number int // within the kind, from 1
}

// between draws from a log-uniform distribution.
func (d *draft) between(low, high float64) float64 {
	return low * math.Pow(high/low, d.random.Float64())
}

func (d *draft) count(low, high float64) int { return int(math.Round(d.between(low, high))) }

func (d *draft) ms(low, high float64) time.Duration {
	return time.Duration(d.between(low, high)*1000) * time.Microsecond
}

// alternate returns the first role in odd runs of a kind, and the second in even runs.
func (d *draft) alternate(odd, even role) role { return []role{even, odd}[d.number%2] }

// kind is a family of plants that differ in strength.
type kind struct {
	name   string
	runs   int
	causes string
	draw   func(*draft)
}

// plan returns all plants of a system's campaign, in random order.
func plan(system string, seed uint64) (plants []plant) {
	add := func(kinds []kind, modes ...mode) {
		for i, k := range kinds {
			for number := 1; number <= k.runs; number++ {
				name := fmt.Sprint(k.name, "-", number)
				d := draft{random: rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(name))))), number: number}
				d.plant = plant{
					Name:     name,
					Kind:     k.name,
					Via:      modes[(i+number)%len(modes)],
					Seed:     d.random.Uint64() >> 1,
					Causes:   strings.Fields(k.causes),
					Election: 500 * time.Millisecond,
					Load:     load{Rate: d.count(350, 700), Bytes: 128, Keys: 10000, ReadShare: 0.1},
				}

				if d.Via == viaMetrics { // etcd's JSON gateway needs more CPU time per request
					d.Load.Rate /= 5
					d.Election = time.Second
				}

				k.draw(&d)
				plants = append(plants, d.plant)
			}
		}
	}

	switch system {
	case "raftmark":
		add(slices.Concat(incidentKinds(), pairKinds()), viaLeader, viaFollower, viaAll)
		add(benchmarkKinds(), viaResult)
	case "etcd":
		add(etcdKinds(), viaMetrics)
	}

	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(plants), func(i, j int) { plants[i], plants[j] = plants[j], plants[i] })
	return plants
}

func (p plant) system() string {
	if p.Via == viaMetrics {
		return "etcd"
	}
	return "raftmark"
}
