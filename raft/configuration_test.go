package raft_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// setModel is a reference model of a configuration. It uses plain sets, as the paper does.
type setModel struct {
	voters, learners map[raft.NodeID]bool
	lastID           raft.NodeID
}

func (model setModel) clone() setModel {
	return setModel{voters: maps.Clone(model.voters), learners: maps.Clone(model.learners), lastID: model.lastID}
}

// withChanges applies the changes in order to a copy of the model, or returns the first error.
func (model setModel) withChanges(changes []raft.Change) (setModel, error) {
	next := model.clone()
	changedIDs := map[raft.NodeID]bool{}
	for _, c := range changes {
		isMember := model.voters[c.ID] || model.learners[c.ID]
		switch {
		case changedIDs[c.ID]:
			return setModel{}, raft.ErrBadChange
		case c.Kind == raft.AddLearner && isMember:
			return setModel{}, raft.ErrMember
		case c.Kind == raft.AddLearner && c.ID <= model.lastID:
			return setModel{}, raft.ErrIDUsed
		case c.Kind != raft.AddLearner && !isMember:
			return setModel{}, raft.ErrNotMember
		}

		changedIDs[c.ID] = true
		switch {
		case c.Kind == raft.AddLearner:
			next.learners[c.ID] = true
			next.lastID = max(next.lastID, c.ID)
		case c.Kind == raft.Promote && model.learners[c.ID]:
			delete(next.learners, c.ID)
			next.voters[c.ID] = true
		case c.Kind == raft.Demote && model.voters[c.ID]:
			delete(next.voters, c.ID)
			next.learners[c.ID] = true
		case c.Kind == raft.Remove:
			delete(next.voters, c.ID)
			delete(next.learners, c.ID)
		case c.Kind == raft.Reprioritize:
		default:
			return setModel{}, raft.ErrBadChange
		}
	}

	if len(changes) == 0 || len(next.voters) == 0 {
		return setModel{}, raft.ErrBadChange
	}
	return next, nil
}

// matches reports whether a non-joint configuration equals the model.
func (model setModel) matches(c raft.Configuration) bool {
	voters := map[raft.NodeID]bool{}
	learners := map[raft.NodeID]bool{}
	for _, m := range c.Members {
		if m.Voter {
			voters[m.ID] = true
		}
		if m.Learner {
			learners[m.ID] = true
		}
	}
	return maps.Equal(voters, model.voters) && maps.Equal(learners, model.learners) && c.LastID == model.lastID
}

// randomChanges returns up to four random changes, which may be invalid.
func randomChanges(rng *rand.Rand, lastID raft.NodeID) []raft.Change {
	changes := make([]raft.Change, []int{0, 1, 1, 1, 1, 2, 2, 2, 3, 3, 4}[rng.IntN(11)])
	for i := range changes {
		changes[i] = raft.Change{Kind: raft.ChangeKind(1 + rng.IntN(5)), ID: 1 + raft.NodeID(rng.Uint64N(uint64(lastID)))}
		if rng.IntN(40) == 0 {
			changes[i].Kind = raft.ChangeKind(8 * rng.IntN(2))
		}
		if changes[i].Kind == raft.AddLearner && rng.IntN(4) > 0 {
			changes[i].ID = lastID + 1 + raft.NodeID(i)
		}
	}
	return changes
}

var changeErrors = []error{raft.ErrBadChange, raft.ErrMember, raft.ErrIDUsed, raft.ErrNotMember}

// TestChangesMatchSetModel applies a random sequence of changes to a configuration and to the model. Both must reject
// the same changes with the same error, and otherwise reach the same result. The result is joint if and only if more
// than one voter changes. The quorums of consecutive configurations always intersect (Raft paper §6, Raft thesis §4.1).
func TestChangesMatchSetModel(t *testing.T) {
	rng := rand.New(rand.NewPCG(11, 12))
	acceptedCount := 0
	jointCount := 0
	for range 2000 {
		n := 1 + rng.IntN(5)
		var ids []raft.NodeID
		model := setModel{voters: map[raft.NodeID]bool{}, learners: map[raft.NodeID]bool{}, lastID: raft.NodeID(n)}
		for id := range n {
			ids = append(ids, raft.NodeID(id+1))
			model.voters[raft.NodeID(id+1)] = true
		}

		configuration := raft.NewConfiguration(ids...)
		for range 20 {
			changes := randomChanges(rng, model.lastID)
			next, err := configuration.With(changes)
			want, wantErr := model.withChanges(changes)
			if wantErr != nil || err != nil {
				if !errors.Is(err, wantErr) || wantErr == nil || len(next.Members) != 0 {
					t.Fatalf("%v after changes %v: got configuration %v and error %v, want error %v", configuration,
						changes, next, err, wantErr)
				}
				continue
			}

			acceptedCount++
			changedVoters := 0
			for id := range want.lastID + 1 {
				if model.voters[id] != want.voters[id] {
					changedVoters++
				}
			}
			if next.Joint() != (changedVoters > 1) {
				t.Fatalf("%v after changes %v: got %v with %d changed voters, want a joint result only if two or more change",
					configuration,
					changes, next, changedVoters)
			}

			checkQuorumsIntersect(t, configuration, next)
			if next.Joint() {
				jointCount++
				checkJoint(t, model, want, next)
				checkQuorumsIntersect(t, next, next.Left())
				next = next.Left()
			}
			if err := next.Validate(); err != nil || !want.matches(next) {
				t.Fatalf("%v after changes %v: got %v (validation error: %v), want %+v", configuration, changes, next,
					err, want)
			}

			configuration = next
			model = want
		}
	}

	if acceptedCount < 5000 || jointCount < 500 {
		t.Errorf("too little coverage: %d changes accepted, %d of them joint", acceptedCount, jointCount)
	}
}

// checkJoint compares both voter sets of a joint configuration with the models before and after the change.
func checkJoint(t *testing.T, old, next setModel, c raft.Configuration) {
	t.Helper()
	for _, m := range c.Members {
		if m.Outgoing != old.voters[m.ID] || m.Voter != next.voters[m.ID] || m.Learner != next.learners[m.ID] {
			t.Fatalf("joint configuration %v (old %+v, new %+v): member %+v has the wrong roles", c, old, next, m)
		}
	}
	for id := range max(old.lastID, next.lastID) + 1 {
		m, ok := c.Member(id)
		if want := old.voters[id] || next.voters[id] || next.learners[id]; ok != want ||
			m.ID != map[bool]raft.NodeID{true: id}[ok] {
			t.Fatalf("joint configuration %v (old %+v, new %+v): wrong result of Member(%d), found = %v", c, old, next, id, ok)
		}
	}
}

// isQuorum reports whether set, a bit mask of server IDs, is a quorum of c. It counts the voters directly.
func isQuorum(c raft.Configuration, set uint64) bool {
	newVotes := 0
	oldVotes := 0
	newVoters := 0
	oldVoters := 0
	for _, m := range c.Members {
		vote := int(set >> m.ID & 1)
		if m.Voter {
			newVoters++
			newVotes += vote
		}
		if m.Outgoing {
			oldVoters++
			oldVotes += vote
		}
	}
	return 2*newVotes > newVoters && (oldVoters == 0 || 2*oldVotes > oldVoters)
}

// checkQuorumsIntersect checks that every quorum of a intersects every quorum of b.
func checkQuorumsIntersect(t *testing.T, a, b raft.Configuration) {
	t.Helper()
	var ids []raft.NodeID
	for id := range raft.NodeID(64) {
		if a.IsVoter(id) || b.IsVoter(id) {
			ids = append(ids, id)
		}
	}
	if len(ids) > 12 || a.LastID > 63 || b.LastID > 63 {
		return // too many subsets to enumerate
	}

	for bits := range uint64(1) << len(ids) {
		set := uint64(0)
		complement := uint64(0)
		for i, id := range ids {
			set |= bits >> i & 1 << id
			complement |= (^bits >> i & 1) << id
		}
		if isQuorum(a, set) && isQuorum(b, complement) {
			t.Fatalf("disjoint quorums: %b in %v, and %b in %v", set, a, complement, b)
		}
	}
}

// A change keeps the addresses and priorities that it does not modify, including during the joint phase.
func TestChangePreservesOtherMemberFields(t *testing.T) {
	c := raft.NewConfiguration(1, 2, 3)
	for i := range c.Members {
		c.Members[i].Address, c.Members[i].Priority = fmt.Sprintf("host%d:1", i+1), uint8(i+1)
	}

	originalText := c.String()
	next, err := c.With([]raft.Change{
		{Kind: raft.Remove, ID: 1}, {Kind: raft.Demote, ID: 2}, {Kind: raft.Reprioritize, ID: 3, Priority: 9},
		{Kind: raft.AddLearner, ID: 4, Address: "host4:1", Priority: 7},
	})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := next.String(), "1 2 3 → +2 3 +4"; got != want || c.String() != originalText {
		t.Errorf("got result %q and original configuration %q, want %q and %q", got, c, want, originalText)
	}

	want := []raft.Member{
		{ID: 2, Learner: true, Priority: 2, Address: "host2:1"}, {ID: 3, Voter: true, Priority: 9, Address: "host3:1"},
		{ID: 4, Learner: true, Priority: 7, Address: "host4:1"},
	}
	if got := next.Left(); !slices.Equal(got.Members, want) || got.LastID != 4 {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if m, _ := next.Member(1); m.Address != "host1:1" || m.Priority != 1 {
		t.Errorf("outgoing member: got %+v, want an unchanged address and priority", m)
	}
}

// Configuration.With returns one sentinel error per cause. The message names the server and the violated limit.
func TestChangeErrorsStateTheCause(t *testing.T) {
	base := raft.NewConfiguration(1, 2, 3)
	base, err := base.With([]raft.Change{{Kind: raft.AddLearner, ID: 7}})
	if err != nil {
		t.Fatal(err)
	}

	base, err = base.With([]raft.Change{{Kind: raft.Remove, ID: 7}})
	if err != nil {
		t.Fatal(err)
	}

	fullConfiguration := raft.Configuration{}
	for id := range raft.NodeID(raft.MembersMax) {
		fullConfiguration.Members = append(fullConfiguration.Members, raft.Member{ID: id + 1, Voter: true})
	}

	fullConfiguration.LastID = raft.MembersMax
	joint, err := base.With([]raft.Change{{Kind: raft.Remove, ID: 1}, {Kind: raft.Remove, ID: 2}})
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		name    string
		base    raft.Configuration
		changes []raft.Change
		wantErr error
		want    string
	}{
		{"no changes", base, nil, raft.ErrBadChange, "changes nothing"},
		{"joint base configuration", joint, []raft.Change{{Kind: raft.Remove, ID: 3}}, raft.ErrChangePending,
			"1 2 3 → 3 is joint"},
		{"zero change kind", base, []raft.Change{{ID: 1}}, raft.ErrBadChange, "ChangeKind(0) 1 of 1 2 3"},
		{"unknown change kind", base, []raft.Change{{Kind: 8, ID: 1}}, raft.ErrBadChange, "ChangeKind(8) 1"},
		{"zero cluster ID", base, []raft.Change{{Kind: raft.NameCluster}}, raft.ErrBadChange,
			"name cluster 0000000000000000"},
		{"same server changed twice", base, []raft.Change{{Kind: raft.Demote, ID: 2}, {Kind: raft.Remove, ID: 2}},
			raft.ErrBadChange,
			"server 2 twice"},
		{"add an existing member", base, []raft.Change{{Kind: raft.AddLearner, ID: 3}}, raft.ErrMember, "add learner 3"},
		{"add a removed ID", base, []raft.Change{{Kind: raft.AddLearner, ID: 7}}, raft.ErrIDUsed, "want an ID above 7"},
		{"add an ID below a removed ID", base, []raft.Change{{Kind: raft.AddLearner, ID: 5}}, raft.ErrIDUsed,
			"add learner 5"},
		{"ID 0", base, []raft.Change{{Kind: raft.AddLearner}}, raft.ErrIDUsed, "add learner 0"},
		{"not a member", base, []raft.Change{{Kind: raft.Remove, ID: 9}}, raft.ErrNotMember,
			"remove 9; the members are 1 2 3"},
		{"promote a voter", base, []raft.Change{{Kind: raft.Promote, ID: 2}}, raft.ErrBadChange, "promote 2 of 1 2 3"},
		{"no voter left", base, []raft.Change{
			{Kind: raft.Demote, ID: 1}, {Kind: raft.Remove, ID: 2}, {Kind: raft.Remove, ID: 3},
		}, raft.ErrBadChange, "voter"},
		{"long address", base, []raft.Change{{Kind: raft.AddLearner, ID: 8, Address: strings.Repeat("x", 1025)}},
			raft.ErrBadChange, "address of 8 has 1025 bytes; want at most 1024"},
		{"too many members", fullConfiguration, []raft.Change{{Kind: raft.AddLearner, ID: 99}}, raft.ErrBadChange,
			"65 servers; want at most 64"},
	} {
		_, err := c.base.With(c.changes)
		if !errors.Is(err, c.wantErr) || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got error %v, want %v containing %q", c.name, err, c.wantErr, c.want)
		}
		for _, otherErr := range changeErrors {
			if !errors.Is(otherErr, c.wantErr) && errors.Is(err, otherErr) {
				t.Errorf("%s: got %v, which also matches %v", c.name, err, otherErr)
			}
		}
	}
}

// The last member cannot be removed, because no server would be left to commit the removal.
func TestChangeCannotRemoveLastVoter(t *testing.T) {
	for _, kind := range []raft.ChangeKind{raft.Remove, raft.Demote} {
		next, err := raft.NewConfiguration(1).With([]raft.Change{{Kind: kind, ID: 1}})
		if !errors.Is(err, raft.ErrBadChange) {
			t.Errorf("change %v on the only member: got configuration %q and error %v, want error %v", kind, next, err,
				raft.ErrBadChange)
		}
	}
}

func TestConfigurationMemberQueries(t *testing.T) {
	c := raft.Configuration{
		LastID: 9,
		Members: []raft.Member{
			{ID: 2, Outgoing: true}, {ID: 3, Voter: true, Outgoing: true}, {ID: 5, Learner: true}, {ID: 8, Voter: true},
		},
	}
	if err := c.Validate(); err != nil {
		t.Fatal(err)
	}

	for id, want := range map[raft.NodeID]struct{ isVoter, removed bool }{
		1:  {false, true},
		2:  {true, false},
		3:  {true, false},
		5:  {false, false},
		7:  {false, true},
		8:  {true, false},
		9:  {false, true},
		10: {false, false},
	} {
		if got := c.IsVoter(id); got != want.isVoter {
			t.Errorf("IsVoter(%d) = %v, want %v", id, got, want.isVoter)
		}
		if got := c.Removed(id); got != want.removed {
			t.Errorf("Removed(%d) = %v, want %v", id, got, want.removed)
		}
	}

	if got, want := c.String(), "2 3 → 3 +5 8"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if !c.Equal(c) || c.Equal(c.Left()) || c.Equal(raft.Configuration{Members: c.Members, LastID: 10}) {
		t.Error("Equal must be true only for identical configurations")
	}
}

func TestConfigurationValidateReportsEachError(t *testing.T) {
	for want, c := range map[string]raft.Configuration{
		"0 is not a valid server ID": {LastID: 1, Members: []raft.Member{{Voter: true}}},
		"1 after 2; want ascending":  {LastID: 2, Members: []raft.Member{{ID: 2, Voter: true}, {ID: 1, Voter: true}}},
		"1 is listed twice":          {LastID: 1, Members: []raft.Member{{ID: 1, Voter: true}, {ID: 1, Voter: true}}},
		"neither voter nor":          {LastID: 2, Members: []raft.Member{{ID: 1, Voter: true}, {ID: 2}}},
		"both voter and learner":     {LastID: 1, Members: []raft.Member{{ID: 1, Voter: true, Learner: true}}},
		"1 is below the member 2":    {LastID: 1, Members: []raft.Member{{ID: 2, Voter: true}}},
		"none of the 2 is":           {LastID: 2, Members: []raft.Member{{ID: 1, Outgoing: true}, {ID: 2, Learner: true}}},
	} {
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("validating %v: got error %v, want it to contain %q", c, err, want)
		}
	}
	severalErrors := raft.Configuration{Members: []raft.Member{{Voter: true}, {ID: 7}}}
	if err := severalErrors.Validate(); err == nil || strings.Count(err.Error(), "\n") < 2 {
		t.Errorf("got %v, want all validation errors at once", err)
	}
}

// The cluster ID is set once, and all later configurations inherit it, including joint ones.
func TestClusterIDIsSetOnce(t *testing.T) {
	withClusterID, err := raft.NewConfiguration(1, 2, 3).With([]raft.Change{{Kind: raft.NameCluster, ClusterID: 7}})
	if err != nil || withClusterID.ClusterID != 7 || withClusterID.Joint() || withClusterID.String() != "1 2 3" {
		t.Fatalf("got configuration %+v and error %v, want voters 1 2 3 and cluster ID 7", withClusterID, err)
	}
	joint, err := withClusterID.With([]raft.Change{{Kind: raft.Remove, ID: 1}, {Kind: raft.Remove, ID: 2}})
	if err != nil || !joint.Joint() || joint.ClusterID != 7 || joint.Left().ClusterID != 7 {
		t.Errorf("got joint configuration %+v (error %v) and final configuration %+v, want cluster ID 7 in both", joint, err,
			joint.Left())
	}
	if _, err := withClusterID.With([]raft.Change{{Kind: raft.NameCluster, ClusterID: 8}}); !errors.Is(err,
		raft.ErrBadChange) {
		t.Errorf("second cluster ID: got %v, want %v", err, raft.ErrBadChange)
	}
}
