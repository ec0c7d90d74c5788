package hostwatch

import (
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// diskInterval is the time between two readings of one disk's counters. It is multiplied by the number of disks, so
	// that the cost does not depend on the host.
	diskInterval = 10 * time.Millisecond
	sectorBytes  = 512
)

// disks watches the host's physical and virtual disks for stalls. It only reads counters, and causes no disk I/O.
type disks struct {
	byFile map[int]*diskStalls // by the descriptor of /sys/block/NAME/stat
	next   time.Duration
	text   [512]byte
}

// newDisks selects the disks that have been written to. Without /sys, there are none.
func newDisks() *disks {
	d := &disks{byFile: map[int]*diskStalls{}}
	devices, _ := filepath.Glob("/sys/block/*/device") // the pattern is valid; loop and RAM devices do not match it
	for _, device := range devices {
		file, err := unix.Open(filepath.Join(filepath.Dir(device), "stat"), unix.O_RDONLY|unix.O_CLOEXEC, 0)
		if err != nil {
			continue
		}

		if _, written := parseDisk(reread(file, d.text[:])); written {
			d.byFile[file] = &diskStalls{}
		} else {
			_ = unix.Close(file)
		}
	}

	return d
}

// poll reads the counters if they are due, and returns the stalls that have ended.
func (d *disks) poll(now time.Duration) (ended []Span) {
	if now < d.next {
		return nil
	}
	d.next = now + diskInterval*time.Duration(len(d.byFile))

	for file, stalls := range d.byFile {
		reading, written := parseDisk(reread(file, d.text[:]))
		if !written {
			continue // the disk was removed
		}

		reading.at = now
		stall, ok := stalls.add(reading)
		if ok {
			ended = append(ended, stall)
		}
	}
	return ended
}

// parseDisk parses /sys/block/NAME/stat, and reports whether the disk has been written to.
func parseDisk(text []byte) (r diskReading, written bool) {
	// The indexes of the fields. Older kernels lack the last two.
	const reads, readSectors, writes, writeSectors, inFlight, discards, flushes = 0, 2, 4, 6, 8, 11, 15

	var fields [flushes + 1]uint64
	parseCounters(text, fields[:])
	return diskReading{
		inFlight:  fields[inFlight],
		completed: fields[reads] + fields[writes] + fields[discards] + fields[flushes],
		bytes:     (fields[readSectors] + fields[writeSectors]) * sectorBytes,
		discards:  fields[discards],
	}, fields[writes] > 0
}
