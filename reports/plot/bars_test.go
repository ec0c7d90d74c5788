package plot

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestOnlyALabelThatIsTooWideForAPhoneShrinks(t *testing.T) {
	for label, want := range map[string]bool{"tcp": false, strings.Repeat("a long setting, ", 5): true} {
		html := Bars(BarOptions{}, []BarPanel{{Bars: []Bar{{Label: label, Value: result.Value{Value: 100}}}}}).HTML()
		if got := strings.Contains(html, "font-size:min("); got != want {
			t.Errorf("%q: got shrinks = %v, want %v", label, got, want)
		}
	}
}
