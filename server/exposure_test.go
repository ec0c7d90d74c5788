package server

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

func TestNonLoopbackPlaintextRequiresInsecure(t *testing.T) {
	newConfig := func(transport string, insecure bool) Config {
		c := Config{
			Node:         1,
			DataDir:      t.TempDir(),
			Transport:    transport,
			Insecure:     insecure,
			TLSDir:       "tls",
			PeerListen:   "0.0.0.0:7101",
			ClientListen: "127.0.0.1:7001",
			AdminListen:  "127.0.0.1:7201",
			Peers:        map[raft.NodeID]Peer{1: {Peer: "192.0.2.1:7101"}, 2: {Peer: "192.0.2.2:7101"}},
		}
		return c.WithDefaults()
	}

	onAllInterfaces := func(c Config) Config {
		c.ClientListen = "0.0.0.0:7001"
		c.AdminListen = "0.0.0.0:7201"
		return c
	}

	withFaultInjection := onAllInterfaces(newConfig(TransportTLS, true))
	withFaultInjection.EnableFaults = true
	for name, test := range map[string]struct {
		config        Config
		wantErrs      []string
		wantExposures []string
	}{
		"tcp": {newConfig(TransportTCP, false), []string{`peer_listen: "0.0.0.0:7101", want a loopback`},
			nil},
		"tcp, insecure": {newConfig(TransportTCP, true), nil,
			[]string{"peer port 0.0.0.0:7101", "node 2 at 192.0.2.2:7101"}},
		"tls":  {newConfig(TransportTLS, false), nil, nil},
		"quic": {newConfig(TransportQUIC, false), nil, nil},
		"tls, all interfaces": {onAllInterfaces(newConfig(TransportTLS, false)),
			[]string{"client_listen: ", "admin_listen: "}, nil},
		"tls, insecure": {onAllInterfaces(newConfig(TransportTLS, true)), nil,
			[]string{"client port 0.0.0.0:7001", "admin port"}},
		"fault injection": {withFaultInjection, []string{"admin_listen: "}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			text := ""
			if err := test.config.Validate(); err != nil {
				text = err.Error()
			}
			if got, want := strings.Count(text, "_listen"), len(test.wantErrs); got != want || (want == 0 && text != "") {
				t.Errorf("got %d validation errors, want %d: %s", got, want, text)
			}

			for _, want := range test.wantErrs {
				if !strings.Contains(text, want) {
					t.Errorf("got the errors %q, want one with %q", text, want)
				}
			}
			if test.wantErrs != nil {
				return
			}

			exposed := test.config.exposures()
			if len(exposed) != len(test.wantExposures) {
				t.Fatalf("got the exposures %q, want %q", exposed, test.wantExposures)
			}

			for i, want := range test.wantExposures {
				if !strings.Contains(exposed[i], want) {
					t.Errorf("got the exposures %q, want %q", exposed, test.wantExposures)
				}
			}
		})
	}
}

// The node is configured with a plaintext peer whose address is not on loopback.
func TestInsecureNodeReportsItsExposure(t *testing.T) {
	log := &lockedBuffer{}
	c := Config{
		Node:       1,
		DataDir:    t.TempDir(),
		LogStorage: StorageMem,
		Insecure:   true,
		PeerListen: "127.0.0.1:0",
		Peers:      map[raft.NodeID]Peer{1: {Peer: "127.0.0.1:0"}, 2: {Peer: "nowhere.invalid:7101"}},
		Logger:     slog.New(slog.NewTextHandler(log, nil)),
	}

	n, err := Start(c)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Abort() }()

	if got := n.Status().Insecure; len(got) != 1 || !strings.Contains(got[0], "nowhere.invalid:7101: plaintext") {
		t.Errorf("Status().Insecure = %q, want the peer's address", got)
	}
	if log.count("nowhere.invalid:7101: plaintext") != 1 {
		t.Error("want exactly one warning about the plaintext peer in the startup log")
	}
}
