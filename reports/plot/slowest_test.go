package plot

import (
	"math"
	"strings"
	"testing"
)

// The page's script must be able to tell a warm-up and a pause of the load from an outage.
func TestTimelineDataSaysWhyAColumnHasNoValue(t *testing.T) {
	none := math.NaN()
	arm := TimelineArm{Points: []TimelinePoint{
		{StartS: 0, WidthS: 1, HighUs: none, OfferedPS: 100, Warmup: true},
		{StartS: 1, WidthS: 1, HighUs: 900, OfferedPS: 100},
		{StartS: 2, WidthS: 1, HighUs: none, OfferedPS: 100},
		{StartS: 3, WidthS: 1, HighUs: none, OfferedPS: none},
	}}
	if got, want := slowestData(arm, 4), `data-us="w,900,0,"`; !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}
