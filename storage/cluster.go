package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"time"
)

const (
	clusterName   = "CLUSTER"
	clusterHeader = "raftmark-cluster 1"

	yesWord = "yes"
	noWord  = "no"
)

// Cluster is the cluster information that a data directory stores outside the log, in the CLUSTER file. It is zero if
// that file is lost or was never written by an older release; most fields are then recovered from the log.
type Cluster struct {
	// ID distinguishes the cluster from others with the same name. It is 0 until the node has learned it.
	ID uint64
	// Joined means that the node was started to join an existing cluster. It never bootstraps a new one.
	Joined bool
	// Founders is a digest of the initial members. Only those members store it; 0 means unknown.
	Founders uint64
	// Quiet is the longest period for which the node has promised to reject vote requests in order to protect a leader's
	// lease.
	Quiet time.Duration
}

func readCluster(dir string) (Cluster, error) {
	r, err := readRecord(dir, clusterName, format{clusterHeader, []string{"id", "joined", "founders", "quiet"}})
	if errors.Is(err, fs.ErrNotExist) {
		return Cluster{}, nil
	}
	if err != nil {
		return Cluster{}, fmt.Errorf("read the cluster record: %w", err)
	}
	said := Cluster{
		ID:       r.number("id", 16),
		Joined:   r.either("joined", yesWord, noWord),
		Founders: r.number("founders", 16),
		Quiet:    parsed(r, "quiet", time.ParseDuration),
	}
	return said, r.err
}

func writeCluster(dir string, c Cluster) error {
	joined := noWord
	if c.Joined {
		joined = yesWord
	}
	return writeRecordFile(dir, clusterName, clusterHeader, []field{
		{"id", fmt.Sprintf("%016x", c.ID)}, {"joined", joined},
		{"founders", fmt.Sprintf("%016x", c.Founders)}, {"quiet", c.Quiet.String()},
	})
}

// Cluster returns the stored cluster information.
func (c *Claim) Cluster() Cluster {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.cluster
}

// SetCluster stores the cluster information durably, if it changed.
func (c *Claim) SetCluster(now Cluster) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if now == c.cluster {
		return nil
	}
	if err := writeCluster(c.dir, now); err != nil {
		return fmt.Errorf("write the cluster record: %w", err)
	}
	c.cluster = now
	return nil
}
