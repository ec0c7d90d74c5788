package quorum

import (
	"math"
	"math/rand/v2"
	"testing"
)

// committedByCounting implements the definition directly: the largest position p such that more than half of the voters
// have reached p.
func committedByCounting(positions []uint64) uint64 {
	best := uint64(0)
	for _, p := range positions {
		reached := 0
		for _, q := range positions {
			if q >= p {
				reached++
			}
		}
		if 2*reached > len(positions) {
			best = max(best, p)
		}
	}
	return best
}

func TestCommittedEqualsItsDefinition(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 200_000 {
		positions := make([]uint64, 1+rng.IntN(9))
		for i := range positions {
			positions[i] = rng.Uint64N(8)
		}
		want := committedByCounting(positions)
		if got := Committed(append([]uint64(nil), positions...)); got != want {
			t.Fatalf("Committed(%v) = %d, want %d", positions, got, want)
		}
	}
}

func TestTallyDecidesAsSoonAsOutcomeIsCertain(t *testing.T) {
	for voters := 1; voters <= 9; voters++ {
		for granted := 0; granted <= voters; granted++ {
			for rejected := 0; granted+rejected <= voters; rejected++ {
				want := Pending
				switch {
				case 2*granted > voters:
					want = Won
				case 2*(voters-rejected) <= voters: // no majority, even if all remaining voters grant their vote
					want = Lost
				}
				if got := Tally(granted, rejected, voters); got != want {
					t.Errorf("Tally(%d, %d, %d) = %v, want %v", granted, rejected, voters, got, want)
				}
			}
		}
	}
}

func TestTwoMajoritiesShareAVoter(t *testing.T) {
	for n := 1; n < 100; n++ {
		if 2*Size(n) <= n {
			t.Errorf("two quorums of size %d among %d voters can be disjoint", Size(n), n)
		}
	}
}

func TestEmptyVoterSetDoesNotAffectJointResult(t *testing.T) {
	if got := Committed(nil); got != math.MaxUint64 {
		t.Errorf("Committed(nil) = %d, want MaxUint64", got)
	}
	if got := JointCommitted(Committed(nil), 7); got != 7 {
		t.Errorf("with an empty voter set: got joint commit index %d, want 7", got)
	}
	for _, r := range []Result{Pending, Won, Lost} {
		if got := Joint(Tally(0, 0, 0), r); got != r {
			t.Errorf("an empty voter set changed the vote result from %v to %v", r, got)
		}
	}
}

func TestJointVoteNeedsBothMajorities(t *testing.T) {
	for _, c := range []struct{ old, next, want Result }{
		{Won, Won, Won}, {Won, Pending, Pending}, {Pending, Won, Pending}, {Lost, Won, Lost}, {Won, Lost, Lost},
		{Pending, Lost, Lost}, {Pending, Pending, Pending},
	} {
		if got := Joint(c.old, c.next); got != c.want {
			t.Errorf("Joint(%v, %v) = %v, want %v", c.old, c.next, got, c.want)
		}
	}
}

// voterSet is the old or the new voter set of a joint configuration: bit i is set if server i belongs to it.
type voterSet uint

func randomVoterSet(rng *rand.Rand, servers int) voterSet { return voterSet(rng.Uint64N(1 << servers)) }

// hasMajority reports whether the bit mask set contains a majority of the servers in h. It is always true for an empty
// h.
func (h voterSet) hasMajority(set uint) bool {
	in, all := 0, 0
	for i := range 16 {
		if h>>i&1 == 1 {
			all++
			in += int(set >> i & 1)
		}
	}
	return all == 0 || 2*in > all
}

func (h voterSet) count(set uint) int {
	n := 0
	for i := range 16 {
		n += int(uint(h) & set >> i & 1)
	}
	return n
}

// outcome implements the definition of a joint vote (Raft paper §6) by enumerating the outstanding replies. The vote is
// won if it has both majorities, and lost if no combination of the outstanding replies can win it.
func outcome(old, next voterSet, servers int, yes, no uint) Result {
	hasMajority := func(set uint) bool { return old.hasMajority(set) && next.hasMajority(set) }
	if hasMajority(yes) {
		return Won
	}
	for set := range uint(1 << servers) {
		if set&yes == yes && set&no == 0 && hasMajority(set) {
			return Pending
		}
	}
	return Lost
}

// TestJointVoteEqualsItsDefinition uses random voter sets of up to seven servers, and random votes.
func TestJointVoteEqualsItsDefinition(t *testing.T) {
	rng := rand.New(rand.NewPCG(7, 8))
	for range 200_000 {
		servers := 1 + rng.IntN(7)
		old, next := randomVoterSet(rng, servers), randomVoterSet(rng, servers)
		yes := uint(rng.Uint64N(1 << servers))
		no := uint(rng.Uint64N(1<<servers)) &^ yes
		tally := func(h voterSet) Result { return Tally(h.count(yes), h.count(no), h.count(^uint(0))) }
		if got, want := Joint(tally(old), tally(next)), outcome(old, next, servers, yes, no); got != want {
			t.Fatalf("old voters %b, new voters %b, granted %b, rejected %b: got %v, want %v", old, next, yes, no, got, want)
		}
	}
}

// The joint commit index is the largest position that a majority of each voter set has reached.
func TestJointCommittedEqualsItsDefinition(t *testing.T) {
	rng := rand.New(rand.NewPCG(9, 10))
	for range 200_000 {
		servers := 1 + rng.IntN(9)
		positions := make([]uint64, servers)
		for i := range positions {
			positions[i] = rng.Uint64N(8)
		}
		old, next := randomVoterSet(rng, servers), randomVoterSet(rng, servers)|1
		reached := func(h voterSet) uint64 {
			var members []uint64
			for i, p := range positions {
				if h>>i&1 == 1 {
					members = append(members, p)
				}
			}
			return Committed(members)
		}
		want := uint64(0)
		for p := range uint64(8) {
			set := uint(0)
			for i := range positions {
				if positions[i] >= p {
					set |= 1 << i
				}
			}
			if old.hasMajority(set) && next.hasMajority(set) {
				want = p
			}
		}
		if got := JointCommitted(reached(old), reached(next)); got != want {
			t.Fatalf("old voters %b, new voters %b, positions %v: got commit index %d, want %d", old, next, positions, got, want)
		}
	}
}
