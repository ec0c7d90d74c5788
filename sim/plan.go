package sim

import (
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// plan holds the parameters of a run, drawn from its seed. The values for one fault class do not depend on which other
// classes are enabled, so removing a class changes the run as little as possible.
type plan struct {
	classes  Class
	duration time.Duration

	servers, learners int
	core              raft.Config // shared by all servers, except for the ID
	tick              time.Duration

	network networkPlan
	disk    diskPlan

	applyMean time.Duration // mean time to apply a batch
	turnMean  time.Duration // mean delay from an input to the next Ready; 0 for none

	opsPerSecond  float64
	sessions      bool // clients use sessions, which make retries safe
	clients, keys int
	readsLog      int // share of reads that go through the log, in tenths
	readsFollower int // share of the other reads that go to a follower, in tenths

	logEntriesMax int // applied entries at which the log is compacted
	persistMean   time.Duration

	every map[Class]time.Duration // mean interval between faults; never iterated, for determinism
}

type networkPlan struct {
	datagrams bool // messages are reordered and lost individually
	delayMin  time.Duration
	delayMean time.Duration // added to delayMin
	loss      float64
	duplicate float64
	replay    float64
	queueMax  int // messages in flight per lane and link
}

type diskPlan struct {
	syncMin, syncMean time.Duration
	slow              float64 // fraction of syncs that take fifty times as long
}

// purpose identifies an independent random stream.
type purpose uint64

const (
	purposePlan purpose = iota + 1
	purposeNetwork
	purposeDisk
	purposeServer
	purposeClient
	purposeMembers
	purposeFault // base value; each fault class adds its own value to get a separate stream
)

func newRand(seed uint64, p purpose) *rand.Rand {
	return rand.New(rand.NewPCG(seed, uint64(p)*0x9e3779b97f4a7c15))
}

func pick[T any](rng *rand.Rand, values ...T) T { return values[rng.IntN(len(values))] }

// between draws from [low, high).
func between(rng *rand.Rand, low, high time.Duration) time.Duration {
	return low + time.Duration(rng.Int64N(int64(high-low)))
}

// expDuration draws from an exponential distribution, capped at twenty times the mean.
func expDuration(rng *rand.Rand, mean time.Duration) time.Duration {
	return time.Duration(min(rng.ExpFloat64(), 20) * float64(mean))
}

// drawPlan draws the plan of a run.
func drawPlan(o Options) *plan {
	rng := newRand(o.Seed, purposePlan)
	p := &plan{duration: o.Duration}
	p.classes = drawClasses(rng) &^ o.Without
	if o.Only != 0 {
		p.classes &= o.Only
	}

	p.servers = pick(rng, 1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 5, 7)
	p.learners = pick(rng, 0, 0, 0, 1, 2)
	p.tick = 10 * time.Millisecond
	p.core = drawConfig(rng, o.Seed)
	if p.classes.has(Lease) {
		p.core.NoCheckQuorum = false
		p.core.LeaseNanos = int64(leaseOf(p.core.ElectionTicksMin, p.tick))
	}
	if p.classes.has(Settings) || p.classes.has(Silence) { // heartbeats must suit the shortest timeout
		p.core.HeartbeatTicks = max(1, p.core.ElectionTicksMin/12)
	}

	p.network = networkPlan{
		datagrams: rng.IntN(2) == 0,
		delayMin:  between(rng, 20*time.Microsecond, 500*time.Microsecond),
		delayMean: pick(rng, 50*time.Microsecond, 500*time.Microsecond, 3*time.Millisecond),
		loss:      pick(rng, 0.002, 0.02, 0.1, 0.3),
		duplicate: pick(rng, 0.01, 0.05, 0.2),
		replay:    pick(rng, 0.01, 0.1),
		queueMax:  pick(rng, 16, 256, 4096),
	}

	p.disk = diskPlan{
		syncMin:  between(rng, 20*time.Microsecond, 300*time.Microsecond),
		syncMean: pick(rng, 100*time.Microsecond, time.Millisecond, 8*time.Millisecond),
		slow:     pick(rng, 0, 0.001, 0.02),
	}

	p.applyMean = pick(rng, 20*time.Microsecond, 200*time.Microsecond, 2*time.Millisecond)
	p.turnMean = pick(rng, 0, 0, 50*time.Microsecond, 500*time.Microsecond)
	p.opsPerSecond, p.sessions = 200, rng.IntN(4) > 0
	p.clients = pick(rng, 4, 8, 16)
	p.keys = 40
	p.readsLog, p.readsFollower = pick(rng, 0, 2, 10), pick(rng, 0, 5, 10)
	p.logEntriesMax = pick(rng, 20, 100, 1000)
	p.persistMean = pick(rng, 200*time.Millisecond, 2*time.Second)
	p.every = map[Class]time.Duration{}
	for _, c := range (Corruption - 1).List() {
		p.every[c] = pick(rng, 2*time.Second, 6*time.Second, 20*time.Second)
	}

	p.every[Members] = pick(rng, 300*time.Millisecond, time.Second, 5*time.Second)
	p.every[Corruption] = pick(rng, time.Second, 4*time.Second, 10*time.Second)
	p.every[Hint] = pick(rng, 300*time.Millisecond, 2*time.Second, 10*time.Second)
	p.every[Settings] = pick(rng, time.Second, 4*time.Second, 10*time.Second)
	p.every[Name] = pick(rng, 100*time.Millisecond, 5*time.Second, 20*time.Second)
	p.core.ReturnTicks = pick(rng, 0, 5, 50) // the class Members sets priorities
	return p
}

// drawClasses draws a run's fault classes. Occasionally it returns none or all of them.
func drawClasses(rng *rand.Rand) Class {
	all := rng.IntN(20)
	some := Class(rng.Uint64()) & classesAll
	more := Class(rng.Uint64()) & classesAll
	switch all {
	case 0:
		return 0
	case 1:
		return classesAll
	case 2, 3, 4, 5, 6, 7:
		return some | more
	default:
		return some
	}
}

// drawConfig draws the optional protocol features and the limits. The limits are often set to their minimum.
func drawConfig(rng *rand.Rand, seed uint64) raft.Config {
	small := rng.IntN(3) == 0
	limit := func(values ...int) int {
		v := pick(rng, values...)
		if small {
			return v
		}
		return 0
	}

	cfg := raft.Config{
		ElectionTicksMin:      pick(rng, 5, 10, 20, 30),
		Seed:                  seed,
		NoPreVote:             rng.IntN(5) == 0,
		NoCheckQuorum:         rng.IntN(5) == 0,
		MessageEntriesMax:     limit(1, 2, 5, 0, 0),
		MessageBytesMax:       limit(1, 100, 0, 0),
		InflightMessagesMax:   limit(1, 2, 4, 0),
		InflightBytesMax:      limit(1, 100, 0, 0),
		UncommittedEntriesMax: limit(1, 8, 100, 0),
		UncommittedBytesMax:   limit(1, 1000, 0, 0),
		TailEntriesMax:        limit(1, 2, 8, 0),
		TailBytesMax:          limit(1, 100, 0),
		ApplyBytesMax:         limit(1, 100, 0),
		SnapshotChunkBytes:    pick(rng, 64, 1000, 0),
		SnapshotInflightBytes: pick(rng, 1, 2000, 0),
		PromoteLagMax:         pick(rng, 1, 100, 0),
		ReadsMax:              pick(rng, 1, 10, 0),
		AdaptiveWindow:        rng.IntN(3) == 0,
	}
	cfg.ElectionTicksMax = cfg.ElectionTicksMin*2 + rng.IntN(cfg.ElectionTicksMin)
	return cfg
}
