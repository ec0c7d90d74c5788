package analysis

import (
	"time"

	"github.com/raftmark/raftmark/transport/transportkind"
)

// ModeledDelayWarning explains the settings for which [ModeledDelay] is true.
const ModeledDelayWarning = "TCP's congestion control does not see the delay, which is modeled above the kernel; the " +
	"network lab (-L loss=0, or placement netns) delays real packets"

// ModeledDelay reports whether an arm selects a congestion control that its emulated delay cannot affect.
func ModeledDelay(placement, transport, congestion string, delay time.Duration) bool {
	lab := placement == "netns" || placement == "testbed"
	return !lab && congestion != "" && delay > 0 && transportkind.Named(transport).Network == transportkind.OverTCP
}
