package result

import "github.com/raftmark/raftmark/internal/faultkind"

// KindLeaderKill is the [Trial.Kind] of the default fault. docs/reference/faults.md has the names of all kinds.
const KindLeaderKill = faultkind.LeaderKill
