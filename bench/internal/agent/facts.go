package agent

import (
	"context"
	"time"

	"github.com/raftmark/raftmark/bench/calibrate"
	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/hostid"
)

// calibrateEach is the duration of each calibration step on a host.
const calibrateEach = 300 * time.Millisecond

// Facts describes a host. The notes of Host are the lines of Findings.
type Facts struct {
	Host     result.Host      `json:"host"`
	Findings []result.Finding `json:"findings"`
}

// host describes this host and the interference on it since the agent started. The client adds the findings that follow
// from the percentages, and the notes.
func (s *server) host() (Facts, error) {
	h := result.Host{Environment: hostinfo.Environment(s.dir, "remote"), Network: hostinfo.Network(address())}
	changes := hostinfo.Read("/").Since(s.before)
	h.Environment.StealPercent = changes.StealPercent
	h.Environment.ThrottledPercent = changes.ThrottledPercent
	h.Machine = hostid.Get()
	return Facts{Host: h, Findings: changes.Events}, nil
}

func (s *server) calibrate() (result.Calibration, error) {
	return calibrate.Run(context.Background(), calibrate.Options{Dir: s.dir, Each: calibrateEach})
}
