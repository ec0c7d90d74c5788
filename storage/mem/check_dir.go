package mem

import (
	"os"

	"github.com/raftmark/raftmark/storage/internal/logkind"
)

// CheckDir returns an error if the data directory dir has a durable raft log. A node with its log in memory must not
// use that directory: it would ignore the stored votes and entries.
func CheckDir(dir string) error { return logkind.Check(list, dir, logkind.Mem) }

func list(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	names := make([]string, len(entries))
	for i, entry := range entries {
		names[i] = entry.Name()
	}
	return names, err
}
