package reports_test

import (
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// withUnknownWrites renders six leader kills per arm. Each has one unknown write over TLS, and about 900 over QUIC.
// outageMs returns the outage of a trial.
func withUnknownWrites(t *testing.T, outageMs func(quic bool, trial int) float64) (compact, markdown, title string) {
	t.Helper()
	o := reporttest.Small()
	o.Arms = []string{"transport=tls", "transport=quic"}
	o.Trials = 6
	o.Amend = func(_ *result.Summary, trials *[]result.Trial) {
		for i := range *trials {
			if trial := &(*trials)[i]; trial.Kind == faultkind.LeaderKill {
				quic := trial.Arm == "transport=quic"
				trial.OutageMs = outageMs(quic, trial.Trial)
				trial.Failed, trial.Shed, trial.Unknown = 0, 0, 1
				if quic {
					trial.Unknown = int64(900 + 10*(i%2))
				}
				trial.OK = 10_000 - trial.Unknown
			}
		}
	}

	r := reporttest.Render(t, reporttest.WriteTrials(t, o))
	return oneLine(r.Compact), reporttest.Read(t, r.Markdown), r.Document.Title
}

func TestDecidedDifferenceInErrorsIsInTheAnswer(t *testing.T) {
	t.Parallel()
	const finding = "TLS beats QUIC, with 6 errors against 5,430 (leader-kill)"
	rows := []string{"TLS 6 0.01% 1 reference", "QUIC 5,430 9.05% 905 [", "] worse", "shed (leader-kill)."}

	t.Run("outages are inconclusive", func(t *testing.T) {
		compact, markdown, title := withUnknownWrites(t, func(quic bool, trial int) float64 {
			if quic == (trial%2 == 0) {
				return 150
			}
			return 300
		})
		if title != finding {
			t.Errorf("got the title %q, want %q", title, finding)
		}
		reporttest.Contains(t, compact, rows...)
		reporttest.Contains(t, markdown, "More trials are needed to compare the leader-kill outage", "leader-kill error rate")
	})

	t.Run("the other arm has the shorter outage", func(t *testing.T) {
		compact, markdown, title := withUnknownWrites(t, func(quic bool, trial int) float64 {
			if quic {
				return float64(100 + trial)
			}
			return float64(300 + trial)
		})
		reporttest.Contains(t, title, "QUIC beats TLS, whose leader-kill outage", "; TLS wins in leader-kill error rate")
		reporttest.Contains(t, compact, rows...)
		reporttest.Contains(t, markdown, finding+".")
	})
}
