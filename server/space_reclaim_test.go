package server

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft/replica"
)

// startWithDeadValues starts a node that has flushed values of the given total size, and then overwritten all of them.
func startWithDeadValues(t *testing.T, disk *fakeDisk, size int) (*Node, reclaimer) {
	t.Helper()
	const valueBytes = 256 << 10
	disk.free.Store(1 << 40)
	n := startWithPorts(t, configWithFakeDisk(t.TempDir(), disk.measure))
	m := n.machine.(reclaimer)
	setAll := func(value string) {
		for i := range size / valueBytes {
			if _, err := proposeSet(n, fmt.Sprint("k", i), value); err != nil {
				t.Fatal(err)
			}
		}
	}

	setAll(strings.Repeat("v", valueBytes))
	if err := n.reclaimMachine(t.Context(), m); err != nil || m.DiskUsage().Total < uint64(size) {
		t.Fatalf("got error %v and %+v, want %d bytes on the disk", err, m.DiskUsage(), size)
	}
	setAll("small")
	return n, m
}

func TestBusyNodeFreesOverwrittenValues(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	n, m := startWithDeadValues(t, new(fakeDisk), reclaimBytesMin*3/2)
	poll.Until(t, "the node reclaims the space by itself", func() bool {
		_, _ = proposeSet(n, "busy", "v") // only keeps the node from being idle
		return m.DiskUsage().Total < 256<<10
	})
}

func TestFullNodeFreesFewOverwrittenValues(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	var disk fakeDisk
	_, m := startWithDeadValues(t, &disk, reclaimBytesMin/8)
	disk.free.Store(1<<20 - 1)
	poll.Until(t, "the node reclaims the space by itself", func() bool { return m.DiskUsage().Total < 256<<10 })
}

func TestReclaimIsDueForManyDeadValuesOrOnLowDisk(t *testing.T) {
	for _, c := range []struct {
		dead, total uint64
		low, want   bool
	}{
		{1 << 28, 1 << 30, false, true},
		{1 << 27, 1 << 30, false, false},
		{1 << 20, 1 << 20, false, false},
		{1, 1 << 30, true, true},
		{0, 1 << 30, true, false},
	} {
		if got := reclaimDue(c.dead, c.total, c.low); got != c.want {
			t.Errorf("reclaimDue for %+v: got %t", c, got)
		}
	}
}

// The dead values grow by a byte per second, as under a light load, and no compaction frees any.
func TestReclaimBacksOffIfItFreesNothing(t *testing.T) {
	const total, seconds = 1 << 30, 3600
	for _, c := range []struct {
		err      error
		min, max int
	}{{nil, 2, 12}, {replica.ErrDiskFull, 60, 70}} {
		var s reclaimSchedule
		now := time.Now()
		dead := uint64(total / 2)
		compactions := 0
		for range seconds {
			now = now.Add(time.Second)
			dead++
			if s.due(now, dead, total, false) {
				compactions++
				s.ended(now, dead, c.err)
			}
		}

		if compactions < c.min || compactions > c.max {
			t.Errorf("error %v: got %d compactions in an hour, want %d to %d", c.err, compactions, c.min, c.max)
		}
		if !s.due(now, dead+total/reclaimPart, total, false) {
			t.Errorf("error %v: many new dead values do not end the backoff", c.err)
		}
	}
}

func proposeSet(n *Node, key, value string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), waitLimit)
	defer cancel()
	return n.Replica().ProposeWait(ctx, encodeSet([][]byte{nil, []byte(key), []byte(value)}).data)
}
