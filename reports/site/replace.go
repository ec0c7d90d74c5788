package site

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/atomicfile"
)

// extends reports whether the result in dir is the published one in to, with rounds added by "bench --resume".
func extends(dir, to string) bool {
	there, err := result.Open(to)
	if _, errSums := readSums(to); err != nil || errSums != nil || there.Summary.Sequential == nil {
		return false
	}
	here, err := result.Open(dir)
	return err == nil && here.Summary.Sequential != nil && here.Manifest.Started.Equal(there.Manifest.Started) &&
		here.Manifest.Name == there.Manifest.Name && here.Summary.Sequential.Extensions > there.Summary.Sequential.Extensions
}

// replace replaces the files of a published result. The copy stays as thin and as packed as it was, and keeps any files
// that the user has added.
func replace(dir, to string, o Options) error {
	earlier, err := filesOf(to)
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(to, result.HistoryDir)); err == nil {
		o.Histories = true // those of the earlier rounds alone would not verify the result
	}

	o.Thin = !slices.Contains(earlier, result.BenchfmtFile)
	o.Pack = slices.Contains(earlier, result.EventsFile+result.PackedSuffix)
	err = atomicfile.ReplaceFiles(to, func(fresh string) error { return copyResult(dir, fresh, o) })
	if err != nil {
		return err
	}

	now, err := filesOf(to)
	for _, name := range earlier {
		if err == nil && !slices.Contains(now, name) {
			err = os.Remove(filepath.Join(to, name))
		}
	}
	return err
}
