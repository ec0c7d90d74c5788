package control

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server/adminhttp"
)

// failedRequests holds the errors of one search for the leader, by admin address.
type failedRequests map[string]error

// refusals returns the subset for which [adminhttp.Refusal] has a word.
func (f failedRequests) refusals() failedRequests {
	refused := maps.Clone(f)
	maps.DeleteFunc(refused, func(_ string, err error) bool { return adminhttp.Refusal(err) == "" })
	return refused
}

// String lists the errors on one line.
func (f failedRequests) String() string {
	if len(f) == 0 {
		return "no admin address is known"
	}

	var all []string
	for _, address := range slices.Sorted(maps.Keys(f)) {
		all = append(all, fmt.Sprintf("%s: %v", address, f[address]))
	}
	return strings.ReplaceAll(strings.Join(all, "; "), "\n", "; ")
}

// explain returns why no response came from the leader. best is the response with the highest term, or zero.
func (f failedRequests) explain(best *seen) error {
	refused := f.refusals()
	if best.Node == raft.None && len(refused) > 0 {
		return fmt.Errorf("%w: %v", ErrRefused, f)
	}
	if best.Node == raft.None {
		return fmt.Errorf("%w: %v", ErrNoAnswer, f)
	}

	leader, _ := member(best.Membership, best.Leader)
	failure, failed := f[leader.Admin]
	switch {
	case refused[leader.Admin] != nil:
		return fmt.Errorf("%w: the leader, node %d at %s: %w", ErrRefused, best.Leader, leader.Admin, failure)
	case best.Leader != raft.None && leader.Admin == "" && len(refused) > 0:
		return fmt.Errorf("%w: node %d leads, and may be at %v", ErrRefused, best.Leader, refused)
	case failed && !errors.Is(failure, errOtherCluster):
		return fmt.Errorf("%w answers: node %d follows node %d in term %d, but %v",
			ErrNoLeader, best.Node, best.Leader, best.Term, failedRequests{leader.Admin: failure})
	case len(refused) > 0:
		return fmt.Errorf("%w: reported by node %d in term %d; %v", ErrNoLeader, best.Node, best.Term, refused)
	}
	return fmt.Errorf("%w: reported by node %d in term %d", ErrNoLeader, best.Node, best.Term)
}
