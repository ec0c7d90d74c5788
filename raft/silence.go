package raft

// silences tracks the gaps between messages from the leader. With [Config.AdaptiveTimeout], a follower suspects a
// leader that is silent for much longer than any recent gap.
//
// Silence does not prove a failure, and other servers may see shorter gaps. Like a broken connection (see
// disconnect.go), it therefore only triggers a pre-vote, which other servers grant only if they suspect the leader too.
// If the leader was merely paused, its next message adds the gap to the history.
//
// For any distribution, the newest of n gaps is the longest with probability 1/n. A timeout equal to the longest gap of
// the past day thus causes about one false alarm per day, and twice that timeout causes fewer.
type silences struct {
	longest [2]int // longest gap in ticks: [0] in the current window, [1] in earlier ones
	window  int    // window length in ticks
	left    int    // ticks left in the window; time without a leader does not count
	suspect NodeID // suspected leader that has not been heard from since
	heard   uint64 // tick of the last message from suspect
}

const (
	// silenceFactor is the timeout as a multiple of the longest gap. silenceHeartbeats is the minimum timeout in heartbeat
	// intervals, so that one lost heartbeat causes no election.
	silenceFactor, silenceHeartbeats = 2, 4
	// silenceWindowMin and silenceWindowMax are the initial and maximum window lengths in heartbeat intervals: 10 s and
	// one day with 10 ms heartbeats. Each window is four times as long as the previous one, so long gaps during startup
	// age out quickly.
	silenceWindowMin, silenceWindowMax = 1 << 10, 1 << 23
)

func newSilences(cfg *Config) silences {
	window := silenceWindowMin * cfg.HeartbeatTicks
	return silences{window: window, left: window}
}

// add records a gap between two messages from the leader. A gap of at least the maximum election timeout counts as an
// outage and is ignored.
func (s *silences) add(ticks int, cfg *Config) {
	if ticks >= cfg.ElectionTicksMax {
		return
	}
	s.longest[0] = max(s.longest[0], ticks)
	s.left -= ticks
	if s.left <= 0 {
		s.longest = [2]int{0, max(s.longest[0], s.longest[1]*3/4)} // old maxima decay gradually
		s.window = min(4*s.window, silenceWindowMax*cfg.HeartbeatTicks)
		s.left = s.window
	}
}

// timeout returns the adaptive timeout: the ticks of silence after which the leader is suspected. If the result is at
// least the minimum election timeout, the randomized election timeout applies instead, because pauses that long already
// cause too many elections. The randomized timeout also applies during the first window, when there is no history yet.
func (s *silences) timeout(cfg *Config) int {
	if s.window == silenceWindowMin*cfg.HeartbeatTicks {
		return cfg.ElectionTicksMin
	}
	return max(silenceFactor*max(s.longest[0], s.longest[1]), silenceHeartbeats*cfg.HeartbeatTicks)
}

// tickSilence suspects the leader if it has been silent for too long.
func (c *Core) tickSilence() {
	if !c.cfg.AdaptiveTimeout || c.role != Follower || c.leader == None {
		return
	}
	s := &c.silences
	maximum := s.timeout(&c.cfg)
	if maximum < c.cfg.ElectionTicksMin && c.electionElapsed >= maximum && c.electable() {
		s.suspect = c.leader
		s.heard = c.ticks - uint64(c.electionElapsed)
		c.loseLeader(c.cfg.ElectionTicksMin)
	}
}

// clearSuspicion clears the suspicion if id is the suspected leader, and records the gap since its previous message.
func (c *Core) clearSuspicion(id NodeID) {
	if s := &c.silences; id == s.suspect && id != None {
		s.add(int(c.ticks-s.heard), &c.cfg)
		s.suspect = None
	}
}
