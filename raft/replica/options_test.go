package replica_test

import (
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

func TestLeaseMustBeTwoTicksShorterThanElectionTimeout(t *testing.T) {
	const wantError = "Core.LeaseNanos: 140000001; want at most 140000000, (ElectionTicksMin 30 - 2) * TickInterval 5ms"
	const maxLease = 140 * time.Millisecond
	for lease, wantValid := range map[time.Duration]bool{0: true, maxLease: true, maxLease + 1: false} {
		o := replica.Options{Core: raft.Config{ID: 1, Voters: []raft.NodeID{1}, LeaseNanos: int64(lease)}}.WithDefaults()
		got := o.Validate().Error() // never nil, since Log and Transport are missing
		if valid := !strings.Contains(got, "Lease"); valid != wantValid || (!valid && !strings.Contains(got, wantError)) {
			t.Errorf("lease of %v: got the validation errors %v, want lease accepted = %v", lease, got, wantValid)
		}
	}
}
