package result

import (
	"testing"

	"github.com/raftmark/raftmark/internal/finding"
)

func TestUnknownProcessesFlatterOnlyTheirResourceUse(t *testing.T) {
	for family, want := range map[string]bool{"cpu": true, "peak_memory": true, "disk_use": false, "response": false} {
		if got := flatters(finding.ProcessesUnknown, family, ""); got != want {
			t.Errorf("%s: got %t, want %t", family, got, want)
		}
	}
}

func TestUnfinishedWorkFlattersThroughputAndCPUTime(t *testing.T) {
	arm := Arm{flattering: flattering([]Finding{{Code: finding.WorkUnfinished}})}
	for name, want := range map[string]bool{"throughput": true, "cpu": true, "service.p99": false} {
		if _, got := arm.Flattered(name); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
}
