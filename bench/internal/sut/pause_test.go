package sut

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/server"
)

func TestPauseEndsBeforeTheShortestTimeoutOfANode(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		deadPeer time.Duration
		stall    server.StallLimit
		want     time.Duration
	}{
		"not reported":        {want: 700 * ms},
		"short idle timeout":  {deadPeer: 100 * ms, stall: server.DefaultDiskStallMax, want: 140 * ms},
		"short stall limit":   {deadPeer: time.Minute, stall: server.StallLimit(500 * ms), want: 350 * ms},
		"without stall limit": {deadPeer: 400 * ms, stall: server.StallOff, want: 560 * ms},
	} {
		nodes := make([]server.Status, 2)
		nodes[1].Config.DeadPeerTimeout = c.deadPeer
		nodes[1].Config.DiskStallMax = c.stall

		if got := pauseMax(nodes).Round(ms); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
