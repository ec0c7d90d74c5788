package calibrate

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/host/datasync"
	"github.com/raftmark/raftmark/bench/result"
)

// overwriteBytes is the write size of the durability probe: a whole block on common file systems and devices.
const overwriteBytes = 4 << 10

// honestSyncMin is the minimum plausible median time to overwrite 4 KiB and call fdatasync. The package comment
// explains the value.
const honestSyncMin = 20 * time.Microsecond

// place describes the storage under a directory, as reported by the operating system.
type place struct {
	filesystem string // such as "ext4" or "overlay on tmpfs"
	device     string // block device, such as "nvme0n1p1"; "" if none or unknown
	writeCache string // the device's mode: "write back", "write through", or "" if unknown
	unstable   string // why data does not survive a power loss; "" if no reason is known
	suspicious string // why syncs may not be durable; "" if no reason is known
}

// probeStorage identifies the storage under dir and estimates whether its syncs are durable.
func probeStorage(ctx context.Context, dir string, each time.Duration) (result.Storage, error) {
	where := placeOf(dir)
	synced, err := measureWrites(ctx, dir, overwriteBytes, each, datasync.File)
	if err != nil {
		return result.Storage{}, err
	}

	written, err := measureWrites(ctx, dir, overwriteBytes, each/4, func(*os.File) error { return nil })
	if err != nil {
		return result.Storage{}, err
	}

	return result.Storage{
		Verdict:     where.judge(synced),
		Filesystem:  where.filesystem,
		Device:      where.device,
		WriteCache:  where.writeCache,
		OverwriteUs: microseconds(synced),
		WriteUs:     microseconds(written),
	}, nil
}

// judge returns the verdict for p, given the latencies of synced overwrites.
func (p place) judge(synced []time.Duration) string {
	switch {
	case p.unstable != "":
		return result.StorageUnstable + ": " + p.unstable
	case p.suspicious != "":
		return result.StorageSuspicious + ": " + p.suspicious
	case len(synced) == 0:
		return result.StorageSuspicious + ": no sync was measured"
	}
	if median := quantile(slices.Sorted(slices.Values(synced)), 0.5); median < honestSyncMin {
		return fmt.Sprintf("%s: the median time to overwrite and sync 4 KiB was %v, below the minimum for a real flush (%v)",
			result.StorageSuspicious, median.Round(100*time.Nanosecond), honestSyncMin)
	}
	return result.StorageHonest
}

// on combines the description of p with that of its underlying storage layer.
func (p place) on(below place) place {
	p.filesystem = strings.TrimSuffix(p.filesystem+" on "+below.filesystem, " on ")
	if p.unstable == "" {
		p.unstable = below.unstable
	}
	if p.suspicious == "" {
		p.suspicious = below.suspicious
	}
	p.device = below.device
	p.writeCache = below.writeCache
	return p
}
