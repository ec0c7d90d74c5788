package raft_test

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"testing"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/rafttest"
)

var (
	seedsFlag = flag.Int("seeds", 300, "number of random schedules to run")
	seedFlag  = flag.Uint64("seed", 0, "run only the random schedule with this seed, and print its trace")
)

// TestRandomSchedules runs clusters whose limits, faults and event order are derived from a seed, under the invariant
// checker of package rafttest. At the end, all faults stop, and the cluster must elect a leader, commit and converge.
func TestRandomSchedules(t *testing.T) {
	if *seedFlag != 0 {
		runSeed(t, *seedFlag, 20_000, func(line string) { t.Log(line) })
		return
	}

	seeds := *seedsFlag
	steps := 20_000
	if testing.Short() {
		seeds = max(1, seeds/10)
		steps = 20_000
	}
	if race.Enabled {
		seeds = max(1, seeds/5)
	}

	var counts eventCounts
	for seed := range uint64(seeds) {
		counts.add(runSeed(t, seed+1, steps, nil))
		if t.Failed() {
			return
		}
	}

	t.Logf("%d seeds: %+v", seeds, counts)
	counts.checkCoverage(t, seeds)
}

func runSeed(t *testing.T, seed uint64, steps int, trace func(string)) (counts eventCounts) {
	t.Helper()
	replayCommand := fmt.Sprintf("go test ./raft -tags invariants -run 'TestRandomSchedules$' -v -seed=%d", seed)
	defer func() {
		if p := recover(); p != nil {
			t.Fatalf("%v\n%s\n%s", p, debug.Stack(), replayCommand)
		}
	}()

	s, err := newSchedule(seed, trace)
	if err != nil {
		t.Fatalf("%v\n%s", err, replayCommand)
	}

	for step := range steps {
		s.step()
		if err := s.c.Err(); err != nil {
			t.Fatalf("step %d: %v\n%s", step, err, replayCommand)
		}
	}
	if err := s.heal(); err != nil {
		t.Fatalf("after all faults stopped: %v\n%s", err, replayCommand)
	}

	s.counts.Committed = int(s.c.Committed())
	s.counts.Reads = s.c.SafeReads()
	return s.counts
}

// schedule is one cluster and the weighted random actions that the test applies to it.
type schedule struct {
	c                 *rafttest.Cluster
	rng               *rand.Rand
	ids               []raft.NodeID
	actions           []action
	totalWeight       int
	newestFirstWeight int                 // out of 4 deliveries, how many pick the newest message
	persistOneIn      map[raft.NodeID]int // per node: an attempt to persist succeeds with probability 1/n
	commandCount      int
	usesLeases        bool  // if set, all nodes tick together
	clock             int64 // shared clock, for leases
	counts            eventCounts
	termHadLeader     map[raft.Term]bool
}

type action struct {
	weight int
	do     func(*schedule)
}

// tickNanos is the duration of a tick if leases are enabled.
const tickNanos = 1000

var errInjected = errors.New("injected read error")

func newSchedule(seed uint64, trace func(string)) (*schedule, error) {
	rng := rand.New(rand.NewPCG(seed, 0x5eed))
	cfg := randomConfig(rng, seed)
	c, err := rafttest.New(rafttest.Options{
		Nodes:   []int{1, 2, 3, 3, 3, 3, 4, 5, 5, 6}[rng.IntN(10)],
		Joining: []int{0, 0, 1, 3}[rng.IntN(4)],
		Config:  cfg,
		Trace:   trace,
	})
	if err != nil {
		return nil, err
	}

	s := &schedule{
		c:                 c,
		rng:               rng,
		termHadLeader:     map[raft.Term]bool{},
		persistOneIn:      map[raft.NodeID]int{},
		newestFirstWeight: []int{0, 0, 1, 3}[rng.IntN(4)],
		usesLeases:        cfg.LeaseNanos > 0,
	}

	for _, n := range c.Nodes() {
		s.ids = append(s.ids, n.ID())
		s.persistOneIn[n.ID()] = []int{1, 1, 1, 10}[rng.IntN(4)]
	}

	// Each fault class is disabled, rare or frequent for the whole run.
	faultWeight := func(weightMax int) int { return []int{0, 1, weightMax}[rng.IntN(3)] }
	s.actions = []action{
		{20 + rng.IntN(200), (*schedule).tick},
		{200, (*schedule).deliver},
		{20 + rng.IntN(100), (*schedule).persist},
		{60, (*schedule).reportDurableWrites},
		{20 + rng.IntN(60), (*schedule).apply},
		{20 + rng.IntN(60), (*schedule).fetch},
		{10 + rng.IntN(50), (*schedule).propose},
		{60, (*schedule).releaseReady},
		{faultWeight(30), (*schedule).holdReady},
		{faultWeight(30), (*schedule).drop},
		{faultWeight(20), (*schedule).duplicate},
		{faultWeight(60), (*schedule).reorder},
		{faultWeight(5), (*schedule).crash},
		{faultWeight(3), (*schedule).crashLeader},
		{faultWeight(3), (*schedule).isolateLeader},
		{8, (*schedule).restart},
		{faultWeight(20), (*schedule).compact},
		{40, (*schedule).completeChunkIO},
		{10, (*schedule).installSnapshot},
		{faultWeight(10), (*schedule).changeMembership},
		{faultWeight(4), (*schedule).transfer},
		{faultWeight(30), (*schedule).read},
		{faultWeight(5), (*schedule).cutLink},
		{8, (*schedule).healLinks},
	}

	for _, a := range s.actions {
		s.totalWeight += a.weight
	}
	return s, nil
}

// randomConfig returns a random Config whose limits are often at their minimum.
func randomConfig(rng *rand.Rand, seed uint64) raft.Config {
	pick := func(values ...int) int { return values[rng.IntN(len(values))] }
	cfg := raft.Config{
		ElectionTicksMin:      pick(3, 6, 10),
		Seed:                  seed,
		NoPreVote:             rng.IntN(5) == 0,
		NoCheckQuorum:         rng.IntN(5) == 0,
		MessageEntriesMax:     pick(1, 2, 5, 0),
		MessageBytesMax:       pick(1, 100, 0),
		InflightMessagesMax:   pick(1, 2, 4, 0),
		InflightBytesMax:      pick(1, 100, 0),
		UncommittedEntriesMax: pick(1, 2, 8, 0),
		UncommittedBytesMax:   pick(1, 100, 0, 0),
		TailEntriesMax:        pick(1, 2, 8, 0),
		TailBytesMax:          pick(1, 100, 0),
		ApplyBytesMax:         pick(1, 100, 0),
		AdaptiveWindow:        rng.IntN(4) == 0,
		SnapshotChunkBytes:    pick(3, 8, 0),
		SnapshotInflightBytes: pick(1, 8, 0),
		PromoteLagMax:         pick(1, 0),
		ReadsMax:              pick(1, 3, 0),
	}

	cfg.ElectionTicksMax = cfg.ElectionTicksMin*2 + rng.IntN(cfg.ElectionTicksMin)
	if !cfg.NoCheckQuorum && rng.IntN(4) == 0 {
		cfg.LeaseNanos = int64(cfg.ElectionTicksMin-1) * tickNanos
	}
	return cfg
}

func (s *schedule) step() {
	r := s.rng.IntN(s.totalWeight)
	for _, a := range s.actions {
		r -= a.weight
		if r < 0 {
			a.do(s)
			break
		}
	}
	if l := s.c.Leader(); l != nil && !s.termHadLeader[l.Core().Term()] {
		s.termHadLeader[l.Core().Term()] = true
		s.counts.Leaders++
	}
}

func (s *schedule) randomNode() *rafttest.Node { return s.c.Node(s.ids[s.rng.IntN(len(s.ids))]) }

// tick ticks one node. With leases, whose safety depends on clocks, it ticks all nodes.
func (s *schedule) tick() {
	if !s.usesLeases {
		s.c.Tick(s.randomNode().ID())
		return
	}
	if s.rng.IntN(len(s.ids)) > 0 {
		return
	}
	s.clock += tickNanos
	for _, id := range s.ids {
		s.c.SetClock(id, s.clock)
		s.c.Tick(id)
	}
}

func (s *schedule) deliver() {
	n := s.c.Packets()
	if n == 0 {
		return
	}
	i := 0
	if s.rng.IntN(4) < s.newestFirstWeight {
		i = n - 1
	}
	s.countTruncation(i)
	s.c.Deliver(i)
}

func (s *schedule) reorder() {
	if n := s.c.Packets(); n > 0 {
		i := s.rng.IntN(n)
		s.countTruncation(i)
		s.c.Deliver(i)
	}
}

// countTruncation increments the truncation count if message i will make the receiver truncate its log.
func (s *schedule) countTruncation(i int) {
	m := s.c.Packet(i)
	if m.Kind != raft.MsgAppend {
		return
	}
	receiver := s.c.Node(m.To)
	entries := receiver.Entries()
	for k, e := range m.Span.Entries {
		index := int(m.Span.Prev.Index) + k - int(receiver.First().Index)
		if index >= 0 && index < len(entries) && entries[index].Term < e.Term {
			s.counts.Truncations++
			return
		}
	}
}

func (s *schedule) duplicate() {
	if n := s.c.Packets(); n > 0 {
		s.counts.Duplicates++
		s.c.Duplicate(s.rng.IntN(n))
	}
}

func (s *schedule) drop() {
	if n := s.c.Packets(); n > 0 {
		s.counts.Drops++
		s.c.Drop(s.rng.IntN(n))
	}
}

func (s *schedule) persist() {
	n := s.randomNode()
	if s.rng.IntN(s.persistOneIn[n.ID()]) > 0 {
		return
	}
	s.c.Persist(n.ID(), 1+s.rng.IntN(3))
	if s.rng.IntN(3) > 0 {
		s.c.Report(n.ID())
	}
}

func (s *schedule) reportDurableWrites() { s.c.Report(s.randomNode().ID()) }

func (s *schedule) apply() { s.c.Apply(s.randomNode().ID()) }

func (s *schedule) fetch() {
	n := s.randomNode()
	if n.Fetches() == 0 {
		return
	}
	s.counts.Fetches++
	if s.rng.IntN(10) == 0 {
		s.c.Fetch(n.ID(), errInjected)
		return
	}
	s.c.Fetch(n.ID(), nil)
}

func (s *schedule) propose() {
	target := s.randomNode()
	if l := s.c.Leader(); l != nil && s.rng.IntN(4) > 0 {
		target = l
	}
	var commands []string
	for range 1 + s.rng.IntN(4) {
		s.commandCount++
		commands = append(commands, fmt.Sprintf("%d%*s", s.commandCount, s.rng.IntN(40), ""))
	}
	s.c.Propose(target.ID(), commands...)
}

func (s *schedule) holdReady() { s.c.Hold(s.randomNode().ID()) }

func (s *schedule) releaseReady() {
	if n := s.randomNode(); n.Held() {
		s.c.Release(n.ID())
	}
}

func (s *schedule) crash() { s.crashNode(s.randomNode()) }

func (s *schedule) crashLeader() {
	if l := s.c.Leader(); l != nil {
		s.crashNode(l)
	}
}

// isolateLeader partitions the leader from the other nodes, in one direction or in both.
func (s *schedule) isolateLeader() {
	l := s.c.Leader()
	if l == nil {
		return
	}
	direction := s.rng.IntN(3)
	for _, id := range s.ids {
		if direction != 0 {
			s.c.Cut(l.ID(), id)
		}
		if direction != 1 {
			s.c.Cut(id, l.ID())
		}
	}
}

func (s *schedule) crashNode(n *rafttest.Node) {
	if n.Up() {
		s.counts.Crashes++
		s.c.Crash(n.ID(), s.rng.IntN(n.Writes()+1), n.Applied()-raft.Index(s.rng.Uint64N(uint64(n.Applied())+1)))
	}
}

func (s *schedule) restart() {
	if n := s.randomNode(); !n.Up() {
		s.counts.Restarts++
		s.c.Restart(n.ID())
	}
}

func (s *schedule) cutLink() {
	a := s.randomNode().ID()
	b := s.randomNode().ID()
	s.c.Cut(a, b)
	if s.rng.IntN(2) == 0 {
		s.c.Cut(b, a)
	}
}

func (s *schedule) healLinks() {
	if s.rng.IntN(2) == 0 {
		s.c.HealAll()
		return
	}
	s.c.Heal(s.randomNode().ID(), s.randomNode().ID())
}
