package server

import (
	"reflect"
	"slices"
	"testing"
	"time"
)

// The test gives each limit a distinct value, and looks for that value in the options of the components. A setting that
// reaches no component would have no effect.
func TestSettingsReachComponentOptions(t *testing.T) {
	c := validConfig("d").WithDefaults()
	enforcedByNode := []string{"KeyBytesMax", "ValueBytesMax", "KeysMax"} // the node enforces these itself
	setDistinctValues(&c.Raft, 1000)
	setDistinctValues(&c.Client, 2000)
	o := c.replicaOptions()
	checkPassedToComponents(t, c.Raft, []string{"AwaitLeaderSync"}, o.Core, o)
	if o.Core.ApplyUnsynced || !validConfig("d").WithDefaults().replicaOptions().Core.ApplyUnsynced {
		t.Error("ApplyUnsynced: want false if AwaitLeaderSync is set, and true by default")
	}

	checkPassedToComponents(t, c.Client, enforcedByNode, c.respOptions())

	c.FEC = true
	c.DeadPeerTimeout = time.Second
	c.Congestion = "bbr"
	c.AppendStreams = 3
	c.HeartbeatDatagrams = true
	c.Insecure = true
	c.TickInterval = time.Minute
	c.DiskStallMax = 5
	c.LogBytesMax = 6
	c.TraceOneIn = 7
	if got := c.transportOptions(); got.DeadPeerTimeout != time.Second || got.Congestion != "bbr" ||
		!got.FEC ||
		got.AppendStreams != 3 || !got.HeartbeatDatagrams || !got.Insecure || got.Cluster != c.Cluster || got.Self != c.Node {
		t.Errorf("got the transport options %+v, want the configured values", got)
	}
	if got := c.replicaOptions(); got.TickInterval != time.Minute || got.DiskStallMax != 5 || got.LogBytesMax != 6 ||
		got.TraceOneIn != 7 {
		t.Errorf("got the replica options %+v, want the configured values", got)
	}
}

func TestRoundTripMaxIsDerivedFromElectionTimeout(t *testing.T) {
	for electionMin, want := range map[time.Duration]time.Duration{
		150 * time.Millisecond: time.Second,
		2 * time.Second:        2 * time.Second,
		time.Minute:            3 * time.Second,
	} {
		if got := (Config{ElectionMin: electionMin}).transportOptions().RoundTripMax; got != want {
			t.Errorf("election_min %v: RoundTripMax %v, want %v", electionMin, got, want)
		}
	}
}

// setDistinctValues assigns consecutive values, starting at first, to the integer fields of a struct, and sets its
// boolean fields to true.
func setDistinctValues(structPtr any, first int64) {
	for i, v := 0, reflect.ValueOf(structPtr).Elem(); i < v.NumField(); i++ {
		if f := v.Field(i); f.Kind() == reflect.Bool {
			f.SetBool(true)
		} else {
			f.SetInt(first + int64(i))
		}
	}
}

// checkPassedToComponents checks that each field of settings has the same value in one of componentOptions. The fields
// listed in enforcedByNode must not appear in any of componentOptions.
func checkPassedToComponents(t *testing.T, settings any, enforcedByNode []string, componentOptions ...any) {
	t.Helper()
	v := reflect.ValueOf(settings)
	for i := range v.NumField() {
		name := v.Type().Field(i).Name
		reachesComponent := slices.ContainsFunc(componentOptions, func(options any) bool {
			got := reflect.ValueOf(options).FieldByName(name)
			return got.IsValid() && got.CanConvert(v.Field(i).Type()) &&
				got.Convert(v.Field(i).Type()).Interface() == v.Field(i).Interface()
		})
		if reachesComponent == slices.Contains(enforcedByNode, name) {
			t.Errorf("setting %s reaches a component: got %t, want %t", name, reachesComponent, !reachesComponent)
		}
	}
}
