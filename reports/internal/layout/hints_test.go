package layout

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
)

func TestCrashesOfAnEarlierReleaseAreNamedAsWithoutHints(t *testing.T) {
	for name, want := range map[string]bool{"20270108T181245Z-standard": true, "20270108T181245Z-capacity": false} {
		r, err := result.Open("../../testdata/releases/" + name)
		if err != nil {
			t.Fatal(err)
		}
		if got := nonDefault(model.New(r)); strings.Contains(got, "without disconnect hints") != want {
			t.Errorf("%s: got %q, want a mention of the hints: %v", name, got, want)
		}
	}
}
