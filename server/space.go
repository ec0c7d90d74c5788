package server

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
)

// DiskStatus describes the free space on the file system of the data directory.
type DiskStatus struct {
	FreeBytes  int64 `json:"free_bytes"`
	TotalBytes int64 `json:"total_bytes"`
	// ReserveBytes is Config.DiskReserve; 0 when it is off.
	ReserveBytes int64 `json:"reserve_bytes"`
	// Low is set when FreeBytes falls below ReserveBytes, and cleared at 1.25 times ReserveBytes. The same applies to
	// the free inodes and their reserve.
	Low bool `json:"low"`
	// NoRoom is the reason why the node rejects writes: the disk is full, the log is at its size limit, or a snapshot
	// does not fit. It is empty if the node accepts writes.
	NoRoom string `json:"no_room,omitempty"`
	// Err is the error of the last measurement, if it failed.
	Err string `json:"err,omitempty"`
}

// ErrNoSpace means that the node did not start because its disk is nearly full.
var ErrNoSpace = errors.New("not enough free disk space")

const (
	// spacePoll is the interval between free space measurements. The shorter spacePollNear applies if the free space is
	// below nearReserves times the reserve (Config.DiskReserve), because a fast disk can fill the whole reserve in under a
	// second.
	spacePoll     = time.Second
	spacePollNear = 100 * time.Millisecond
	nearReserves  = 4
	// A new node starts only if 1/startReserves of the reserve is free. After disk space was low, writes resume once the
	// free space exceeds the reserve by 1/resumeReserves of its size.
	startReserves  = 2
	resumeReserves = 4
	// An existing node needs 1/restartReserves of the reserve to restart. This is less than the node itself leaves free:
	// compactions, whose partial output survives a crash, leave a quarter of the reserve, and deletes leave a twelfth.
	restartReserves = 16
	// The log is preallocated only if the space beyond the reserve is at least primeFactor times the preallocated size,
	// because other nodes may share the disk.
	primeFactor = 8
	// memTablesOfDisk limits a memtable of the log to 1/memTablesOfDisk of the file system.
	memTablesOfDisk = 64
	// The reserve of inodes is inodeReserveMax, but at most 1/inodeReservePart of all inodes.
	inodeReserveMax  = 256
	inodeReservePart = 8
)

// diskSpace tracks the free space on the file system of the data directory.
type diskSpace struct {
	dir     string
	reserve int64                               // 0 if disabled
	measure func(string) (storage.Space, error) // blocks if the disk hangs

	reclaiming chan struct{} // semaphore of size 1, held during a state machine compaction

	mu        sync.Mutex
	space     storage.Space
	lowBytes  bool
	lowInodes bool
	err       error
}

func newDiskSpace(c Config) *diskSpace {
	return &diskSpace{
		dir:        c.DataDir,
		reserve:    max(0, int64(c.DiskReserve)),
		measure:    c.measurer(),
		reclaiming: make(chan struct{}, 1),
	}
}

func (c Config) measurer() func(string) (storage.Space, error) {
	if c.measureSpace != nil {
		return c.measureSpace
	}
	return storage.MeasureSpace
}

// admit measures the free space before anything is written. It fails if less than 1/part of the reserve is free.
func (r *diskSpace) admit(part int64) error {
	if r.reserve == 0 {
		return nil
	}
	r.observe(r.measure(r.dir))
	s := r.status()
	if r.err == nil && s.FreeBytes < s.ReserveBytes/part {
		return fmt.Errorf("%w: %d bytes free on the file system of %s, want %d to start, 1/%d of disk_reserve %s",
			ErrNoSpace, s.FreeBytes, r.dir, s.ReserveBytes/part, part, ByteLimit(s.ReserveBytes))
	}

	free, reserve := r.inodes(r.space)
	if r.err == nil && free < reserve/part {
		return fmt.Errorf("%w: %d inodes free on the file system of %s, want %d to start", ErrNoSpace, free, r.dir,
			reserve/part)
	}
	return nil
}

// observe records a measurement. After an error, it keeps the previous values.
func (r *diskSpace) observe(space storage.Space, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err = err; err != nil {
		return
	}
	r.space = space
	r.lowBytes = isLow(clampBytes(space.FreeBytes), r.reserve, r.lowBytes)
	free, reserve := r.inodes(space)
	r.lowInodes = isLow(free, reserve, r.lowInodes)
}

// isLow compares free bytes or inodes with their reserve, with hysteresis.
func isLow(free, reserve int64, wasLow bool) bool {
	return free < reserve || (wasLow && free < reserve+reserve/resumeReserves)
}

// inodes returns the free inodes and their reserve, which is 0 if Config.DiskReserve is off or inodes are unlimited.
func (r *diskSpace) inodes(space storage.Space) (free, reserve int64) {
	if r.reserve > 0 {
		reserve = int64(min(inodeReserveMax, space.TotalInodes/inodeReservePart))
	}
	return clampBytes(space.FreeInodes), reserve
}

func clampBytes(n uint64) int64 { return int64(min(n, 1<<62)) }

func (r *diskSpace) status() DiskStatus {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := DiskStatus{
		FreeBytes:    clampBytes(r.space.FreeBytes),
		TotalBytes:   clampBytes(r.space.TotalBytes),
		ReserveBytes: r.reserve,
		Low:          r.lowBytes || r.lowInodes,
	}
	if r.err != nil {
		s.Err = r.err.Error()
	}
	return s
}

// disk returns the disk state for the replica. Scarce inodes count as the same fraction of the reserve in bytes, so
// that every threshold applies to both.
func (r *diskSpace) disk() replica.Disk {
	r.mu.Lock()
	defer r.mu.Unlock()

	d := replica.Disk{
		Low:          r.lowBytes || r.lowInodes,
		FreeBytes:    uint64(clampBytes(r.space.FreeBytes)),
		ReserveBytes: uint64(r.reserve),
		LacksInodes:  r.lowInodes,
	}

	free, reserve := r.inodes(r.space)
	if free < nearReserves*reserve {
		d.FreeBytes = min(d.FreeBytes, d.ReserveBytes/uint64(reserve)*uint64(free))
	}
	return d
}

// pause returns how long to wait for the next measurement.
func (r *diskSpace) pause() time.Duration {
	if d := r.disk(); r.status().Err == "" && d.FreeBytes/nearReserves < d.ReserveBytes {
		return spacePollNear
	}
	return spacePoll
}

// watchDiskSpace reports the free space to the replica until the replica stops. It abandons a measurement that is hung
// at that point, as can happen on network file systems.
func (n *Node) watchDiskSpace() {
	r := n.space
	type measured struct {
		space storage.Space
		err   error
	}
	answer := make(chan measured, 1)
	timer := time.NewTimer(0)
	defer timer.Stop()

	failed := false
	for {
		select {
		case <-n.replica.Done():
			return
		case <-timer.C:
			go func() {
				defer n.watch.End(n.watch.Begin("statfs", r.dir))
				space, err := r.measure(r.dir)
				answer <- measured{space, err}
			}()
		case m := <-answer:
			r.observe(m.space, m.err)
			if (m.err != nil) != failed {
				failed = m.err != nil
				n.logMeasurable(m.err)
			}
			n.replica.SetDisk(r.disk())
			timer.Reset(r.pause())
		}
	}
}

// logMeasurable logs that measuring the free space has started to fail, or works again.
func (n *Node) logMeasurable(err error) {
	if err != nil {
		n.config.Logger.Warn("measuring free disk space failed", "node", uint64(n.config.Node), "err", err)
		return
	}
	n.config.Logger.Info("measuring free disk space works again", "node", uint64(n.config.Node))
}

// diskStatus returns the last measurement and the replica's reason for rejecting writes, if any.
func (n *Node) diskStatus() DiskStatus {
	s := n.space.status()
	if why := n.replica.CheckSpace(); why != nil {
		s.NoRoom = why.Error()
	}
	return s
}

// fitLog scales the log's preallocation to the file system. The log preallocates each file to slightly more than a
// memtable, and several nodes may share a disk.
func (c Config) fitLog(o *storage.Options) {
	space, err := c.measurer()(c.DataDir)
	if err != nil {
		return
	}
	free := clampBytes(space.FreeBytes)
	total := clampBytes(space.TotalBytes)
	o.MemTableBytes = int(min(max(total>>20/memTablesOfDisk<<20, storage.MemTableBytesMin), storage.MemTableBytesDefault))
	reserve := max(0, int64(c.DiskReserve))
	if free < reserve+reserve/resumeReserves+primeFactor*storage.WALPrimeBytesDefault {
		o.WALPrimeBytes = storage.WALPrimeOff
	}
}
