package scenario

import (
	"reflect"
	"testing"
	"time"

	linkfaults "github.com/raftmark/raftmark/transport/faults"
)

func TestLinkConditions(t *testing.T) {
	s := Default()
	if ClusterOptions(s, "", "").Config.EnableFaults || s.Link.rules() != nil {
		t.Error("got fault injection enabled for the default link settings, want it disabled")
	}

	for key, value := range map[string]string{
		"link.delay":     "5ms",
		"link.jitter":    "1ms",
		"link.loss":      "0.01",
		"link.bandwidth": "100MB/s",
	} {
		if err := s.Axis(key + "=" + value); err != nil {
			t.Fatal(err)
		}
	}

	want := []linkfaults.Rule{
		{Name: "arm", Direction: linkfaults.Out, Action: linkfaults.Bandwidth, Bandwidth: 100_000_000},
		{Name: "arm", Direction: linkfaults.Out, Action: linkfaults.Drop, Probability: .01},
		{
			Name:      "arm",
			Direction: linkfaults.Out,
			Action:    linkfaults.Delay,
			Delay:     linkfaults.Duration(5 * time.Millisecond),
			Jitter:    linkfaults.Duration(time.Millisecond),
		},
	}

	o := ClusterOptions(s, "", "").Config
	if !o.EnableFaults || !reflect.DeepEqual(o.LinkFaults, want) {
		t.Errorf("got %+v, want %+v", o.LinkFaults, want)
	}

	text, err := Marshal(s)
	if err != nil {
		t.Fatal(err)
	}

	reparsed, err := Parse("again", text)
	if err != nil || reparsed.Link != s.Link {
		t.Errorf("got link %+v and error %v, want the original link after parsing\n%s", reparsed.Link, err, text)
	}

	for _, invalidAxis := range []string{
		"link.delay=100ms", "link.jitter=6ms", "link.loss=0.9", "link.bandwidth=1kB/s", "transport=mem",
	} {
		invalidScenario := s.Clone()
		err := invalidScenario.Axis(invalidAxis)
		if err == nil {
			err = invalidScenario.Validate()
		}
		if err == nil {
			t.Errorf("axis %s: got no error, want a validation error", invalidAxis)
		}
	}
}
