package calibrate

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/datasync"
	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/result"
)

// overwriteBytes is the write size of the durability probe: a whole block on common file systems and devices.
const overwriteBytes = 4 << 10

// honestSyncMin is the minimum plausible median time to overwrite 4 KiB and call fdatasync. The package comment
// explains the value.
const honestSyncMin = 20 * time.Microsecond

// probeStorage identifies the storage under dir and estimates whether its syncs are durable.
func probeStorage(ctx context.Context, dir string, each time.Duration) (result.Storage, error) {
	where := hostinfo.PlaceOf(dir)
	synced, err := measureWrites(ctx, dir, overwriteBytes, each, datasync.File)
	if err != nil {
		return result.Storage{}, err
	}

	written, err := measureWrites(ctx, dir, overwriteBytes, each/4, func(*os.File) error { return nil })
	if err != nil {
		return result.Storage{}, err
	}

	return result.Storage{
		Verdict:     judge(where, synced),
		Filesystem:  where.Filesystem,
		Device:      where.Device,
		WriteCache:  where.WriteCache,
		OverwriteUs: microseconds(synced),
		WriteUs:     microseconds(written),
	}, nil
}

// judge returns the verdict for p, given the latencies of synced overwrites.
func judge(p hostinfo.Place, synced []time.Duration) string {
	switch {
	case p.Unstable != "":
		return result.StorageUnstable + ": " + p.Unstable
	case p.Suspicious != "":
		return result.StorageSuspicious + ": " + p.Suspicious
	case len(synced) == 0:
		return result.StorageSuspicious + ": no sync was measured"
	}
	if median := quantile(slices.Sorted(slices.Values(synced)), 0.5); median < honestSyncMin {
		return fmt.Sprintf("%s: the median time to overwrite and sync 4 KiB was %v, below the minimum for a real flush (%v)",
			result.StorageSuspicious, median.Round(100*time.Nanosecond), honestSyncMin)
	}
	return result.StorageHonest
}
