package result

import "github.com/raftmark/raftmark/bench/fault/faultkind"

// KindLeaderKill is the [Trial.Kind] of the default fault. docs/reference/faults.md has the names of all kinds.
const KindLeaderKill = faultkind.LeaderKill
