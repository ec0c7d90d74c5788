package kv

import (
	"errors"
	"math"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/storage"
)

// The engine stores large values in blob files, and only their keys and locations in tables. A compaction then copies
// no large value. A value that is overwritten or deleted stays in its blob file as garbage, until the engine deletes
// that file or rewrites it without the garbage.
const (
	// separatedBytesMin is the size from which a client's value is stored in a blob file.
	separatedBytesMin = 512
	// A table refers to at most blobsPerTableMax overlapping blob files. A compaction that would exceed that copies its
	// values into new ones. This bounds the manifest. A lower limit would copy the values of a large state more often.
	blobsPerTableMax = 1000
	// The engine rewrites the files with the most garbage while that is more than garbageShareMax of all blob files.
	// From garbageShareToHurry on, neither rewrites nor compactions are paced.
	garbageShareMax     = 0.3
	garbageShareToHurry = 0.35
	// rewriteRetry is the pause after a rewrite that lacked disk space. The engine would retry at once.
	rewriteRetry = 30 * time.Second
)

// blobPolicy tells the engine when to separate values, and when to rewrite blob files.
type blobPolicy struct {
	failure *storage.Failure
	// reclaims counts the calls of Reclaim in progress. They must not copy values between blob files except to drop
	// garbage, because the disk may be full.
	reclaims atomic.Int32
	// collections counts the calls of Reclaim that have compacted their keys, and now wait for all garbage to be dropped.
	collections atomic.Int32

	freed     atomic.Uint64             // bytes of garbage that rewrites have dropped
	lastAbort atomic.Pointer[blobAbort] // nil if a rewrite may be tried at once
}

// blobAbort describes a rewrite that lacked disk space.
type blobAbort struct {
	at        time.Time
	fileBytes uint64
}

// current implements pebble.Options.Experimental.ValueSeparationPolicy.
func (p *blobPolicy) current() pebble.ValueSeparationPolicy {
	policy := pebble.ValueSeparationPolicy{
		Enabled:               true,
		MinimumSize:           separatedBytesMin,
		MaxBlobReferenceDepth: blobsPerTableMax,
		TargetGarbageRatio:    garbageShareMax,
		RewriteMinimumAge:     math.MinInt64, // a file seems to be from the future after the clock is set back
	}
	if p.reclaims.Load() > 0 {
		policy.MaxBlobReferenceDepth = math.MaxInt32
	}

	abort := p.lastAbort.Load()
	switch {
	case p.failure.Get() != nil, abort != nil && time.Since(abort.at) < rewriteRetry:
		policy.TargetGarbageRatio = 1 // no rewrites
	case p.collections.Load() > 0:
		policy.TargetGarbageRatio = 0
	}
	return policy
}

// rewriteEnded records the outcome of a rewrite. The engine reports the error of a rewrite nowhere else.
func (p *blobPolicy) rewriteEnded(info pebble.BlobFileRewriteInfo) {
	switch {
	case info.Err == nil:
		p.freed.Add(info.Input.ValueSize - info.Output.ValueSize)
	case errors.Is(info.Err, errCompactionSpace):
		p.lastAbort.Store(&blobAbort{at: time.Now(), fileBytes: info.Input.Size})
	case !errors.Is(info.Err, pebble.ErrCancelledCompaction):
		_ = p.failure.Set(info.Err)
	}
}

// blobGarbage returns the size of the values in blob files that no table refers to.
func blobGarbage(metrics *pebble.Metrics) uint64 {
	return metrics.BlobFiles.ValueSize - metrics.BlobFiles.ReferencedValueSize
}

// spanPolicy implements pebble.SpanPolicyFunc. Only clients' values are separated: the replies of sessions are
// short-lived, and each start reads them all.
func spanPolicy(start []byte) (policy pebble.SpanPolicy, end []byte, _ error) {
	if len(start) == 0 || start[0] != prefixData {
		policy.ValueStoragePolicy = pebble.ValueStorageLowReadLatency
	}
	return policy, sectionEnd(start), nil
}
