package relay

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

const testBinary = "/proc/self/exe" // TestMain lets the test binary run as the relay

// hostSockets holds one socket per simulated host. A packet written to a socket is sent by that host.
type hostSockets []int

// startRelay starts a packet relay between hosts 1 to n, and returns the Wire that controls the relay. Each host's
// device is a socket that, like a TUN device, preserves packet boundaries.
func startRelay(t *testing.T, n int, plan Plan) (*Wire, hostSockets) {
	t.Helper()
	var devices []Device
	var sockets hostSockets
	for host := 1; host <= n; host++ {
		pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = unix.Close(pair[0]) })
		file := os.NewFile(uintptr(pair[1]), "device")
		defer func() { _ = file.Close() }() // the relay has its own descriptor
		devices, sockets = append(devices, Device{Host: host, File: file}), append(sockets, pair[0])
		timeout := unix.NsecToTimeval(int64(10 * time.Second))
		if err := unix.SetsockoptTimeval(pair[0], unix.SOL_SOCKET, unix.SO_RCVTIMEO, &timeout); err != nil {
			t.Fatal(err)
		}
	}

	w, err := Start(testBinary, devices, plan)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := w.Close(); err != nil {
			t.Error(err)
		}
	})
	return w, sockets
}

// ipPacket returns a 100-byte IPv4 packet from one host to another, with text as its payload.
func ipPacket(from, to int, text string) []byte {
	b := make([]byte, 100)
	b[0] = 0x45
	copy(b[12:], []byte{10, 77, 0, byte(from), 10, 77, 0, byte(to)})
	copy(b[20:], text)
	return b
}

func (sockets hostSockets) send(t *testing.T, from int, packet []byte) {
	t.Helper()
	if _, err := unix.Write(sockets[from-1], packet); err != nil {
		t.Fatal(err)
	}
}

// receive returns the payload of the next packet that the host receives.
func (sockets hostSockets) receive(t *testing.T, host int) string {
	t.Helper()
	b := make([]byte, packetBytesMax)
	n, err := unix.Read(sockets[host-1], b)
	for errors.Is(err, unix.EINTR) { // the kernel does not restart a read that has a timeout
		n, err = unix.Read(sockets[host-1], b)
	}
	if err != nil || n != 100 {
		t.Fatalf("host %d: got %d bytes, %v, want a packet", host, n, err)
	}
	return strings.TrimRight(string(b[20:n]), "\x00")
}

// awaitPacketCount returns the first report in which the given number of packets have been delivered or dropped.
func awaitPacketCount(t *testing.T, w *Wire, packets int64) Report {
	t.Helper()
	for deadline := time.Now().Add(10 * time.Second); ; {
		r, err := w.Report()
		if err != nil {
			t.Fatal(err)
		}
		counters := r.All
		if counters.Passed.Packets+counters.Chance.Packets+counters.Queue.Packets+counters.Cut.Packets+
			counters.Refused.Packets == packets {
			return r
		}
		if time.Now().After(deadline) {
			t.Fatalf("want %d packets delivered or dropped, got counters %+v", packets, counters)
		}
	}
}

func TestPacketsArriveAfterTheirDelay(t *testing.T) {
	const delay = 20 * time.Millisecond
	w, sockets := startRelay(t, 3, Plan{All: Link{Delay: delay}, Pairs: []Pair{{From: 3}}})
	began := time.Now()
	sockets.send(t, 1, ipPacket(1, 2, "one"))
	sockets.send(t, 1, ipPacket(1, 3, "two"))
	sockets.send(t, 3, ipPacket(3, 2, "three, at once"))
	for _, want := range []struct {
		host int
		text string
	}{{2, "three, at once"}, {2, "one"}, {3, "two"}} {
		if got := sockets.receive(t, want.host); got != want.text {
			t.Errorf("host %d: got %q, want %q", want.host, got, want.text)
		}
	}

	if deliveryTime := time.Since(began); deliveryTime < delay {
		t.Errorf("delivery took %v, want at least %v", deliveryTime, delay)
	}
	r := awaitPacketCount(t, w, 3)
	want := []PairTraffic{{Way: Way{1, 2}}, {Way: Way{1, 3}}, {Way: Way{3, 2}}}
	for i := range want {
		want[i].Passed = Count{Packets: 1, Bytes: 100}
		if len(r.Pairs) != 3 || r.Pairs[i] != want[i] {
			t.Fatalf("got %+v, want %+v", r.Pairs, want)
		}
	}
	if r.All.Passed != (Count{3, 300}) || r.CPU <= 0 || r.Lateness.Max < r.Lateness.P50 || r.Lateness.P50 <= 0 {
		t.Errorf("got report %+v, want 3 delivered packets of 300 bytes in total, and positive CPU time and lateness", r)
	}
}

func TestPartitionAppliesImmediatelyUntilHealed(t *testing.T) {
	w, sockets := startRelay(t, 3, Plan{All: Link{Delay: 30 * time.Millisecond}})
	mustSucceed := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	sockets.send(t, 1, ipPacket(1, 2, "under way"))
	mustSucceed(w.Cut(2))
	sockets.send(t, 2, ipPacket(2, 3, "from a host that is cut off"))
	sockets.send(t, 1, ipPacket(1, 3, "between others"))
	if got := sockets.receive(t, 3); got != "between others" {
		t.Errorf("got %q, want the packet between the other hosts", got)
	}
	if r := awaitPacketCount(t, w, 3); r.All.Cut.Packets != 2 {
		t.Errorf("got counters %+v, want 2 packets dropped by the partition", r.All)
	}

	mustSucceed(w.CutWays(Way{From: 1, To: 2}))
	sockets.send(t, 1, ipPacket(1, 2, "the way that is cut"))
	sockets.send(t, 2, ipPacket(2, 1, "the way back"))
	if got := sockets.receive(t, 1); got != "the way back" {
		t.Errorf("got %q, want the packet in the reverse direction", got)
	}

	awaitPacketCount(t, w, 5)
	mustSucceed(w.Cut()) // without arguments, Cut heals the partition
	sockets.send(t, 1, ipPacket(1, 2, "healed"))
	if got := sockets.receive(t, 2); got != "healed" {
		t.Errorf("got %q, want the packet sent after the heal", got)
	}
}

// The counters are Chance for random loss, Queue for a full queue, Refused for a closed device, and Strange for
// unroutable packets.
func TestDropsAreCountedByCause(t *testing.T) {
	w, sockets := startRelay(t, 4, Plan{
		All:   Link{Delay: time.Millisecond},
		Pairs: []Pair{{To: 2, Loss: 1}, {To: 3, Rate: RateMin, Queue: 1}},
	})
	initialReport := awaitPacketCount(t, w, 0)
	if err := unix.Close(sockets[4-1]); err != nil {
		t.Fatal(err)
	}

	for _, to := range []int{2, 3, 3, 3, 4} {
		sockets.send(t, 1, ipPacket(1, to, ""))
	}
	sockets.send(t, 1, ipPacket(1, 9, "no such host"))
	sockets.send(t, 1, []byte("no IPv4"))
	r := awaitPacketCount(t, w, 5).Sub(initialReport)
	onePacket := Count{1, 100}
	if want := (Traffic{Passed: onePacket, Chance: onePacket, Queue: Count{2, 200}, Refused: onePacket}); r.All != want {
		t.Errorf("got %+v, want %+v", r.All, want)
	}
	if r.Strange.Packets != 2 {
		t.Errorf("got %+v unroutable packets, want 2", r.Strange)
	}
	if err := w.Set(Plan{}); err != nil {
		t.Fatal(err)
	}

	sockets.send(t, 1, ipPacket(1, 2, "not lost"))
	if got := sockets.receive(t, 2); got != "not lost" {
		t.Errorf("after removing the packet loss: got %q, want the new packet", got)
	}

	laterReport := awaitPacketCount(t, w, 6).Sub(r)
	if len(laterReport.Pairs) == 0 {
		t.Errorf("got no counters per host pair, want counters for each pair with traffic")
	}
}

func TestPoolExhaustionDropsAreCounted(t *testing.T) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = unix.Close(pair[0]), unix.Close(pair[1]) }()
	r, err := newRelay([]int{1, 2}, pair[:], Plan{All: Link{Delay: time.Second}})
	if err != nil {
		t.Fatal(err)
	}
	r.pool.packetsMax = 2
	for range 5 {
		r.take(0, ipPacket(1, 2, ""), 0)
	}
	if got := r.directions[1].traffic.Room; got != (Count{3, 300}) || len(r.waiting) != 2 {
		t.Errorf("got %d queued packets and drop counters %+v, want 2 queued packets and 3 dropped packets", len(r.waiting),
			got)
	}
}

func TestInvalidRequestsAreRejected(t *testing.T) {
	null, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = null.Close() }()

	oneDevice := []Device{{Host: 1, File: null}}
	for _, c := range []struct {
		program string
		devices []Device
		plan    Plan
		want    string
	}{
		{testBinary, nil, Plan{}, "Devices: none, want at least one"},
		{testBinary, []Device{{Host: 1}, {Host: 1}}, Plan{}, "Devices[1].Host: 1, want each host once"},
		{testBinary, []Device{{Host: 251}}, Plan{}, "Devices[0].Host: 251, want 1 to 250"},
		{testBinary, oneDevice, Plan{All: Link{Loss: 2}}, "All.Loss: 2, want 0 to 1"},
		{"/no/such/program", oneDevice, Plan{}, "start the packet relay"},
		{"/bin/false", oneDevice, Plan{}, "the packet relay exited: exit status 1"},
	} {
		if _, err := Start(c.program, c.devices, c.plan); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}

	w, _ := startRelay(t, 2, Plan{})
	if err := w.Set(Plan{All: Link{Rate: -1}}); err == nil || !strings.HasPrefix(err.Error(), "All.Rate: -1, want") {
		t.Errorf("got %v, want a validation error for the plan", err)
	}
	if err := w.CutWays(Way{From: 2, To: 2}); err == nil || !strings.HasPrefix(err.Error(), "Ways[0].To: 2, must differ") {
		t.Errorf("got %v, want a validation error for the direction", err)
	}
	if _, err := w.Report(); err != nil {
		t.Errorf("the relay failed after the invalid requests: %v", err)
	}
	if err := Main(strings.NewReader(`{"report":true}`), &strings.Builder{}); err == nil {
		t.Error("Main accepted a report request before the start request")
	}
}
