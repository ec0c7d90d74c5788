package scenario

import (
	"errors"
	"strings"
	"testing"
)

func loadWithAxes(text string, axes ...string) (Scenario, error) {
	s, _, err := Source{Name: "s.yaml", Text: []byte(text), Axes: axes}.Load(func(s *Scenario) (err error) {
		for _, axis := range axes {
			err = errors.Join(err, s.Axis(axis))
		}
		return err
	})
	return s, err
}

const losesARegion = threeRegions + "faults: [{kind: region-loss}]\n"

func TestAxisReplacesARequiredKey(t *testing.T) {
	for _, c := range []struct {
		text, axes string
		arms       int
	}{
		{losesARegion, "lost_region=ohio,oregon", 2},
		{losesARegion, "lost_region=ohio", 1},
		{"log: mem", "machine=mem,null", 2},
		{"log: mem\naxes: {machine: [mem, \"null\"]}", "", 2},
		{"name: plain", "log=mem machine=mem,null", 2},
		{"election: {min: 1s}", "election.max=2s,3s", 2},
		{"placement: netns\nlink: {queue: 256KiB}", "link.bandwidth=10Mbit/s,1Gbit/s", 2},
	} {
		s, err := loadWithAxes(c.text, strings.Fields(c.axes)...)
		if err != nil {
			t.Errorf("%q with %s: %v", c.text, c.axes, err)
			continue
		}
		if arms, err := Arms(s); len(arms) != c.arms || err != nil || s.Validate() != nil {
			t.Errorf("%s: got %d arms and the errors %v, %v, want %d", c.axes, len(arms), err, s.Validate(), c.arms)
		}
	}
}

func TestAxisHidesNoWrongValue(t *testing.T) {
	for _, c := range []struct{ text, axis, want string }{
		{losesARegion + "lost_region: texas", "lost_region=ohio,oregon", `s.yaml:8: lost_region is "texas"`},
		{losesARegion, "lost_region=texas,ohio", `lost_region is "texas"`},
		{losesARegion, "transport=tcp,quic", `lost_region is ""`},
	} {
		if _, err := loadWithAxes(c.text, c.axis); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got the error %v, want %q", c.axis, err, c.want)
		}
	}
}
