package observe

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system/driver"
	"github.com/raftmark/raftmark/loadgen"
)

func TestErrorGroupsMergeRunsAndKeepTheMostFrequent(t *testing.T) {
	var allErrors, steadyErrors Errors
	recordRun := func(errs ...error) {
		trace := loadgen.NewTrace(1, 0)
		for i, err := range errs {
			trace.Record(&loadgen.Op{Intended: time.Duration(i), Outcome: loadgen.Failed, Err: err})
		}
		allErrors, steadyErrors = append(allErrors, trace.Reasons(0, loadgen.Forever)),
			append(steadyErrors, trace.Reasons(1, 2))
	}

	statusError := func(status int, key string) error {
		return driver.WithStatus(fmt.Errorf("%d for %s", status, key), status)
	}
	for i := range errorGroupsMax { // rare errors come first, and must not displace the frequent ones
		recordRun(errors.New(strings.Repeat("x", i+1)))
	}

	recordRun(statusError(507, "k1"), statusError(507, "k2"), statusError(503, "k3"), statusError(507, "k4"))
	recordRun(statusError(503, "k5"), statusError(507, "k6"), statusError(503, "k7"))
	groups := ErrorGroups(allErrors, steadyErrors)
	want := []result.ErrorGroup{
		{Outcome: "failed", N: 4, Steady: 2, Example: "507 for k1"}, {Outcome: "failed", N: 3, Example: "503 for k3"},
		{Outcome: "failed", N: 2, Example: "other reasons"},
	}
	if got := slices.Concat(groups[:2], groups[errorGroupsMax:]); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
