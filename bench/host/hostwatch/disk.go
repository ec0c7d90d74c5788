package hostwatch

import (
	"slices"
	"time"
)

// diskRateMin is a transfer rate, in bytes per second, that any working disk reaches. A wait that is no longer than the
// data would take at this rate may be caused by the load, and is not a stall.
const diskRateMin = 100e6

// Consecutive waits of at least waitMin form one stall. A hypervisor that takes back freed memory serves the disk only
// between batches of pages, so that no single wait reaches longPause. A series longer than seriesMax is a slow disk.
const waitMin, seriesMax = 30 * time.Millisecond, time.Second

// diskReading holds the kernel's counters of one block device.
type diskReading struct {
	at                                   time.Duration
	inFlight, completed, bytes, discards uint64 // completed counts all kinds of requests
}

// diskStalls finds the spans in which a disk had requests in flight but completed none, or almost none.
type diskStalls struct {
	recent    []diskReading // from longPause before the current series
	series    Span          // the finished waits of the current series; From is 0 if the disk is idle
	wait      Span          // the current wait; requests may have completed at any time after To
	completed uint64
}

// add takes the next reading, and returns the stall that it ends, if any. Stalls shorter than longPause are ignored,
// and so are those that large transfers or discards can explain.
func (d *diskStalls) add(r diskReading) (stall Span, ok bool) {
	if d.series.From > 0 && r.completed != d.completed {
		length := d.wait.Length()
		if length >= waitMin {
			d.series.To = d.wait.To
		}

		if length < waitMin || length >= longPause || r.inFlight == 0 {
			stall = d.series
			d.series = (Span{})
			if stall.Length() > seriesMax {
				stall = d.wait
			}
			first := d.recent[0]
			ok = stall.Length() >= longPause && r.discards == first.discards &&
				float64(r.bytes-first.bytes) < diskRateMin*stall.Length().Seconds()
		}

		d.wait.From = r.at
	}

	d.wait.To = r.at
	d.completed = r.completed
	if d.series.From == 0 {
		for len(d.recent) > 1 && d.recent[1].at <= r.at-longPause {
			d.recent = slices.Delete(d.recent, 0, 1) // keeps the capacity
		}
		d.recent = append(d.recent, r)
		if r.inFlight > 0 {
			d.series = Span{r.at, r.at}
			d.wait.From = r.at
		}
	}

	return stall, ok
}
