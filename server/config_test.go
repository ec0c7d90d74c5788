package server

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/transportkind"
)

func validConfig(dir string) Config {
	return Config{
		Cluster: "test",
		Node:    1,
		DataDir: dir,
		Peers: map[raft.NodeID]Peer{
			1: {Peer: "127.0.0.1:7101", Client: "127.0.0.1:7001", Admin: "127.0.0.1:7201"},
			2: {Peer: "127.0.0.1:7102", Client: "127.0.0.1:7002", Admin: "127.0.0.1:7202"},
		},
	}
}

func TestValidationErrorReportsFieldValueAndLimit(t *testing.T) {
	if err := validConfig("d").WithDefaults().Validate(); err != nil {
		t.Fatalf("the valid configuration: %v", err)
	}
	for _, c := range []struct {
		name   string
		mutate func(*Config)
		want   []string
	}{
		{"no nodes", func(c *Config) { c.Peers = nil }, []string{"peers: 0 nodes, want 1 to 15"}},
		{"no id", func(c *Config) { c.Node = 0 }, []string{"node: 0, want at least 1"}},
		{"not among the peers", func(c *Config) { c.Node = 7 }, []string{"node: 7 is not one of the peers [1 2]"}},
		{"no data directory", func(c *Config) { c.DataDir = "" }, []string{"data_dir: empty"}},
		{"slash in cluster name", func(c *Config) { c.Cluster = "a/b" }, []string{`cluster: "a/b"`}},
		{"heartbeat interval too long", func(c *Config) { c.Heartbeat = 150 * time.Millisecond },
			[]string{"heartbeat: 150ms, want less than election_min 150ms"}},
		{"heartbeat interval below one tick", func(c *Config) { c.Heartbeat = time.Millisecond },
			[]string{"heartbeat: 1ms, want at least tick_interval 5ms"}},
		{"negative heartbeat", func(c *Config) { c.Heartbeat = -1 }, []string{"heartbeat: -1ns, want more than 0"}},
		{"election_max below election_min", func(c *Config) { c.ElectionMax = 100 * time.Millisecond },
			[]string{"election_max: 100ms, want election_min 150ms to 1m0s"}},
		{"tick interval too short", func(c *Config) { c.TickInterval = time.Microsecond },
			[]string{"tick_interval: 1µs, want 1ms to 1s"}},
		{"disk stall limit below one tick", func(c *Config) { c.DiskStallMax = StallLimit(time.Millisecond) },
			[]string{"disk_stall_max: 1ms, want at least tick_interval 5ms, or off"}},
		{"unknown transport", func(c *Config) { c.Transport = "pigeon" },
			[]string{`transport: "pigeon", want one of ` + strings.Join(transportkind.All(), ", ")}},
		{"mem transport without PeerTransport", func(c *Config) { c.Transport = TransportMem },
			[]string{"transport: mem works within one process only"}},
		{"no certificates", func(c *Config) { c.Transport = TransportQUIC },
			[]string{"tls_dir: empty, want a certificate directory when transport is quic"}},
		{"durable state, log in memory", func(c *Config) {
			c.LogStorage = StorageMem
			c.Machine = MachinePebble
		},
			[]string{"machine: pebble needs a durable log"}},
		{"unknown sync mode", func(c *Config) { c.Sync = "maybe" }, []string{`sync: "maybe", want one of fsync, none`}},
		{"wildcard listen addresses", func(c *Config) {
			c.ClientListen = "0.0.0.0:7001"
			c.AdminListen = ":7201"
		},
			[]string{`client_listen: "0.0.0.0:7001", want a loopback`, `admin_listen: ":7201", want host:port`}},
		{"duplicate address", func(c *Config) { c.Peers[2] = Peer{Peer: "127.0.0.1:7101"} },
			[]string{`peers.2.peer: "127.0.0.1:7101" is also peers.1.peer`}},
		{"no peer address", func(c *Config) { c.Peers[2] = Peer{} }, []string{"peers.2.peer: empty, want host:port"}},
		{"port out of range", func(c *Config) { c.Peers[2] = Peer{Peer: "127.0.0.1:70000"} },
			[]string{`peers.2.peer: "127.0.0.1:70000", want a port from 0 to 65535`}},
		{"negative client limits", func(c *Config) {
			c.Client.KeysMax = -1
			c.Client.RequestTimeout = -1
		},
			[]string{"client.keys_max: -1, want 1 to 16384", "client.request_timeout: -1ns"}},
		{"limits on unread replies", func(c *Config) {
			c.Client.UnreadBytesMax = BytesOff
			c.Client.UnreadBytesAllMax = 1 << 40
		}, []string{
			"client.unread_bytes_max: off, want 64KiB to 1GiB",
			"client.unread_bytes_all_max: 1024GiB, want client.unread_bytes_max off to 16GiB",
		}},
		{"negative trace sampling rate", func(c *Config) { c.TraceOneIn = -2 },
			[]string{"trace_one_in: -2, want at least 1"}},
		{"negative Raft limit", func(c *Config) { c.Raft.InflightMessagesMax = -1 },
			[]string{"raft: InflightMessagesMax: -1; want at least 1"}},
		{"messages longer than a frame", func(c *Config) { c.Raft.MessageBytesMax = 32 << 20 },
			[]string{"raft.message_bytes_max: 33554432, want at most 8388608"}},
		{"TCP-only option", func(c *Config) {
			c.Transport = TransportQUIC
			c.TLSDir = "d"
			c.Congestion = "cubic"
		},
			[]string{`congestion: "cubic", want the default unless transport is tcp`}},
		{"QUIC-only options", func(c *Config) {
			c.AppendStreams = 2
			c.HeartbeatDatagrams = true
		},
			[]string{"append_streams: 2, want 1 unless transport is quic", "heartbeat_datagrams: true"}},
		{"dead peer timeout too long", func(c *Config) { c.DeadPeerTimeout = time.Hour },
			[]string{"dead_peer_timeout: 1h0m0s, want 20ms to 1m0s"}},
		{"several errors", func(c *Config) {
			c.DataDir = ""
			c.Transport = "x"
			c.Heartbeat = time.Hour
		},
			[]string{"data_dir", "transport", "heartbeat"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			config := validConfig("d")
			c.mutate(&config)
			err := config.WithDefaults().Validate()
			for _, want := range c.want {
				if err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("got %v, want an error containing %q", err, want)
				}
			}
		})
	}
}

// PeerListener replaces the peer address. Validate reports the options that conflict with PeerListener, before any disk
// access.
func TestPeerListenerReplacesPeerAddress(t *testing.T) {
	l := listen(t)
	defer func() { _ = l.Close() }()
	c := Config{Node: 4, DataDir: "d", Join: true, PeerListener: l}.WithDefaults()
	if err := c.Validate(); err != nil || c.PeerListen != l.Addr().String() {
		t.Errorf("got %q, %v, want %v", c.PeerListen, err, l.Addr())
	}
	c.Congestion = "cubic"
	c.PeerListener = brokenListener{l}
	err := c.Validate()
	for _, want := range []string{`congestion: "cubic", want none with PeerListener`, "want a *net.TCPListener"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// Client limits that pass validation must also be accepted by the client port, which opens only after the storage.
func TestMaximumClientLimitsAreAcceptedByClientPort(t *testing.T) {
	c := validConfig("d")
	c.Client.KeysMax = keysLimit
	c.Client.KeyBytesMax = keyBytesLimit
	c.Client.ValueBytesMax = valueBytesLimit
	c = c.WithDefaults()
	if err := c.Validate(); err != nil {
		t.Fatal(err)
	}
	if err := c.respOptions().WithDefaults().Validate(); err != nil {
		t.Error(err)
	}
}

func TestConfigRoundTrips(t *testing.T) {
	want := validConfig("/data/1").WithDefaults()
	if want.TraceOneIn != replica.TraceOneInDefault {
		t.Errorf("TraceOneIn = %d, want the default filled in", want.TraceOneIn)
	}

	want.Logger = nil
	want.Raft.InflightMessagesMax = 7
	text, err := want.Encode()
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(text), "heartbeat: 50ms") {
		t.Errorf("durations are not encoded as text:\n%s", text)
	}

	file := filepath.Join(t.TempDir(), "node.yaml")
	if err := os.WriteFile(file, text, 0o644); err != nil {
		t.Fatal(err)
	}

	got, err := ReadConfig(file)
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("YAML: got %+v, want %+v", got, want)
	}

	asJSON, err := json.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}

	var decoded Config
	if err := json.Unmarshal(asJSON, &decoded); err != nil || !reflect.DeepEqual(decoded, want) {
		t.Errorf("JSON: got %+v, %v, want %+v", decoded, err, want)
	}
}

func TestConfigFileAcceptsVersionOne(t *testing.T) {
	if c, err := ParseConfig([]byte("version: 1\nnode: 2\nheartbeat: 20ms\n")); err != nil || c.Node != 2 ||
		c.Heartbeat != 20*time.Millisecond {
		t.Errorf("got %+v, %v, want node 2 and a heartbeat of 20ms", c, err)
	}
	// Encode omits the version key, so that older releases, which reject that key, can read the file.
	if text, err := (Config{Node: 2}).Encode(); err != nil || strings.Contains(string(text), "version") {
		t.Errorf("got %s, %v, want no version", text, err)
	}
}

func TestConfigFileErrorsAreOneLine(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"unknown key", "node: 1\nhartbeat: 5ms\n", "hartbeat"},
		{"wrong type", "node: one\n", `line 1: node: "one", want a whole number`},
		{"duration without unit", "heartbeat: fast\n", "fast"},
		{"fraction", "node: 1\nappend_streams: 2.5\n", "line 2: append_streams: 2.5, want a whole number"},
		{"empty", "", "empty"},
		{"not YAML", "a: [", ""},
		{"newer version", "version: 2\nnodes: 1\n", "version: found 2, this raftmark reads version 1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := ParseConfig([]byte(c.text))
			if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
				t.Errorf("got %q, want one line with %q", err, c.want)
			}
		})
	}
}

// TCP retransmits a lost segment after 200ms at the earliest. That delay must not look like a dead peer.
func TestDefaultDeadPeerTimeoutOutlastsALostSegment(t *testing.T) {
	for electionMin, want := range map[time.Duration]time.Duration{
		0:                      500 * time.Millisecond,
		10 * time.Millisecond:  500 * time.Millisecond,
		300 * time.Millisecond: 600 * time.Millisecond,
		electionLimit:          transport.DeadPeerTimeoutLimit,
	} {
		c := validConfig("d")
		c.ElectionMin = electionMin
		if got := c.WithDefaults().DeadPeerTimeout; got != want {
			t.Errorf("election_min %v: dead_peer_timeout %v, want %v", electionMin, got, want)
		}
	}
}

func TestDurationsAreRoundedToTicks(t *testing.T) {
	c := validConfig("d")
	c.TickInterval = 10 * time.Millisecond
	c.Heartbeat = 44 * time.Millisecond
	c.ElectionMin = 100 * time.Millisecond
	c.ElectionMax = 255 * time.Millisecond
	core := c.WithDefaults().core()
	if core.HeartbeatTicks != 4 || core.ElectionTicksMin != 10 || core.ElectionTicksMax != 26 {
		t.Errorf("got heartbeat %d, election timeout %d..%d ticks; want 4 and 10..26", core.HeartbeatTicks,
			core.ElectionTicksMin, core.ElectionTicksMax)
	}
}

// Followers use the election timeout rounded to ticks, so the rounded value bounds the lease.
func TestLeaseIsLimitedByRoundedElectionTimeout(t *testing.T) {
	for _, c := range []struct {
		electionMin, lease time.Duration
		ok                 bool
	}{
		{154 * time.Millisecond, 130 * time.Millisecond, true},
		{154 * time.Millisecond, 134 * time.Millisecond, false},
		{146 * time.Millisecond, 130 * time.Millisecond, true},
		{146 * time.Millisecond, 131 * time.Millisecond, false},
	} {
		config := validConfig("d")
		config.Reads = ReadsLease
		config.Lease = c.lease
		config.TickInterval = 10 * time.Millisecond
		config.ElectionMin = c.electionMin
		err := config.WithDefaults().Validate()
		if (err == nil) != c.ok || (err != nil && !strings.Contains(err.Error(), "130ms")) {
			t.Errorf("election_min %v, lease %v: got %v, want an error only for a lease above 130ms", c.electionMin, c.lease,
				err)
		}
	}
}

func TestStartRefusesDirectoryOfAnotherCluster(t *testing.T) {
	dir := t.TempDir()
	claim, err := storage.NewClaim(storage.Options{Dir: dir, Cluster: "other", Node: 1})
	if err != nil {
		t.Fatal(err)
	}
	if err := claim.Close(); err != nil {
		t.Fatal(err)
	}
	_, err = Start(validConfig(dir))
	if !IsConfig(err) || !strings.Contains(err.Error(), `found "other", want "test"`) {
		t.Errorf("got %v, want a configuration error that names both clusters", err)
	}
}

func TestSnakeCaseConversion(t *testing.T) {
	for in, want := range map[string]string{
		"SyncP99":          "sync_p99",
		"MessagesIn":       "messages_in",
		"EntriesAWriteP50": "entries_a_write_p50",
		"DialsFailed":      "dials_failed",
		"PID":              "pid",
		"HTTPPort":         "http_port",
	} {
		if got := snake(in); got != want {
			t.Errorf("%s: got %s, want %s", in, got, want)
		}
	}
}

func TestDataDirThatOnlyAShellWouldExpandIsRefused(t *testing.T) {
	for dir, refused := range map[string]bool{
		"~/data": true, "$HOME/data": true, "“data”": true, "data\u00a0": true, "./~/data": false, "my data": false,
	} {
		err := Config{Node: 1, DataDir: dir}.WithDefaults().Validate()
		if got := err != nil && strings.Contains(err.Error(), "data_dir"); got != refused {
			t.Errorf("%q: got %v, want refused = %t", dir, err, refused)
		}
	}
}
