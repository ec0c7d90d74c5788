package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// otherValue returns a value of a setting that differs from its default. It may be out of bounds.
func otherValue(t *testing.T, setting transportkind.Setting) string {
	switch usual := setting.Default.Interface().(type) {
	case bool:
		return fmt.Sprint(!usual)
	case int:
		return fmt.Sprint(usual + 1)
	case time.Duration:
		return fmt.Sprint(usual + time.Millisecond)
	case string:
		return usual + "x"
	default:
		t.Fatalf("%s has the type %T: check that setText parses it, and add it here", setting.Key, usual)
		return ""
	}
}

func TestEachTuningSettingIsAKeyAndAnAxis(t *testing.T) {
	for i, setting := range transportkind.Settings(&transportkind.Tuning{}) {
		value := otherValue(t, setting)
		byAxis := Default()
		if err := byAxis.Axis(setting.Key + "=" + value); err != nil {
			t.Fatal(err)
		}
		byKey, _, err := decodeScenario(Default(), []byte(setting.Key+": "+value))
		if err != nil || byKey.Tuning != byAxis.Tuning {
			t.Errorf("%s: the key gives %+v (error %v), and the axis %+v", setting.Key, byKey.Tuning, err, byAxis.Tuning)
		}

		config := ClusterOptions(byAxis, "", "").Config
		if got := fmt.Sprint(transportkind.Settings(&config.Tuning)[i].Value); got != value {
			t.Errorf("%s: the nodes get %s, want %s", setting.Key, got, value)
		}

		for _, name := range transportkind.Networked() {
			byAxis.Transport = name
			refused := strings.Contains(fmt.Sprint(byAxis.Validate()), "unless transport is")
			if want := !slices.Contains(setting.Transports, name); refused != want {
				t.Errorf("%s with transport %s: got refused = %v, want %v", setting.Key, name, refused, want)
			}
		}

		byAxis.Nodes = 1
		if byAxis.Unused(setting.Key) == "" {
			t.Errorf("%s counts as effective with one node", setting.Key)
		}
	}
}

// Without its default, an arm that sets a limit to the default would seem to differ from an arm that omits the limit.
func TestEachRaftLimitGetsItsDefault(t *testing.T) {
	limits := reflect.ValueOf(withRaftDefaults(server.RaftLimits{}))
	for _, field := range reflect.VisibleFields(limits.Type()) {
		if field.Type.Kind() == reflect.Int && limits.FieldByName(field.Name).IsZero() {
			t.Errorf("withRaftDefaults does not set %s", field.Name)
		}
	}
}

func TestTuningAxesSetTheNodeConfiguration(t *testing.T) {
	s := Default()
	for _, axis := range []string{"transport=quic", "append_streams=4", "heartbeat_datagrams=true", "quic_fec=true"} {
		if err := s.Axis(axis); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Validate(); err != nil {
		t.Fatal(err)
	}
	if o := ClusterOptions(s, "", "").Config; o.AppendStreams != 4 || !o.HeartbeatDatagrams || !o.FEC {
		t.Errorf("got node configuration %+v, want 4 append streams, heartbeat datagrams and FEC", o)
	}

	text, err := Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	if reparsed, err := Parse("again", text); err != nil || reparsed.Tuning != s.Tuning {
		t.Errorf("got tuning %+v and error %v, want the original tuning after parsing\n%s", reparsed.Tuning, err, text)
	}

	tcpScenario := Default()
	if err := tcpScenario.Axis("congestion=reno,cubic"); err != nil {
		t.Fatal(err)
	}

	arms, err := Arms(tcpScenario)
	if err != nil || len(arms) != 2 || ClusterOptions(arms[0].Scenario, "", "").Config.Congestion != "reno" {
		t.Errorf("got arms %+v and error %v, want two arms, the first with congestion control reno", arms, err)
	}
}

func TestCompressionCombinesWithEveryStack(t *testing.T) {
	for text, want := range map[string][]bool{
		"compression: true\naxes: {stack: [tls, quic/fec]}":          {true, true},
		"axes: {compression: [false, true], stack: [tls, quic/fec]}": {false, false, true, true},
	} {
		s, err := Parse("stacks", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		arms, err := Arms(s)
		var got []bool
		for _, arm := range arms {
			got = append(got, ClusterOptions(arm.Scenario, "", "").Config.Compression)
		}
		if err != nil || !slices.Equal(got, want) || s.Unused("compression") != "" {
			t.Errorf("%q: got %v, error %v and the note %q, want %v", text, got, err, s.Unused("compression"), want)
		}
	}
}

// A setting that the chosen transport does not support is rejected, and the error names the setting.
func TestUnsupportedTuningIsRejected(t *testing.T) {
	for axes, field := range map[string]string{
		"transport=quic congestion=cubic":             "congestion",
		"transport=tcp congestion=a/b":                "congestion",
		"transport=tls append_streams=2":              "append_streams",
		"transport=quic append_streams=9":             "append_streams",
		"transport=tcp heartbeat_datagrams=true":      "heartbeat_datagrams",
		"transport=tls quic_fec=true":                 "quic_fec",
		"placement=inproc transport=quic":             "",
		"transport=quic append_streams=-1":            "append_streams",
		"transport=tls,quic heartbeat_datagrams=true": "heartbeat_datagrams",
	} {
		s := Default()
		for axis := range strings.FieldsSeq(axes) {
			if placement, ok := strings.CutPrefix(axis, "placement="); ok {
				s.Placement = placement
				s.AppendStreams = 2
				field = "placement"
			} else if err := s.Axis(axis); err != nil {
				t.Fatal(err)
			}
		}
		_, err := Arms(s)
		if err == nil || !strings.Contains(err.Error(), field+" is ") {
			t.Errorf("%s: got %v, want an error about %s", axes, err, field)
		}
	}
}
