package storage

import (
	"fmt"
	"os"
	"strconv"

	"github.com/raftmark/raftmark/raft"
)

const (
	identityName    = "IDENTITY"
	identityHeader  = "raftmark-identity 3"
	identityHeader2 = "raftmark-identity 2" // readable old version without the adoption count and inodes
	identityHeader1 = "raftmark-identity 1" // like version 2, but also without a disk ID
)

// identity holds the contents of the IDENTITY file.
type identity struct {
	cluster, node string
	disk          uint64 // 0 in version 1
	adoptions     uint64
	written       origin // zero before version 3
}

func readIdentity(dir string) (identity, error) {
	fields := append([]string{"cluster", "node", "disk", "adoptions"}, originFields()...)
	r, err := readRecord(dir, identityName, format{identityHeader, fields}, format{identityHeader2, fields[:3]},
		format{identityHeader1, fields[:2]})
	if err != nil {
		return identity{}, err
	}
	said := identity{
		cluster:   r.values["cluster"],
		node:      r.values["node"],
		disk:      r.positive("disk"),
		adoptions: r.number("adoptions", 10),
		written:   r.origin(),
	}
	return said, r.err
}

// Owner returns the cluster and the node that own the data directory dir.
func Owner(dir string) (cluster string, node raft.NodeID, err error) {
	said, err := readIdentity(dir)
	if err != nil {
		return "", 0, fmt.Errorf("read identity: %w", err)
	}
	id, err := strconv.ParseUint(said.node, 10, 64)
	if err != nil {
		return "", 0, fmt.Errorf("identity in %s: node %q: %w", dir, said.node, ErrCorrupt)
	}
	return said.cluster, raft.NodeID(id), nil
}

func writeIdentity(o Options, disk, adoptions uint64) error {
	return writeRecordOf(o.Dir, identityName, identityHeader, func(file *os.File) ([]field, error) {
		from, err := originOf(o.Dir, file)
		return append([]field{
			{"cluster", o.Cluster}, {"node", formatNode(o.Node)}, {"disk", strconv.FormatUint(disk, 10)},
			{"adoptions", strconv.FormatUint(adoptions, 10)},
		}, from.fields()...), err
	})
}

func checkIdentity(o Options, cluster, node string) error {
	if cluster != o.Cluster {
		return fmt.Errorf("%w: %s: cluster: found %q, want %q", ErrWrongCluster, o.Dir, cluster, o.Cluster)
	}
	if want := formatNode(o.Node); node != want {
		return fmt.Errorf("%w: %s: node: found %s, want %s", ErrWrongNode, o.Dir, node, want)
	}
	return nil
}
