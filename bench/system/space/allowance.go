package space

import (
	"fmt"
	"math"
)

const (
	mib = 1 << 20

	// A server's reserve is reserveShare of its limit, and at most reserveMax.
	reserveShare, reserveMax = 0.1, 256 * mib
	// freeShare is the share of the free space beyond the reserve that the loads may take by default.
	freeShare = 0.5
	// smallTotal is what the loads may write by default to a server that does not report all of its limits. The buffers
	// of their connections may take as much again.
	smallTotal = 16 * mib
)

// watched is a server and the guard's state for it.
type watched struct {
	Server
	maxData float64       // 0 without the user's consent
	buffers float64       // the memory for the loads' connections
	wake    chan struct{} // requests a reading

	first   Reading // zero until the server has reported its state
	failure error   // of the latest reading
	evicted int64   // Reading.Evicted of the latest successful reading
	sharers float64 // the number of servers that share the limit, including this one
	readAt  float64 // the value of amount.versions at which the next reading is due
}

func (s *watched) unread() bool { return s.first.Limit == 0 }

// room returns the free space beyond the reserve, which is negative if the server uses its reserve.
func (r *Reading) room() float64 { return r.Limit - min(reserveShare*r.Limit, reserveMax) - r.Used }

func (r *Reading) free() string {
	return fmt.Sprintf("%s of %s free (%s)", formatBytes(max(0, r.Limit-r.Used)), formatBytes(r.Limit), r.Of)
}

// room returns the server's part of the free space at the first reading.
func (s *watched) room() float64 {
	if s.unread() {
		return NoLimit
	}
	return max(0, s.first.room()) / s.sharers
}

// allowance returns the space that the loads may take.
func (s *watched) allowance() float64 {
	if s.maxData > 0 {
		return s.maxData
	}
	return freeShare * s.room()
}

// writtenMax returns the total that the loads may write.
func (s *watched) writtenMax() float64 {
	if s.maxData > 0 || s.first.Complete {
		return math.Inf(1)
	}
	return smallTotal
}

// floor returns the room below which a reading stops the loads.
func (s *watched) floor() float64 {
	switch {
	case s.maxData > s.room(): // the user has allowed a full server
		return math.Inf(-1)
	case s.maxData == 0 && s.first.Complete: // logs and dead values take space that the estimate does not know
		return (1 - freeShare) * s.first.room()
	}
	return 0
}

// withinLimit returns the part of the server's limit that an amount takes.
func (s *watched) withinLimit(a amount) float64 {
	if s.first.KeepsVersions {
		return s.buffers + s.Share*a.versions
	}
	return s.buffers + s.Share*a.live
}

// anywhere returns the space that an amount may take in the server's memory or on its disk.
func (s *watched) anywhere(a amount) float64 {
	if s.first.LogsWrites || s.unread() {
		return s.buffers + s.Share*a.versions
	}
	return s.withinLimit(a)
}

// taken returns the part of the allowance that an amount takes.
func (s *watched) taken(a amount) float64 {
	if s.maxData > 0 {
		return s.anywhere(a)
	}
	return s.withinLimit(a)
}

// fits reports whether the server may get an amount.
func (s *watched) fits(a amount) bool {
	return s.taken(a) <= s.allowance() && max(a.written, s.buffers) <= s.writtenMax()
}
