package kv

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// The tests in this file pin what the package assumes about Pebble's private parts. If one fails after an upgrade,
// check first whether Pebble still needs the workaround.

func TestRewriteIsRecognizedOnTheStack(t *testing.T) {
	var rewriteReads, otherReads atomic.Int64
	disk := errorfs.Wrap(newMeteredFS(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		switch {
		case op.Kind != errorfs.OpFileReadAt || !isBlobFile(op.Path):
		case calledByRewrite():
			rewriteReads.Add(1)
		default:
			otherReads.Add(1)
		}
		return nil
	}))
	m := withGarbage(t, disk)

	_, err := m.Reclaim(t.Context(), unlimited)
	mustSucceed(t, err)
	if rewriteReads.Load() == 0 {
		t.Errorf("no read of a blob file came from %s: update rewrite_failure.go", rewriteFunction)
	}

	before := otherReads.Load()
	_, _, err = m.Hash()
	mustSucceed(t, err)
	if otherReads.Load() == before {
		t.Error("all reads of a stream counted as those of a rewrite, so a failed one would never return")
	}
}

func TestBlobFooterMatchesPebble(t *testing.T) {
	disk, paths := threeBlobFiles(t)
	for _, path := range paths {
		content := contentOf(t, disk, path)
		footer := content[len(content)-blobFooterBytes:]
		if !bytes.HasSuffix(footer, []byte(blobMagic)) {
			t.Errorf("%s: got the footer %x, want it to end with %x", path, footer, blobMagic)
		}
		if !hasBlobChecksum(footer[blobSumBytes:], footer[:blobSumBytes]) {
			t.Errorf("%s: got the footer %x, want it to begin with its checksum", path, footer)
		}

		number := binary.LittleEndian.Uint64(footer[blobNumberOffset:])
		if name := fmt.Sprintf("%06d%s", number, blobSuffix); name != disk.PathBase(path) {
			t.Errorf("%s: the footer names the file %s", path, name)
		}
	}
}
