//go:build linux

package main

import (
	"encoding/binary"
	"fmt"
	"math"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

const recordBytes = 64 << 20

// entry is the server's record of one operation. Its times count from the start of the server.
type entry struct {
	Replied    time.Duration // 0 if no reply was sent; it comes first for reply.setReplied
	Arrived    time.Duration
	Held       time.Duration // the wait for earlier replies on the same connection
	Connection int32
	Node       int32
	Write      bool
	Absent     bool // a write that was dropped, or a read that found no value
}

// record lists operations in the order of their arrival.
type record []entry

// mapRecord creates a record file in shared memory, so that entries need no system call and survive SIGKILL.
func mapRecord(path string) ([]byte, error) {
	file, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()

	if err := file.Truncate(recordBytes); err != nil {
		return nil, err
	}
	mapped, err := unix.Mmap(int(file.Fd()), 0, recordBytes, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return nil, fmt.Errorf("map %s: %w", path, err)
	}
	return mapped, unix.Madvise(mapped, unix.MADV_RANDOM) // readahead would stall the server
}

// readRecord returns the operations that got a reply. It is an error if there is none.
func readRecord(path string) (record, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()

	var r record
	for {
		var e entry
		if err := binary.Read(file, binary.NativeEndian, &e); err != nil {
			return nil, fmt.Errorf("read %s: %w", path, err)
		}
		switch {
		case e.Replied > 0:
			r = append(r, e)
		case e.Arrived == 0 && len(r) == 0:
			return nil, fmt.Errorf("read %s: the server answered no operation", path)
		case e.Arrived == 0:
			return r, nil
		}
	}
}

func (r record) where(keep func(entry) bool) record {
	return slices.DeleteFunc(slices.Clone(r), func(e entry) bool { return !keep(e) })
}

func (r record) writes() record { return r.where(func(e entry) bool { return e.Write }) }
func (r record) reads() record  { return r.where(func(e entry) bool { return !e.Write }) }
func (r record) absent() record { return r.where(func(e entry) bool { return e.Absent }) }

// measured returns the given seconds after the warm-up, without the reads that verify the writes at the end.
func (r record) measured(seconds int) record {
	for len(r) > 0 && !r[len(r)-1].Write {
		r = r[:len(r)-1]
	}
	return r.where(func(e entry) bool {
		at := (e.Arrived - r[0].Arrived - warmup).Seconds()
		return at >= 0 && at < float64(seconds)
	})
}

// latency returns a percentile of the true latencies, in microseconds.
func (r record) latency(percent int) float64 {
	var values []float64
	for _, e := range r {
		values = append(values, (e.Replied-e.Arrived-e.Held).Seconds()*1e6)
	}
	return percentile(values, percent)
}

// outages returns the gap between acknowledged writes at each change of the leader, in milliseconds.
func (r record) outages() []float64 {
	var gaps []float64
	writes := r.writes()
	slices.SortFunc(writes, func(a, b entry) int { return int(a.Replied - b.Replied) })
	for i := 1; i < len(writes); i++ {
		if writes[i].Node != writes[i-1].Node {
			gaps = append(gaps, (writes[i].Replied-writes[i-1].Replied).Seconds()*1e3)
		}
	}
	return gaps
}

// connections returns the number of connections, and the maximum number of operations in flight on one.
func (r record) connections() (count, depth int) {
	inFlight := map[int32]record{}
	for _, e := range r {
		pending := inFlight[e.Connection].where(func(earlier entry) bool { return earlier.Replied > e.Arrived })
		inFlight[e.Connection] = append(pending, e)
		depth = max(depth, len(pending)+1)
	}
	return len(inFlight), depth
}

// percentile uses the nearest rank. It is NaN if there are no values.
func percentile(values []float64, percent int) float64 {
	if len(values) == 0 {
		return math.NaN()
	}
	rank := max(1, (percent*len(values)+99)/100)
	return slices.Sorted(slices.Values(values))[rank-1]
}
