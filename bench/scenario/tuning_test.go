package scenario

import (
	"reflect"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/server"
)

// TransportConfig assigns the fields one by one, so a new field of Tuning needs a line there.
func TestEachTuningKeyReachesTheNodes(t *testing.T) {
	s := Default()
	s.Tuning = Tuning{Congestion: "reno", AppendStreams: 4, HeartbeatDatagrams: true, FEC: true}
	tuning := reflect.ValueOf(s.Tuning)
	config := reflect.ValueOf(ClusterOptions(s, "", "").Config)
	for _, field := range reflect.VisibleFields(tuning.Type()) {
		want := tuning.FieldByName(field.Name)
		if want.IsZero() {
			t.Errorf("this test does not set Tuning.%s", field.Name)
		}
		if got := config.FieldByName(field.Name); !got.IsValid() || !got.Equal(want) {
			t.Errorf("got Config.%s = %v, want %v", field.Name, got, want)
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
		for _, axis := range strings.Fields(axes) {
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
