package result

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/finding"
)

// ownTexts are the text fields that raftmark or its user words, or that withholdOutput treats by itself. A field that
// can hold an error belongs in quotingFields instead.
var ownTexts = strings.Fields(`
	Address Arch Arm At Axis Beside Bound CPUModel Cause Cgo Clients Command Commit Config Congestion Device Dir
	Driver DriverCovers DurabilityClass Endpoint Fault Features File Filesystem Final From GoVersion Governor Group
	HostVersions How Inconclusive Indistinguishable Inflated Kernel Key Kind Labels Linearizable Link Logs Machine
	Method Metric Metrics Missing Mode Name Note OS Offload Old Outcome Phase PipelineOrder Placement Program Programs
	Promise Region Routing Runtime SMT Schema Second Skipped Storage TLS Text Threshold Title To Tuning Validity Value
	Values Vars Verdict Version Virtual Wire Workload WriteCache
`)

func TestEveryTextIsClassified(t *testing.T) {
	var unknown []string
	seen := map[reflect.Type]bool{}
	var visit func(typ reflect.Type, field string)
	visit = func(typ reflect.Type, field string) {
		switch typ.Kind() {
		case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
			visit(typ.Elem(), field)
		case reflect.Struct:
			if seen[typ] {
				return
			}
			seen[typ] = true
			for f := range typ.Fields() {
				if f.IsExported() {
					visit(f.Type, f.Name)
				}
			}
		default:
			isText := typ == reflect.TypeFor[string]() || typ.Kind() == reflect.Interface
			if isText && quotingFields[field] == nil && !slices.Contains(ownTexts, field) {
				unknown = append(unknown, field)
			}
		}
	}

	visit(reflect.TypeFor[Result](), "")
	if slices.Sort(unknown); len(unknown) > 0 {
		t.Errorf("add to quotingFields or to ownTexts: %s", slices.Compact(unknown))
	}
}

func TestSearchRecordsLoseQuotedErrors(t *testing.T) {
	const own = "p99 900 µs is above the limit of 500 µs; none of 5 operations was acknowledged"
	got, err := withholdFromSearch([]byte("arm,why\na," + own + ": OOM on paydb07; and more\n"))
	if want := "arm,why\na,\"" + own + ": OOM, " + finding.Withheld + "\"\n"; err != nil || string(got) != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestTelemetryLosesTheRepliesOfFailedScrapes(t *testing.T) {
	const own = `{"advice":"write \"error\":\"x\"","scrapes":[{"error":"`
	stored := own + `got HTTP 503 \"busy on paydb07\\\"","hung":true}]}`
	want := own + "HTTP 503, " + finding.Withheld + `","hung":true}]}`

	for range 2 { // a published copy is cleaned again by every later publish
		got, err := withholdFromTelemetry([]byte(stored))
		if err != nil || string(got) != want {
			t.Errorf("got %s, %v, want %s", got, err, want)
		}
		stored = string(got)
	}
}
