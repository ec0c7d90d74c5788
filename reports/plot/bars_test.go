package plot

import (
	"strings"
	"testing"
)

func TestOnlyALabelThatIsTooWideForAPhoneShrinks(t *testing.T) {
	for label, want := range map[string]bool{"tcp": false, strings.Repeat("a long setting, ", 5): true} {
		html := Bars("b", "", "ops/s", []BarPanel{{Bars: []Bar{{Label: label, Value: 100}}}}).HTML()
		if got := strings.Contains(html, "font-size:min("); got != want {
			t.Errorf("%q: got shrinks = %v, want %v", label, got, want)
		}
	}
}
