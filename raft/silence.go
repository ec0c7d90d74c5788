package raft

// silences tracks the gaps between messages from the leader. With [Config.AdaptiveTimeout], a follower suspects a
// leader that is silent for much longer than any recent gap.
//
// Silence does not prove a failure, and other servers may observe less of it. As for a broken connection, it therefore
// only triggers a pre-vote (see disconnect), which others grant only if they suspect the leader too. A leader that was
// merely paused replies late, and its pause is then added to the history.
//
// For any distribution, the next of n pauses is the longest with probability 1/n. A server that remembers the longest
// pause of a day thus has about one false alarm per day, and fewer if it waits twice as long.
type silences struct {
	longest [2]int // longest silence in ticks: in the current window, and before it
	window  int    // window length in ticks
	left    int    // ticks left in the window; time without a leader does not count
	suspect NodeID // suspected leader that has not been heard from since
	heard   uint64 // tick at which the suspect was last heard
}

const (
	// silenceFactor is the timeout as a multiple of the longest silence. silenceHeartbeats is the minimum timeout in
	// heartbeat intervals, so that one lost heartbeat causes no election.
	silenceFactor, silenceHeartbeats = 2, 4
	// silenceWindowMin and silenceWindowMax are the initial and maximum window lengths in heartbeats: 10 s and one day at
	// 10 ms. Each window is four times as long as the previous one, so that a noisy start is soon forgotten.
	silenceWindowMin, silenceWindowMax = 1 << 10, 1 << 23
)

func newSilences(cfg *Config) silences {
	window := silenceWindowMin * cfg.HeartbeatTicks
	return silences{window: window, left: window}
}

// add records a silence that the leader survived. A silence beyond the maximum election timeout is ignored as an
// outage.
func (s *silences) add(ticks int, cfg *Config) {
	if ticks >= cfg.ElectionTicksMax {
		return
	}
	s.longest[0] = max(s.longest[0], ticks)
	if s.left -= ticks; s.left <= 0 {
		s.longest = [2]int{0, max(s.longest[0], s.longest[1]*3/4)} // old maxima decay gradually
		s.window = min(4*s.window, silenceWindowMax*cfg.HeartbeatTicks)
		s.left = s.window
	}
}

// most returns the ticks of silence after which the leader is suspected. From the minimum election timeout on, the
// randomized timeouts apply instead, because such pauses already cause too many elections. They also apply during the
// first window, which has no history.
func (s *silences) most(cfg *Config) int {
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
	most := s.most(&c.cfg)
	if most < c.cfg.ElectionTicksMin && c.electionElapsed >= most && c.electable() {
		s.suspect, s.heard = c.leader, c.ticks-uint64(c.electionElapsed)
		c.loseLeader(c.cfg.ElectionTicksMin)
	}
}

// acquit clears the suspicion if id is the suspected leader, and records its silence.
func (c *Core) acquit(id NodeID) {
	if s := &c.silences; id == s.suspect && id != None {
		s.add(int(c.ticks-s.heard), &c.cfg)
		s.suspect = None
	}
}
