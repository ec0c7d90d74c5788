package scenario

import (
	"reflect"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/server"
)

// Every string key either lists its allowed values in a "choice" struct tag, or is listed here as free text.
func TestEveryTextKeyIsChoiceOrFreeText(t *testing.T) {
	for structType, freeTextKeys := range map[reflect.Type]string{
		reflect.TypeFor[Scenario](): "axes conns description from kind leader lost_region maintenance name " +
			"node program sizes system thresholds to vars",
		reflect.TypeFor[server.Config](): "admin admin_cert_file admin_hosts admin_key_file admin_listen " +
			"admin_token_env admin_token_file client client_cert_file client_key_file client_listen cluster data_dir " +
			"name password_env password_file path peer peer_listen tls_dir",
	} {
		if got := strings.Join(choice.Untagged(structType), " "); got != freeTextKeys {
			t.Errorf("%v: got these keys without a choice tag:\n%s\nwant only the free-text keys:\n%s", structType, got,
				freeTextKeys)
		}
	}
}

func TestAxesAcceptAnyCase(t *testing.T) {
	testedKeys := map[string]bool{}
	for _, axis := range []string{
		"transport=tcp,quic", "log=pebble,segments", "machine=pebble,null", "sync=fsync,none", "tracing=on,off",
		"durability=fsync,mem", "stack=tls/cubic/rto=10ms,quic/datagrams,quic/fec", "schedule=const,poisson",
		"key_dist=uniform,zipfian", "congestion=cubic,reno", "link.profile=zones,wifi", "disk_stall_max=off,1s",
		"routing=leader,all", "system=raftmark,floor", "node.reads=index,lease",
	} {
		key, values, _ := strings.Cut(axis, "=")
		testedKeys[key] = true
		firstValue, _, _ := strings.Cut(values, ",")
		for _, values := range []string{values, firstValue} {
			lowercaseScenario := Default()
			uppercaseScenario := Default()
			if err := lowercaseScenario.Axis(key + "=" + values); err != nil {
				t.Fatal(err)
			}
			uppercaseValues := strings.ReplaceAll(strings.ToUpper(values), "1S", "1s") // units are case-sensitive
			if err := uppercaseScenario.Axis(key + "=" + uppercaseValues); err != nil ||
				!reflect.DeepEqual(uppercaseScenario, lowercaseScenario) {
				t.Errorf("%s=%s: got scenario %+v and error %v, want %+v", key, uppercaseValues, uppercaseScenario, err,
					lowercaseScenario)
			}
		}
	}

	for key, target := range setters(&Scenario{}) {
		if _, isText := target.(*string); isText && !testedKeys[key] && key != "load.maintenance" &&
			key != "program" && key != "load.conns" && key != AxisLeader && key != AxisLostRegion {
			t.Errorf("the axis %s is missing from this test", key)
		}
	}
}

func TestFileAcceptsChoicesInAnyCase(t *testing.T) {
	const file = "name: Mine\nplacement: PROCESS\nlog: SEGMENTS\nload: {key_dist: ZIPFIAN}\n" +
		"faults: [{kind: LEADER-KILL}]\nnode: {reads: LEASE}\naxes: {transport: [TCP, QUIC], rate: [1K]}\n"
	got, err := Parse("upper.yaml", []byte(file))
	want, wantErr := Parse("lower.yaml", []byte(strings.NewReplacer("mine", "Mine", "1k", "1K").Replace(
		strings.ToLower(file))))
	if err != nil || wantErr != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("uppercase file: got %+v and error %v, want %+v and error %v", got, err, want, wantErr)
	}
	if arms, err := Arms(got); err != nil || got.Name != "Mine" || arms[0].Name != "rate=1K,transport=tcp" {
		t.Errorf("got arms %+v and error %v, want lowercase transport values, and the scenario name and rate unit unchanged",
			arms, err)
	}
	got.Axes["transport"] = []string{"tcp", "TCP"}
	if _, err := Arms(got); err == nil || !strings.Contains(err.Error(), "listed once") {
		t.Errorf("values tcp and TCP: got %v, want an error about the duplicate", err)
	}
}

func TestFreeTextKeepsItsCase(t *testing.T) {
	s := Default()
	for _, key := range []string{"vars.mode", "node.tls_dir", "load.maintenance"} {
		if err := s.Axis(key + "=Big,big"); err != nil || s.Axes[key][0] != "Big" {
			t.Errorf("axis %s: got values %v and error %v, want their case preserved", key, s.Axes[key], err)
		}
	}
}

func TestNodeConfigurationAcceptsChoicesInAnyCase(t *testing.T) {
	c, err := server.ParseConfig([]byte("cluster: Mine\ntransport: QUIC\nmachine: MyStore\nsync: None\n" +
		"disk_faults: [{op: SYNC, action: Error, error: eio, path: Log}]\n"))
	if err != nil {
		t.Fatal(err)
	}
	rule := c.DiskFaults[0]
	got := []string{c.Cluster, c.Transport, c.Machine, string(c.Sync), string(rule.Op), rule.Error, rule.Path}
	if want := "Mine quic MyStore none sync EIO Log"; strings.Join(got, " ") != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestBooleanValuesKeepTheirSpellingInArmNames(t *testing.T) {
	for _, axis := range []string{
		"batching=ON,OFF", "disconnect_hints=True,False", "node.heartbeat_datagrams=False,True",
	} {
		s := Default()
		s.Axes = nil
		if err := s.Axis(axis); err != nil {
			t.Fatal(err)
		}
		want, _, _ := strings.Cut(axis, ",")
		if arms, err := expand(s); err != nil || arms[0].Name != want {
			t.Errorf("got arms %+v and error %v, want a first arm named %s", arms, err, want)
		}
	}
}

func TestErrorsShowValuesAsTyped(t *testing.T) {
	for _, line := range []string{
		"system: X", "placement: X", "transport: X", "log: X", "sync: X", "machine: X", "tracing: X", "congestion: X",
		"load: {schedule: X}", "load: {key_dist: X}", "faults: [{kind: X}]", "course: {kind: X}", "axes: {stack: [X]}",
		"axes: {system: [X]}", "placement: netns\nlink: {profile: X}",
	} {
		_, err := Parse("a.yaml", []byte("name: a\n"+strings.Replace(line, "X", "MyDB.yaml", 1)))
		if err == nil || !strings.Contains(err.Error(), `"MyDB.yaml"`) {
			t.Errorf("%s: got error %v, want an error that quotes the value in its original case", line, err)
		}
	}
}

func TestListedChoicesAreNormalized(t *testing.T) {
	s := Default()
	s.Faults = make([]FaultPlan, 1)
	for field, names := range map[*string][]string{
		&s.Placement:      placementNames(),
		&s.Link.Profile:   profileNames(),
		&s.Faults[0].Kind: faultkind.Names(),
	} {
		for _, name := range names {
			*field = strings.ToUpper(name)
			s.normalizeFields()
			if *field != name {
				t.Errorf("got %s, want %s", *field, name)
			}
		}
	}

	s = Default()
	s.Axes = map[string][]string{"system": {"ETCD", "Mine"}}
	if got := s.matchSystems("etcd", "Mine").Axes["system"]; got[0] != "etcd" || got[1] != "Mine" {
		t.Errorf("got system names %v, want them spelled as in the arguments of matchSystems", got)
	}
}
