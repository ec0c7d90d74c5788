package whatif

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/quantity"
)

const (
	readShareMax = 0.25
	nodesMax     = 64
)

// Baseline holds the model's inputs, taken from one arm (measured configuration) of a benchmark result.
type Baseline struct {
	Hardware
	MedianUs   float64 `json:"median_us"`
	WritesPerS float64 `json:"writes_per_s"`
	Poisson    bool    `json:"poisson"`
	Nodes      int     `json:"nodes"`
	Window     int     `json:"window"` // messages in flight per follower; 0 if it is unknown
	Path       Path    `json:"path"`
}

// settings holds the scenario fields that the model uses.
type settings struct {
	Placement string
	Nodes     int
	SyncDelay quantity.Spread `json:"sync_delay"`
	Link      map[string]any
	Links     []any
	Regions   map[string]any
	Client    map[string]any `json:"client_link"`
	HostLimit string         `json:"host_bandwidth"`
	Slow      float64        `json:"slow_follower"`
	Raft      struct {
		AwaitLeaderSync bool `json:"await_leader_sync"`
	}
	Load struct {
		Schedule, Payload string
		ReadShare         float64 `json:"read_share"`
	}
}

// BaselineOf extracts the model's inputs from an arm. path is the critical path of the arm's writes. It returns an
// error if the model does not apply to the arm.
func BaselineOf(r *result.Result, arm *result.Arm, path Path) (Baseline, error) {
	var s settings
	data, err := json.Marshal(arm.Config)
	if err = errors.Join(err, json.Unmarshal(data, &s)); err != nil {
		return Baseline{}, fmt.Errorf("config: %w", err)
	}
	if err := s.check(); err != nil {
		return Baseline{}, err
	}

	c := r.Summary.Calibration
	switch {
	case arm.Steady == nil || arm.Steady.ResponseUs.P50 == nil || arm.Steady.OfferedPerS <= 0:
		return Baseline{}, errors.New("the arm has no steady phase under an open-loop load; use raftmark bench quick")
	case r.Summary.Has(arm.Name, result.SeverityOverload):
		return Baseline{}, errors.New("the system was overloaded, so its latency depends on the length of the run")
	case c.FsyncUs.P50 == nil || c.RTTUs.P50 == nil:
		return Baseline{}, errors.New("the result has no calibration of the fsync and the round trip")
	}

	delay, _ := s.Link["delay"].(string)
	oneWay, err := time.ParseDuration(cmp.Or(delay, "0s"))
	if err != nil {
		return Baseline{}, fmt.Errorf("config: %w", err)
	}

	b := Baseline{
		FsyncUs: *c.FsyncUs.P50 + microseconds(s.SyncDelay.Mean()), RTTUs: *c.RTTUs.P50 + 2*microseconds(oneWay),
		MedianUs:   *arm.Steady.ResponseUs.P50,
		WritesPerS: arm.Steady.OfferedPerS * (1 - s.Load.ReadShare),
		Poisson:    s.Load.Schedule != "const",
		Nodes:      s.Nodes,
		Path:       path,
	}

	if s.Placement != "testbed" {
		limit := func(key string) int64 {
			return cmp.Or(diagnosis.SettingsOf(arm.Config)[key], diagnosis.Defaults()[key])
		}
		payload, _ := quantity.Bytes(s.Load.Payload)
		b.Window = int(max(1, min(limit("raft.inflight_messages_max"), limit("raft.inflight_bytes_max")/max(1, payload))))
		b.Path.LeaderDisk = s.Raft.AwaitLeaderSync
		if arm.Durability != "fsync" {
			b.Path.Serial = 0
			b.Path.Replica = 0
		}
	}

	return b, nil
}

func (s *settings) check() error {
	for key := range s.Link {
		if key != "delay" && key != "jitter" {
			return errors.New("the links have a profile, loss or a bandwidth limit, and the model has only their delay")
		}
	}

	switch {
	case !slices.Contains([]string{"process", "netns", "testbed"}, s.Placement):
		return fmt.Errorf("placement %.20q, want process, netns or testbed, whose disk and network are calibrated",
			s.Placement)
	case len(s.Links) > 0 || len(s.Regions) > 0 || len(s.Client) > 0:
		return errors.New("the links differ from each other, and the model has one round-trip time")
	case s.HostLimit != "":
		return errors.New("the hosts have a bandwidth limit, and the model has only the links' delay")
	case s.Slow > 0:
		return errors.New("one follower is slowed down, and the model has equal nodes")
	case s.Nodes < 1 || s.Nodes > nodesMax:
		return fmt.Errorf("nodes: %d, want 1 to %d", s.Nodes, nodesMax)
	case s.Load.Schedule != "poisson" && s.Load.Schedule != "const":
		return fmt.Errorf("load.schedule: %.20q, want poisson or const", s.Load.Schedule)
	case s.Load.ReadShare > readShareMax:
		return fmt.Errorf("load.read_share: %v, want at most %v, because the model describes writes", s.Load.ReadShare,
			readShareMax)
	}

	return nil
}
