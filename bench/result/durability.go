package result

import "strings"

// Durability is a durability class: where a write is stored at the time it is acknowledged.
type Durability string

// The durability classes. The class is empty in older results.
const (
	DurabilityFsync Durability = "fsync" // synced to the disks of a majority
	DurabilityNone  Durability = "none"  // written or queued for writing by a majority, without fsync
	DurabilityMem   Durability = "mem"   // in the process memory of a majority
)

// Storage holds the calibration results for the disk that contains the data directory.
type Storage struct {
	// Verdict is "honest" if nothing suggests that synced data could be lost. Otherwise it is "suspicious: REASON" or
	// "no stable storage: REASON".
	Verdict    string `json:"verdict"`
	Filesystem string `json:"filesystem"` // the file system type; empty if unknown
	Device     string `json:"device"`     // the block device; empty if unknown
	// WriteCache is the kernel's view of the device's cache: "write back" needs a flush, "write through" does not.
	WriteCache  string    `json:"write_cache"`
	OverwriteUs Quantiles `json:"overwrite_us"` // latency of a 4 KiB overwrite with fdatasync
	WriteUs     Quantiles `json:"write_us"`     // latency of a 4 KiB overwrite without fdatasync
}

// The possible prefixes of Storage.Verdict.
const (
	StorageHonest     = "honest"
	StorageSuspicious = "suspicious"
	StorageUnstable   = "no stable storage"
)

// Stable reports whether synced data can be expected to survive a power failure. It is true for older results without a
// verdict.
func (s Storage) Stable() bool { return s.Verdict == "" || strings.HasPrefix(s.Verdict, StorageHonest) }
