package quorum

import (
	"math"
	"math/rand/v2"
	"testing"
)

// committedByCounting is a reference implementation of Committed. It returns the largest log position p such that more
// than half of the voters have reached p.
func committedByCounting(positions []uint64) uint64 {
	committed := uint64(0)
	for _, p := range positions {
		votersAtPosition := 0
		for _, q := range positions {
			if q >= p {
				votersAtPosition++
			}
		}
		if 2*votersAtPosition > len(positions) {
			committed = max(committed, p)
		}
	}
	return committed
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
	for _, c := range []struct{ oldSet, newSet, want Result }{
		{Won, Won, Won}, {Won, Pending, Pending}, {Pending, Won, Pending}, {Lost, Won, Lost}, {Won, Lost, Lost},
		{Pending, Lost, Lost}, {Pending, Pending, Pending},
	} {
		if got := Joint(c.oldSet, c.newSet); got != c.want {
			t.Errorf("Joint(%v, %v) = %v, want %v", c.oldSet, c.newSet, got, c.want)
		}
	}
}

// voterSet is the old or the new voter set of a joint configuration: bit i is set if server i belongs to it.
type voterSet uint

func randomVoterSet(rng *rand.Rand, servers int) voterSet { return voterSet(rng.Uint64N(1 << servers)) }

// hasMajority reports whether the bit mask set contains a majority of the voters. It is always true if there are no
// voters.
func (voters voterSet) hasMajority(set uint) bool {
	votes := 0
	total := 0
	for i := range 16 {
		if voters>>i&1 == 1 {
			total++
			votes += int(set >> i & 1)
		}
	}
	return total == 0 || 2*votes > total
}

func (voters voterSet) count(set uint) int {
	n := 0
	for i := range 16 {
		n += int(uint(voters) & set >> i & 1)
	}
	return n
}

// jointVoteByEnumeration implements the definition of a joint vote (Raft paper §6) by enumerating the outstanding
// replies. The vote is won if it has both majorities, and lost if no combination of the outstanding replies can win it.
func jointVoteByEnumeration(oldSet, newSet voterSet, servers int, granted, rejected uint) Result {
	hasMajority := func(set uint) bool { return oldSet.hasMajority(set) && newSet.hasMajority(set) }
	if hasMajority(granted) {
		return Won
	}
	for set := range uint(1 << servers) {
		if set&granted == granted && set&rejected == 0 && hasMajority(set) {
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
		oldSet := randomVoterSet(rng, servers)
		newSet := randomVoterSet(rng, servers)
		granted := uint(rng.Uint64N(1 << servers))
		rejected := uint(rng.Uint64N(1<<servers)) &^ granted
		tally := func(voters voterSet) Result {
			return Tally(voters.count(granted), voters.count(rejected), voters.count(^uint(0)))
		}
		if got, want := Joint(tally(oldSet), tally(newSet)),
			jointVoteByEnumeration(oldSet, newSet, servers, granted, rejected); got != want {
			t.Fatalf("old voters %b, new voters %b, granted %b, rejected %b: got %v, want %v", oldSet, newSet, granted,
				rejected, got, want)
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

		oldSet := randomVoterSet(rng, servers)
		newSet := randomVoterSet(rng, servers) | 1
		committedBy := func(voters voterSet) uint64 {
			var members []uint64
			for i, p := range positions {
				if voters>>i&1 == 1 {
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
			if oldSet.hasMajority(set) && newSet.hasMajority(set) {
				want = p
			}
		}

		if got := JointCommitted(committedBy(oldSet), committedBy(newSet)); got != want {
			t.Fatalf("old voters %b, new voters %b, positions %v: got commit index %d, want %d", oldSet, newSet, positions, got,
				want)
		}
	}
}
