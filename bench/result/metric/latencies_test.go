package metric_test

import (
	"reflect"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

func TestEveryLatencyIsCopiedBetweenRecords(t *testing.T) {
	latencies := &result.RunLatencies{Regions: []result.RegionLatencies{{Name: "east"}}}
	for i, f := range metric.Steady.Fields() {
		setField(f, latencies, float64(i+1))
		if f.Unit.IsTime() && f.Pointer(latencies) == nil {
			t.Errorf("RunLatencies has no field %s", f.Path)
		}
	}

	arm := result.Arm{
		Steady:     &result.Steady{Whole: latencies},
		SteadyRuns: []result.SteadyRun{{Whole: latencies}},
	}
	whole := arm.Whole()
	onlyRun := analysis.SteadyRuns(&result.Arm{Steady: whole.Steady})[0]

	for field, want := range reflect.ValueOf(*latencies).Fields() {
		if want.IsZero() {
			t.Errorf("RunLatencies.%s is not in the table of metrics", field.Name)
		}

		records := []any{*whole.Steady}
		if field.Name != "ServiceUs" { // a run has no service times
			records = append(records, whole.SteadyRuns[0], onlyRun)
		}
		for _, record := range records {
			got := reflect.ValueOf(record).FieldByName(field.Name)
			if !reflect.DeepEqual(got.Interface(), want.Interface()) {
				t.Errorf("%T.%s: got %v, want %v", record, field.Name, got, want)
			}
		}
	}
}
