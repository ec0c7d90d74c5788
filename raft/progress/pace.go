package progress

const (
	// pacedLimitMin is the smallest window that is paced, in messages. A smaller one is chosen to enlarge batches.
	pacedLimitMin = 16
	// pacedRoundTripMin is the shortest round trip that is paced, in ticks. A shorter one frees the window as soon as the
	// next tick would.
	pacedRoundTripMin = 2
)

// pace spreads a window's messages over the round trip. Without it, a leader spends the whole window on single entries
// early in a long round trip, and later entries wait for the rest of it. The acknowledgements return in the same burst,
// so the pattern persists.
//
// The round trip is divided into intervals, and the window reserves one message for each. The other messages, the
// extras, are sent without delay while they fit into the rest of the window.
type pace struct {
	now        uint64 // in ticks
	began      uint64 // when the first message of the current interval was sent
	roundTrip  int    // ticks that the most recently acknowledged message took
	extras     int    // in flight
	stretchMax int    // see Window.StretchBy
}

// reserve returns how many messages of a window are reserved, and the interval in ticks. They take at most half of the
// limit, and any others stretch the window.
func (p *pace) reserve(limit int) (messages int, interval uint64) {
	if limit < pacedLimitMin || p.roundTrip < pacedRoundTripMin {
		return 0, 1
	}
	ticks := p.roundTrip + 1 // a round trip overlaps a partial tick at each end
	length := (ticks-1)/(limit/2+p.stretchMax) + 1
	return (ticks-1)/length + 1, uint64(length)
}

// stretch returns how many messages may be in flight beyond the limit.
func (p *pace) stretch(limit int) int {
	reserved, _ := p.reserve(limit)
	return max(0, reserved-limit/2)
}

// add records a sent message, and reports whether it is an extra.
func (p *pace) add(limit int) (extra bool) {
	if _, interval := p.reserve(limit); p.now-p.began < interval {
		p.extras++
		return true
	}
	p.began = p.now
	return false
}

// free records the acknowledgement of a message.
func (p *pace) free(f flight) {
	const roundTripMax = 1 << 20 // fits an int on every platform
	p.roundTrip = int(min(p.now-f.sent, roundTripMax))
	if f.extra {
		p.extras--
	}
}

// StretchBy lets the window exceed its message limit by up to the given number, if the round trip is so long that half
// of the limit is less than one message per tick.
func (w *Window) StretchBy(messages int) { w.pace.stretchMax = messages }

// Tick advances the window's time by one tick. A window that gets no ticks is never paced.
func (w *Window) Tick() { w.pace.now++ }

// Paced reports whether the rest of the window is reserved for later ticks. The caller should then hold back a message
// that more entries can join, until a tick or an acknowledgement ends the wait. An empty window is never paced.
func (w *Window) Paced() bool {
	reserved, interval := w.pace.reserve(w.limit)
	return reserved > 0 && w.pace.extras >= w.limit-min(reserved, w.limit/2) && w.pace.now-w.pace.began < interval
}
