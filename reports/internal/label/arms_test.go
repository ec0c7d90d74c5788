package label_test

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/reports/internal/label"
)

func TestArmLabels(t *testing.T) {
	for _, c := range []struct {
		description string
		names       []string
		axis        string
		want        []string
	}{
		{"one axis with named values", []string{"transport=tcp", "transport=quic"}, "transport", []string{"tcp", "quic"}},
		{"one arm", []string{"transport=tcp"}, "transport", []string{"tcp"}},
		{"on/off value is shown with its key", []string{"tracing=on", "tracing=off"}, "tracing",
			[]string{"tracing on", "tracing off"}},
		{"numeric value is shown with its key", []string{"sync_delay=0s", "sync_delay=1ms"}, "sync delay",
			[]string{"sync delay 0s", "sync delay 1ms"}},
		{"shared settings are omitted", []string{"log=pebble,transport=tcp", "log=pebble,transport=quic"}, "transport",
			[]string{"tcp", "quic"}},
		{"two numeric axes", []string{"inflight_messages_max=1,message_entries_max=1",
			"inflight_messages_max=1,message_entries_max=16", "inflight_messages_max=4,message_entries_max=1"}, "arm",
			[]string{"1 message, 1 entry", "1 message, 16 entries", "4 messages, 1 entry"}},
		{"ambiguous value is shown with its key", []string{"log=mem,machine=pebble", "log=pebble,machine=mem"}, "arm",
			[]string{"log mem, machine pebble", "log pebble, machine mem"}},
		{"free-form name is kept", []string{"base", "transport=tcp"}, "arm", []string{"base", "transport=tcp"}},
		{"names with different keys are kept", []string{"log=mem", "transport=tcp"}, "arm",
			[]string{"log=mem", "transport=tcp"}},
		{"identical names are kept", []string{"log=mem", "log=mem"}, "arm", []string{"log=mem", "log=mem"}},
		{"no arm", nil, "arm", nil},
	} {
		t.Run(c.description, func(t *testing.T) {
			arms := label.Of(c.names)
			var got []string
			for _, name := range c.names {
				got = append(got, arms.Of(name))
			}
			if arms.Axis != c.axis || !slices.Equal(got, c.want) {
				t.Errorf("got %q with axis %q, want %q with axis %q", got, arms.Axis, c.want, c.axis)
			}
			for text, name := range arms.Names() {
				if arms.Of(name) != text {
					t.Errorf("Names maps %q to %q, whose label is %q", text, name, arms.Of(name))
				}
			}
		})
	}
}
