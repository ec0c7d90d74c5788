package finding

import (
	"reflect"
	"strings"
	"testing"
)

// exampleValues returns a value for each placeholder of a template.
func exampleValues(template string) Values {
	values := Values{}
	for _, p, rest := cut(template); p.name != ""; _, p, rest = cut(rest) {
		values[p.name] = float64(2 + len(values))
		if p.format == "" {
			values[p.name] = "x" + p.name
		}
	}
	return values
}

// A finding is a warning or note about a benchmark result. The catalog has one message template per finding code, and
// Parse must recover the code and the values from the formatted message.
func TestEveryMessageParsesToItsCodeAndValues(t *testing.T) {
	seen := map[string]bool{Other: true}
	for _, k := range catalog[:len(catalog)-1] {
		if seen[k.Code] || (k.Advice == "") != (k.Severity == note) {
			t.Errorf("finding %s: want a unique code, and advice unless the finding is only a note", k.Code)
		}
		seen[k.Code] = true
		want := exampleValues(k.Message)
		want[Fault], want[Trial], want[Host], want[Detail] = "leader-kill", 7.0, "vm1", "dial: refused"
		code, run, got := Parse("run 3: " + Message(k.Code, want))
		if code != k.Code || run != 3 || !reflect.DeepEqual(got, want) {
			t.Errorf("finding %s: got code %s, run %d and values %v, want the same code, run 3 and values %v", k.Code, code,
				run, got, want)
		}
		for _, old := range k.old {
			oldMessage, _ := expand(old, exampleValues(old))
			if code, _, _ := Parse("run 1, segment after: " + oldMessage); code != k.Code {
				t.Errorf("message %q, as worded by an earlier release: got code %s, want %s", oldMessage, code, k.Code)
			}
		}
	}
}

func TestDurationsAreRounded(t *testing.T) {
	got := Message(LatencyDrift, Values{"first_ms": 113.505263, "second_ms": 1324.748351})
	if !strings.Contains(got, " 113.5ms ") || !strings.Contains(got, " 1.325s ") {
		t.Errorf("got message %q, want it to contain 113.5ms and 1.325s", got)
	}
}
