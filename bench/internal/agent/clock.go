package agent

import (
	"encoding/binary"
	"io"
	"math"
	"sort"
	"time"
)

const (
	// clockEvery is the interval between samples of a host's clock. Each sample takes clockReads round trips and keeps
	// the fastest.
	clockEvery = 500 * time.Millisecond
	clockReads = 8
	// clockFirst is the number of round trips for the first sample.
	clockFirst = 32
	// clockDrift bounds the relative drift of two clocks. A quartz oscillator stays within 50 ppm, and time
	// synchronization may temporarily slew a clock by up to 500 ppm.
	clockDrift = 500e-6
)

// serveClock replies with the clock's error bound, and then answers each byte with the current time.
func (s *server) serveClock(call *stream) error {
	if err := call.answer(s.clock.Error(), nil); err != nil {
		return err
	}
	var word [8]byte
	for {
		if _, err := io.ReadFull(call, word[:1]); err != nil {
			return err
		}
		binary.BigEndian.PutUint64(word[:], uint64(s.clock.Now()))
		if _, err := call.Write(word[:]); err != nil {
			return err
		}
	}
}

// reading is a clock sample. It pairs a remote time (there) with the local time (here), which is accurate to ± bound.
type reading struct{ there, here, bound time.Duration }

// readClock reads the remote clock several times, and keeps the reading with the shortest round trip.
func (c *Client) readClock(call *stream, times int) error {
	best := reading{bound: math.MaxInt64}
	var word [8]byte
	for range times {
		before := c.clock.Now()
		if _, err := call.Write(word[:1]); err != nil {
			return err
		}
		if _, err := io.ReadFull(call, word[:]); err != nil {
			return err
		}
		after := c.clock.Now()
		if bound := (after-before+1)/2 + c.clock.Error() + c.clockError; bound < best.bound {
			best = reading{there: time.Duration(binary.BigEndian.Uint64(word[:])), here: (before + after) / 2, bound: bound}
		}
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	c.readings = append(c.readings, best)
	return nil
}

// followClock samples the remote clock until the connection closes.
func (c *Client) followClock(call *stream) {
	defer func() { _ = call.Close() }()
	ticker := time.NewTicker(clockEvery)
	defer ticker.Stop()
	for {
		select {
		case <-c.Lost():
			return
		case <-ticker.C:
			if c.readClock(call, clockReads) != nil {
				return
			}
		}
	}
}

// Here converts a timestamp from the remote host's clock to the local clock, and returns the error bound.
func (c *Client) Here(at time.Duration) (here, bound time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := sort.Search(len(c.readings), func(i int) bool { return c.readings[i].there >= at })
	best := time.Duration(math.MaxInt64)
	for _, r := range c.readings[max(0, i-1):min(len(c.readings), i+1)] {
		apart := at - r.there
		if b := r.bound + time.Duration(float64(apart.Abs())*clockDrift); b < best {
			here = r.here + apart
			best = b
		}
	}
	return here, best
}

// ClockBound returns the error bound of the latest sample of the host's clock.
func (c *Client) ClockBound() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.readings[len(c.readings)-1].bound
}
