package server

import (
	"reflect"
	"testing"
)

// FuzzConfig parses arbitrary text as a configuration file. Parsing must not panic, and an accepted configuration must
// survive a round trip.
func FuzzConfig(f *testing.F) {
	f.Add([]byte("cluster: c\nnode: 1\npeers:\n  1: 127.0.0.1:7001 127.0.0.1:6001\nreads: lease\nlease: 100ms\n"))
	f.Add([]byte("node: 18446744073709551615\nlog_bytes_max: 4GiB\ndisk_reserve: off\nraft: {message_entries_max: 9}\n"))
	f.Add([]byte("a: &a [*a]\n"))
	f.Add([]byte("? {}\n: - !!binary =\n"))
	if defaults, err := (Config{Cluster: "c", Node: 1, DataDir: "/d"}).WithDefaults().Encode(); err == nil {
		f.Add(defaults)
	}

	f.Fuzz(func(t *testing.T, text []byte) {
		c, err := ParseConfig(text)
		if err != nil {
			return
		}
		_ = c.WithDefaults().Validate() // may fail, but must not panic
		encoded, err := c.Encode()
		if err != nil {
			t.Fatalf("%+v cannot be encoded: %v", c, err)
		}
		decoded, err := ParseConfig(encoded)
		if err != nil && len(encoded) > 3 { // an empty configuration, encoded as "{}", may be rejected
			t.Fatalf("cannot parse the encoded configuration %q: %v", encoded, err)
		}
		if err == nil && !reflect.DeepEqual(decoded, c) {
			t.Errorf("round trip changed %+v to %+v; encoded as\n%s", c, decoded, encoded)
		}
	})
}
