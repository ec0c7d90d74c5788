package netlab

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/internal/need"
)

// enterErrorEnv names the environment variable that holds the error from Enter, which creates the network namespaces.
// If the variable is set, the tests fail, unless they are skipped because the host does not support network namespaces.
const enterErrorEnv = "RAFTMARK_LAB_REFUSED"

// TestMain runs the tests inside the namespaces of a lab, which is a set of emulated hosts connected by a packet relay.
// The test binary also runs as that relay.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == program.Wire {
		if err := relay.Main(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	if !Inside() {
		code, err := Enter()
		if err == nil {
			os.Exit(code)
		}
		if err := os.Setenv(enterErrorEnv, err.Error()); err != nil {
			panic(err)
		}
	}
	os.Exit(m.Run())
}

// openLab opens a lab, or skips the test if the host does not support labs.
func openLab(t *testing.T, o Options) *Lab {
	t.Helper()
	need.Lab(t)
	if reason := os.Getenv(enterErrorEnv); reason != "" {
		t.Fatal(reason)
	}

	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	o.Executable = executable
	lab, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := lab.Close(); err != nil {
			t.Error(err)
		}
	})
	return lab
}

func TestRoundTripIncludesLinkDelays(t *testing.T) {
	const shortDelay, longDelay = 2 * time.Millisecond, 20 * time.Millisecond
	lab := openLab(t, Options{
		Hosts: 3,
		Plan: relay.Plan{
			All:   relay.Link{Delay: shortDelay},
			Pairs: []relay.Pair{{To: 3, Delay: longDelay}},
		},
	})

	for _, c := range []struct {
		from, to int
		want     time.Duration
	}{{1, 2, 2 * shortDelay}, {1, 3, shortDelay + longDelay}, {3, 2, shortDelay + longDelay}} {
		roundTripTimes, err := lab.RoundTrips(c.from, c.to, 8, c.want)
		if err != nil || len(roundTripTimes) == 0 {
			t.Fatalf("from host %d to host %d: got round-trip times %v and error %v, want at least one reply", c.from, c.to,
				roundTripTimes, err)
		}
		if minimum := slices.Min(roundTripTimes); minimum < c.want {
			t.Errorf("from %d to %d: got a round trip of %v, want at least %v", c.from, c.to, minimum, c.want)
		}
	}
}

func TestHostsCanListenOnSamePort(t *testing.T) {
	lab := openLab(t, Options{Hosts: 2})
	var listeners []net.Listener
	for host := 1; host <= 2; host++ { // both hosts listen on the same port
		err := lab.On(host, func() error {
			listener, err := net.Listen("tcp4", "0.0.0.0:7000")
			listeners = append(listeners, listener)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}

	for i, listener := range listeners {
		go func() {
			conn, err := listener.Accept()
			if err != nil {
				return // the client reports the failure
			}
			fmt.Fprintf(conn, "host %d", i+1)
			_ = conn.Close()
		}()
		conn, err := net.Dial("tcp4", lab.Addr(i+1).String()+":7000")
		if err != nil {
			t.Fatal(err)
		}
		reply, err := io.ReadAll(conn)
		if want := fmt.Sprintf("host %d", i+1); string(reply) != want || err != nil {
			t.Errorf("got %q, %v, want %q", reply, err, want)
		}
		_ = conn.Close()
		_ = listener.Close()
	}
}

func TestProcessStartsInHostNamespace(t *testing.T) {
	lab := openLab(t, Options{Hosts: 2})
	cat := exec.Command("cat", "/proc/net/fib_trie")
	var out strings.Builder
	cat.Stdout = &out
	if err := lab.Start(2, cat); err != nil {
		t.Fatal(err)
	}
	if err := cat.Wait(); err != nil {
		t.Fatal(err)
	}
	if text := out.String(); !strings.Contains(text, "10.77.0.2") || strings.Contains(text, "10.77.0.250") {
		t.Errorf("got the routing table below on host 2, "+
			"want it to list 10.77.0.2 but not the client's address 10.77.0.250:\n%s", text)
	}
	if err := lab.Start(3, exec.Command("true")); err == nil || err.Error() != "host 3: the lab has only 2 hosts" {
		t.Errorf("starting a process on a nonexistent host: got %v, want an error that states the number of hosts", err)
	}
}

// Wire controls the packet relay. Cut partitions the given hosts, and Cut without arguments heals all partitions.
func TestPartitionedHostIsReachableOnlyLocally(t *testing.T) {
	lab := openLab(t, Options{Hosts: 2})
	if err := lab.Wire.Cut(1); err != nil {
		t.Fatal(err)
	}
	if roundTripTimes, err := lab.RoundTrips(2, 1, 1, 0); err != nil || len(roundTripTimes) != 0 {
		t.Errorf("partitioned host: got round-trip times %v and error %v, want no reply", roundTripTimes, err)
	}
	if _, err := lab.Dial(t.Context(), 1, "tcp4", "127.0.0.1:9"); !errors.Is(err, unix.ECONNREFUSED) {
		t.Errorf("dialing a closed loopback port on the partitioned host: got %v, want ECONNREFUSED", err)
	}
	if err := lab.Wire.Cut(); err != nil {
		t.Fatal(err)
	}
	if roundTripTimes, err := lab.RoundTrips(2, 1, 4, 0); err != nil || len(roundTripTimes) == 0 {
		t.Errorf("after healing: got round-trip times %v and error %v, want at least one reply", roundTripTimes, err)
	}
}

// With a short round trip, a connection's retransmission timeout (RTO) is close to the configured minimum.
func TestRetransmitMinSetsRTO(t *testing.T) {
	for _, c := range []struct{ retransmitMin, minimum, maximum time.Duration }{
		{0, 200 * time.Millisecond, time.Second}, {10 * time.Millisecond, 10 * time.Millisecond, 199 * time.Millisecond},
	} {
		lab := openLab(t, Options{Hosts: 1, RetransmitMin: c.retransmitMin})
		var listener net.Listener
		if err := lab.On(1, func() (err error) { listener, err = net.Listen("tcp4", "0.0.0.0:0"); return err }); err != nil {
			t.Fatal(err)
		}

		_, port, err := net.SplitHostPort(listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}

		conn, err := net.Dial("tcp4", lab.Addr(1).String()+":"+port)
		if err != nil {
			t.Fatal(err)
		}

		raw, err := conn.(*net.TCPConn).SyscallConn()
		if err != nil {
			t.Fatal(err)
		}

		var info *unix.TCPInfo
		var infoErr error
		if err := raw.Control(func(fd uintptr) {
			info, infoErr = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		}); err != nil || infoErr != nil {
			t.Fatal(err, infoErr)
		}
		if rto := time.Duration(info.Rto) * time.Microsecond; rto < c.minimum || rto > c.maximum {
			t.Errorf("RetransmitMin %v: got an RTO of %v, want %v to %v", c.retransmitMin, rto, c.minimum, c.maximum)
		}

		_, _ = conn.Close(), listener.Close()
		if err := lab.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestOpenRejectsInvalidOptions(t *testing.T) {
	for _, c := range []struct {
		options Options
		want    string
	}{
		{Options{Hosts: 1}, "Executable: empty, want the executable that runs the packet relay"},
		{Options{Executable: "x"}, "Hosts: 0, want 1 to 249"},
		{
			Options{Executable: "x", Hosts: 1, RetransmitMin: 1500 * time.Microsecond},
			"RetransmitMin: 1.5ms, want whole milliseconds",
		},
	} {
		if _, err := Open(c.options); err == nil || err.Error() != c.want {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

// Forget destroys the sockets of a failed host. Data that the peer had not received must not be retransmitted
// afterwards.
func TestForgetDiscardsUndeliveredDataOfFailedHost(t *testing.T) {
	lab := openLab(t, Options{Hosts: 1})
	listener, err := net.Listen("tcp4", lab.Addr(ClientHost).String()+":0")
	if err != nil {
		t.Fatal(err)
	}

	hostConn, err := lab.Dial(t.Context(), 1, "tcp4", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}

	clientConn, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	if err := lab.Wire.Cut(1); err != nil {
		t.Fatal(err)
	}
	if _, err := hostConn.Write([]byte("too late")); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(hostConn.Close(), lab.Forget(1), lab.Wire.Cut()); err != nil {
		t.Fatal(err)
	}
	if _, err := clientConn.Write([]byte("who is there?")); err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(clientConn); !errors.Is(err, unix.ECONNRESET) || len(text) > 0 {
		t.Errorf("got data %q and error %v, want no data and ECONNRESET", text, err)
	}
	_, _ = clientConn.Close(), listener.Close()
}

func TestCanForgetNamesMissingKernelOption(t *testing.T) {
	openLab(t, Options{Hosts: 1})
	err := canForget(func(_, _ net.Addr) error { return unix.EOPNOTSUPP })
	if err == nil || !strings.Contains(err.Error(), "CONFIG_INET_DIAG_DESTROY") {
		t.Errorf("got %v, want the name of the kernel option", err)
	}
	if err := CanForget(); err != nil && !errors.Is(err, unix.EOPNOTSUPP) {
		t.Errorf("CanForget: got %v, want nil or EOPNOTSUPP", err)
	}
}

func TestTwoLabsCanBeOpenConcurrently(t *testing.T) {
	for _, lab := range []*Lab{openLab(t, Options{Hosts: 1}), openLab(t, Options{Hosts: 1})} {
		var listener net.Listener
		err := lab.On(1, func() (err error) {
			listener, err = net.Listen("tcp4", lab.Addr(1).String()+":0")
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		conn, err := net.Dial("tcp4", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		_, _ = conn.Close(), listener.Close()
	}
}
