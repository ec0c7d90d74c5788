package overview_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

func TestFirstScreenCountsTheErrorsOfAPart(t *testing.T) {
	t.Parallel()
	r, _ := renderOverview(t, reporttest.Overview{Killed: []string{"tls", "quic"}, Kills: func(trial *result.Trial) {
		trial.OK, trial.Failed, trial.Shed, trial.Unknown = 9000, 0, 0, 0
		if trial.Kind == faultkind.LeaderKill && strings.Contains(trial.Arm, "quic") {
			trial.Unknown = 1000
		}
	}})

	reporttest.Contains(t, r.Document.Lead, "TLS beats QUIC, with 0 errors against 3,000 (leader-kill).")
	reporttest.Contains(t, compactOf(r), "3,000 10%", "worse", "reference", "Operations that failed")
	reporttest.Contains(t, reporttest.Read(t, r.Page), "(standard, leader-kill)")
}
