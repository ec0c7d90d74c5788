package server

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// A setting that reaches no part would have no effect.
func TestSettingsReachTheirParts(t *testing.T) {
	var c Config
	replicaOptions := func() []any {
		c := c
		c.TickInterval = cmp.Or(c.TickInterval, DefaultTickInterval) // the election timeouts are divided by it
		return []any{c.replicaOptions(), c.core()}
	}

	// The node uses these settings itself, or passes them on under another name.
	usedByNode := strings.Fields(`Node DataDir AdoptCopiedDir Join PeerListen ClientListen AdminListen
		ClientTLS ClientCertFile ClientKeyFile PasswordFile PasswordEnv
		AdminTLS AdminCertFile AdminKeyFile AdminTokenFile AdminTokenEnv
		Transport TLSDir LogStorage Sync Machine Reads Lease Heartbeat ElectionMin ElectionMax
		DiskReserve WALPrimeBytes StateCacheBytes BlockCacheBytes EnableFaults OwnsProcess PeersAreLocal`)
	checkSettingsReach(t, &c, usedByNode, func() []any { return append(replicaOptions(), c.transportOptions()) })
	checkSettingsReach(t, &c.Tuning, nil, func() []any { return []any{c.transportOptions()} })
	checkSettingsReach(t, &c.Raft, []string{"AwaitLeaderSync", "NoLeaderReturn"}, replicaOptions)
	checkSettingsReach(t, &c.Client, []string{"KeyBytesMax", "ValueBytesMax", "KeysMax"},
		func() []any { return []any{c.respOptions()} })
}

func TestAwaitLeaderSyncDisablesApplyUnsynced(t *testing.T) {
	for _, await := range []bool{false, true} {
		c := Config{Raft: RaftLimits{AwaitLeaderSync: await}}.WithDefaults()
		if got := c.core().ApplyUnsynced; got == await {
			t.Errorf("AwaitLeaderSync = %v: got ApplyUnsynced = %v", await, got)
		}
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

// checkSettingsReach sets one field of *settings at a time, and looks for its value under the same name in the result
// of partOptions. It skips the fields in exempt.
func checkSettingsReach(t *testing.T, settings any, exempt []string, partOptions func() []any) {
	t.Helper()
	for field, setting := range reflect.ValueOf(settings).Elem().Fields() {
		if !field.IsExported() || slices.Contains(exempt, field.Name) {
			continue
		}

		switch {
		case setting.CanInt():
			setting.SetInt(12345)
		case setting.CanUint():
			setting.SetUint(12345)
		case setting.Kind() == reflect.Bool:
			setting.SetBool(true)
		case setting.Kind() == reflect.String:
			setting.SetString("value")
		default:
			continue // a group of settings, a list or a Go value
		}

		if !slices.ContainsFunc(partOptions(), func(options any) bool {
			got := reflect.ValueOf(options).FieldByName(field.Name)
			return got.IsValid() && got.CanConvert(field.Type) && got.Convert(field.Type).Equal(setting)
		}) {
			t.Errorf("setting %s reaches no part: assign it in part_options.go, or exempt it here", field.Name)
		}
		setting.Set(reflect.Zero(field.Type))
	}
}
