package plot

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/reports/stat"
)

func TestOneTrialIsSingular(t *testing.T) {
	if got := describeOutages("tcp", stat.Sample{200}); !strings.Contains(got, "1 trial ") {
		t.Errorf("got %q, want the singular", got)
	}
}
