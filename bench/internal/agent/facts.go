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

// host describes this host and the interference on it since the agent started.
func (s *server) host() (result.Host, error) {
	h := result.Host{Environment: hostinfo.Environment(s.dir, "remote"), Network: hostinfo.Network(address())}
	changes := hostinfo.Read("/").Since(s.before)
	h.Environment.StealPercent = changes.StealPercent
	h.Environment.ThrottledPercent = changes.ThrottledPercent
	h.Notes, h.Machine = lines(changes.Events), hostid.Get()
	return h, nil
}

// lines formats findings as text for [result.Host.Notes].
func lines(findings []result.Finding) (notes []string) {
	for _, f := range findings {
		notes = append(notes, f.Line())
	}
	return notes
}

func (s *server) calibrate() (result.Calibration, error) {
	return calibrate.Run(context.Background(), calibrate.Options{Dir: s.dir, Each: calibrateEach})
}
