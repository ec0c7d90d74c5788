package bench

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

func TestThresholdsSeparateReadsFromWrites(t *testing.T) {
	quantiles := func(us float64) result.Quantiles { return result.Quantiles{N: 1000, P99: &us} }
	mixed := result.Arm{
		Steady:     &result.Steady{ReadResponseUs: quantiles(500), WriteResponseUs: quantiles(3000)},
		SteadyRuns: []result.SteadyRun{{Run: 1, ReadResponseUs: quantiles(900), WriteResponseUs: quantiles(3000)}},
	}

	for text, want := range map[string]Held{
		"read_response.p99<1ms":   HeldYes,
		"read_response.p99<800us": HeldNo,
		"write_response.p99<1ms":  HeldNo,
		"write_response.p99.9<1s": HeldUnknown,
	} {
		threshold, err := ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		if got, line := threshold.Check(mixed); got != want {
			t.Errorf("got %s, want %s", line, want)
		}
		oneKind := result.Arm{Steady: &result.Steady{ResponseUs: quantiles(500)}}
		if _, _, err := threshold.CheckAll([]result.Arm{oneKind}); !errors.Is(err, ErrNotMeasured) {
			t.Errorf("%s without a mixed load: got %v, want ErrNotMeasured", text, err)
		}
	}
}

func TestThresholdOnReadsIsCheckedAgainstTheReadShare(t *testing.T) {
	threshold, err := ParseThreshold("read_response.p99<1ms")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		share float64
		want  string
	}{{0, "a load with reads"}, {1, ""}, {0.1, "368 reads"}, {0.5, ""}} {
		s := scenario.Default()
		s.Runs, s.Steady, s.Load.Rate, s.Load.ReadShare = 1, scenario.Duration(time.Second), 1000, c.share
		err := errors.Join(threshold.Possible(s), threshold.Decidable(s))
		if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("read_share %v: got %v, want %q", c.share, err, c.want)
		}
	}
}
