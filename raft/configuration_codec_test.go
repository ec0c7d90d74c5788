package raft_test

import (
	"encoding/hex"
	"errors"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/allocation"
	"github.com/raftmark/raftmark/raft"
)

// Stored logs, stored snapshots and servers that run other releases depend on these exact bytes.
func TestConfigurationEncodingIsStable(t *testing.T) {
	c := raft.Configuration{
		LastID: 300,
		Members: []raft.Member{
			{ID: 1, Voter: true, Outgoing: true, Priority: 2, Address: "a:1"}, {ID: 200, Learner: true, Outgoing: true},
		},
	}
	const want = "01ac0202" + "01030203613a31" + "c801060000"
	if got := hex.EncodeToString(c.AppendTo(nil)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	c.ClusterID = 0x0102030405060708
	wantWithClusterID := "02" + "0807060504030201" + want[2:]
	if got := hex.EncodeToString(c.AppendTo(nil)); got != wantWithClusterID {
		t.Errorf("with a cluster ID: got %s, want %s", got, wantWithClusterID)
	}
}

// randomConfiguration returns a random valid configuration.
func randomConfiguration(rng *rand.Rand) raft.Configuration {
	var c raft.Configuration
	id := raft.NodeID(0)
	for range 1 + rng.IntN(9) {
		id += 1 + raft.NodeID(rng.Uint64N(1<<rng.IntN(50)))
		m := raft.Member{ID: id, Priority: uint8(rng.IntN(256)), Address: strings.Repeat("x", rng.IntN(40))}
		switch kind := rng.IntN(4); {
		case kind < 2 || len(c.Members) == 0:
			m.Voter = true
			m.Outgoing = kind == 1
		case kind == 2:
			m.Learner, m.Outgoing = true, rng.IntN(2) == 0
		default:
			m.Outgoing = true
		}
		c.Members = append(c.Members, m)
	}

	c.LastID = id + raft.NodeID(rng.Uint64N(3))
	c.ClusterID = rng.Uint64() * rng.Uint64N(2)
	return c
}

func TestConfigurationsRoundTrip(t *testing.T) {
	rng := rand.New(rand.NewPCG(13, 14))
	for range 5000 {
		want := randomConfiguration(rng)
		got, err := raft.DecodeConfiguration(want.AppendTo([]byte("before"))[len("before"):])
		if err != nil || !got.Equal(want) {
			t.Fatalf("got %+v (%v), want %+v", got, err, want)
		}
	}
}

func TestDecodeConfigurationRejectsMalformedInput(t *testing.T) {
	validInput := raft.NewConfiguration(1, 2, 3).AppendTo(nil)
	for _, c := range []struct{ name, hex, want string }{
		{"empty input", "", "truncated"},
		{"version 0", "000000", "version 0, want 1 or 2"},
		{"version 3", "030000", "version 3, want 1 or 2"},
		{"version 2 without a cluster ID", "0200000000000000000000", "without a cluster ID"},
		{"too many members", "014141", "65 members, at most 64"},
		{"64-bit count", "0101ffffffffffffffffff01", "members, at most 64"},
		{"count overflows 64 bits", "0101ffffffffffffffffff7f", "truncated"},
		{"missing members", "010303010100", "truncated"},
		{"unknown flag", "010101" + "01080000", "flags 0x8"},
		{"address longer than the input", "010101" + "01010002" + "61", "truncated"},
		{"64-bit address length", "010101" + "010100" + "ffffffffffffffffff01", "truncated"},
		{"bytes after the last member", "010101" + "01010000" + "ff", "1 bytes after the last member"},
		{"out of order", "010202" + "02010000" + "01010000", "1 after 2"},
		{"no voter", "010101" + "01040000", "none of the 1 is a voter"},
		{"ID above LastID", "010101" + "02010000", "LastID: 1 is below the member 2"},
	} {
		src, err := hex.DecodeString(c.hex)
		if err != nil {
			t.Fatal(err)
		}
		got, err := raft.DecodeConfiguration(src)
		if !errors.Is(err, raft.ErrConfigurationEncoding) || !strings.Contains(err.Error(), c.want) || len(got.Members) > 0 {
			t.Errorf("%s: got configuration %v and error %v, want ErrConfigurationEncoding containing %q", c.name, got, err,
				c.want)
		}
	}

	for n := range validInput {
		if _, err := raft.DecodeConfiguration(validInput[:n]); !errors.Is(err, raft.ErrConfigurationEncoding) {
			t.Errorf("input truncated to %d of %d bytes: got %v, want ErrConfigurationEncoding", n, len(validInput), err)
		}
	}
}

func FuzzDecodeConfiguration(f *testing.F) {
	rng := rand.New(rand.NewPCG(15, 16))
	for range 20 {
		f.Add(randomConfiguration(rng).AppendTo(nil))
	}

	f.Add([]byte{})
	f.Add([]byte{1, 0, 0})
	f.Add([]byte{1, 1, 1, 1, 1, 0, 0xff, 0xff, 0xff, 0xff, 0x0f})
	f.Fuzz(func(t *testing.T, src []byte) {
		var c raft.Configuration
		var err error
		allocation.AtMost(t, 2*len(src)+allocation.Slack, func() { c, err = raft.DecodeConfiguration(src) })
		if err != nil {
			if !errors.Is(err, raft.ErrConfigurationEncoding) || len(c.Members) > 0 {
				t.Fatalf("got configuration %v and error %v, want ErrConfigurationEncoding and no members", c, err)
			}
			return
		}
		if err := c.Validate(); err != nil {
			t.Fatalf("decoded configuration %+v is invalid: %v", c, err)
		}

		// Varints have non-canonical forms, so the bytes need not round-trip, but the value must.
		encoded := c.AppendTo(nil)
		if decoded, err := raft.DecodeConfiguration(encoded); err != nil || !decoded.Equal(c) || len(encoded) > len(src) {
			t.Fatalf("round trip of %+v: got %+v (%v)", c, decoded, err)
		}
		if c.IsVoter(math.MaxUint64) && c.LastID != math.MaxUint64 {
			t.Fatalf("configuration %+v has a member ID above LastID", c)
		}
	})
}
