package loadgen

import (
	"testing"
	"time"
)

func TestRepeatedStepsKeepTheirRatesAndTheirPhase(t *testing.T) {
	o := Options{Schedule: ScheduleStep, Repeat: true, Steps: []Step{{100, 3 * time.Second}, {1000, time.Second}}}
	o = o.WithDefaults()
	if err := o.Validate(); err != nil || o.Duration != 0 {
		t.Fatalf("got the duration %v and the error %v, want a load without an end", o.Duration, err)
	}

	perSecond := make([]int, 400)
	schedule := NewSchedule(o, 0)
	for due := schedule.Next(); due < 400*time.Second; due = schedule.Next() {
		perSecond[due/time.Second]++
	}

	for second, n := range perSecond {
		want := 100
		if second%4 == 3 {
			want = 1000
		}
		if n < want-1 || n > want+1 {
			t.Fatalf("second %d: got %d operations, want %d", second, n, want)
		}
	}
}
