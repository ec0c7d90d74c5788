package diagnosis

import (
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/telemetry"
)

func slowDiskRecording() Recording {
	return syntheticRecording(func(_ int, c *stageDurations, _ func(telemetry.Kind, uint64, time.Duration)) {
		c.fsync = 40 * ms
	})
}

func TestHeavyWritesSuggestTheSegmentLog(t *testing.T) {
	r := slowDiskRecording()
	for bytesPerS, want := range map[int64]bool{1e6: false, 40e6: true} {
		r.Links[0].Offered = 1000 * bytesPerS
		d := Diagnose([]Recording{r})
		d.Advise(Settings{})

		if c, _ := d.Reason(); c.Code != Disk || strings.Contains(c.Advice, "log=segments") != want {
			t.Errorf("%d B/s: got %+v, want the disk, and log=segments: %v", bytesPerS, c, want)
		}
	}
}

func TestWaitForAdmissionBelongsToTheBottleneck(t *testing.T) {
	r := slowDiskRecording()
	q := &r.Body[0]
	q.Intended -= 500_000
	q.Sent -= 500_000
	q.Commit.Proposed -= 500_000
	q.Commit.Held = true

	for adaptive, want := range map[bool]Code{false: Window, true: Disk} {
		q.Commit.Adaptive = adaptive
		us := map[Code]float64{}
		for _, c := range newAccountant(placed{Recording: &r}).account(q) {
			us[c.code] += c.us
		}
		if us[want] < 450_000 {
			t.Errorf("adaptive = %v: got %v, want the wait under %s", adaptive, us, want)
		}
	}
}
