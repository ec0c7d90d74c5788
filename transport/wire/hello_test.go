package wire

import (
	"errors"
	"math"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/transport"
)

func TestVersionNegotiation(t *testing.T) {
	versionRange := func(minimum, maximum uint64) Head { return Head{Protocol: maximum, ProtocolMin: minimum} }
	for _, c := range []struct {
		a, b Head
		want uint64 // 0 means that there is no common version
	}{
		{versionRange(4, 4), versionRange(4, 4), 4},
		{versionRange(4, 6), versionRange(5, 9), 6},
		{versionRange(4, 6), versionRange(6, 9), 6},
		{versionRange(4, 6), versionRange(1, 5), 5},
		{versionRange(4, 6), versionRange(5, 5), 5},
		{versionRange(4, 6), versionRange(7, 9), 0},
		{versionRange(4, 6), versionRange(1, 3), 0},
		{versionRange(4, 4), versionRange(0, 1<<64-1), 4},
	} {
		for _, pair := range [][2]Head{{c.a, c.b}, {c.b, c.a}} {
			got, ok := pair[0].Common(pair[1])
			if ok != (c.want > 0) || (ok && got != c.want) {
				t.Errorf("%v and %v: got common version %d (ok = %v), want %d", pair[0], pair[1], got, ok, c.want)
			}
		}
	}
}

// The Head of a handshake (its version and feature fields) must be decodable in every protocol version, so that a node
// can report a version mismatch. A handshake consists of a Hello and its reply, a Welcome.
func TestHandshakeHeadIsDecodableInEveryVersion(t *testing.T) {
	for golden, want := range map[string]uint64{
		"hello_of_protocol_2.golden":   2,
		"welcome_of_protocol_2.golden": 2,
		"hello_of_protocol_3.golden":   3,
		"welcome_of_protocol_3.golden": 3,
	} {
		head, err := readGoldenHead(t, filepath.Join("testdata", golden))
		if err != nil || head != (Head{Protocol: want, ProtocolMin: want}) || head.Readable() {
			t.Errorf("%s: got %+v, %v, want protocol %d, marked unreadable", golden, head, err, want)
		}
	}

	incompatibleHead := Head{Protocol: ProtocolVersion + 9, ProtocolMin: ProtocolVersion + 1, Required: 1, Optional: 2}
	unknownVersionBytes := append(incompatibleHead.appendTo(nil), byte(transport.RefusedVersion), 0xff, 0xff)
	if got, err := DecodeHello(unknownVersionBytes); err != nil || !reflect.DeepEqual(got, Hello{Head: incompatibleHead}) {
		t.Errorf("hello with an unknown version: got %+v, %v; want only the Head", got, err)
	}

	want := Welcome{Head: incompatibleHead, Refusal: transport.RefusedVersion}
	if got, err := DecodeWelcome(unknownVersionBytes); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("handshake reply with an unknown version: got %+v, %v; want only the Head and the refusal reason", got, err)
	}

	compatibleHead := Head{Protocol: ProtocolVersion + 1, ProtocolMin: ProtocolVersion}
	hello := Hello{Head: compatibleHead, From: 1, To: 2, Cluster: "c"}
	if got, err := DecodeHello(append(hello.Append(nil), "more"...)); err != nil || !reflect.DeepEqual(got, hello) {
		t.Errorf("hello with a later, compatible version: got %+v, %v, want %+v", got, err, hello)
	}

	welcome := Welcome{Head: compatibleHead, Node: 2, Cluster: "c"}
	if got, err := DecodeWelcome(append(welcome.Append(nil), "more"...)); err != nil || !reflect.DeepEqual(got, welcome) {
		t.Errorf("handshake reply with a later, compatible version: got %+v, %v, want %+v", got, err, welcome)
	}
}

// A handshake in protocol version 4 is still accepted. It lacks the Standing field, which describes the sender's
// cluster.
func TestProtocol4HandshakeIsAccepted(t *testing.T) {
	hello, err := DecodeHello(goldenFrame(t, "hello_of_protocol_4").Payload)
	if want := exampleHello(); err != nil || hello.Protocol != 4 || hello.Cluster != want.Cluster ||
		hello.Address != want.Address || hello.Standing != (transport.Standing{}) {
		t.Errorf("hello: got %+v, %v; want protocol 4 with an empty Standing", hello, err)
	}
	welcome, err := DecodeWelcome(goldenFrame(t, "welcome_of_protocol_4").Payload)
	if want := exampleWelcome(); err != nil || welcome.Protocol != 4 || welcome.Address != want.Address ||
		welcome.Standing != (transport.Standing{}) {
		t.Errorf("handshake reply: got %+v, %v; want protocol 4 with an empty Standing", welcome, err)
	}
}

// A handshake in protocol version 5 lacks the state machine name and the address list.
func TestProtocol5HandshakeIsAccepted(t *testing.T) {
	want := exampleHello().Standing
	want.Machine = ""
	want.Addresses = ""
	hello, err := DecodeHello(goldenFrame(t, "hello_of_protocol_5").Payload)
	if err != nil || hello.Protocol != 5 || hello.Standing != want {
		t.Errorf("hello: got %+v, %v; want protocol 5 with empty Machine and Addresses", hello, err)
	}
	welcome, err := DecodeWelcome(goldenFrame(t, "welcome_of_protocol_5").Payload)
	if err != nil || welcome.Protocol != 5 || welcome.Address != exampleWelcome().Address {
		t.Errorf("handshake reply: got %+v, %v; want protocol 5 with the example address", welcome, err)
	}
}

// Nodes that run an earlier release read at most HelloBytesMax bytes of a handshake, so the longest hello must fit.
func TestLongestHelloFitsHelloBytesMax(t *testing.T) {
	h := exampleHello()
	h.From = math.MaxUint64
	h.To = math.MaxUint64
	h.LeaseMax = transport.LeaseLimit
	h.Previous, h.Cluster = make([]uint64, transport.PreviousMax), strings.Repeat("c", clusterBytesMax)
	h.Address = strings.Repeat("h", 253) + ":65535" // the longest DNS name
	h.Machine = strings.Repeat("m", transport.MachineBytesMax)
	h.Addresses = strings.Repeat("a", transport.AddressesBytesMax)
	if got := len(h.Append(nil)); got > HelloBytesMax {
		t.Errorf("the longest hello takes %d bytes, want at most %d", got, HelloBytesMax)
	}
}

func TestMalformedHeadsAreRefused(t *testing.T) {
	invertedRange := Head{Protocol: ProtocolVersion, ProtocolMin: ProtocolVersion + 1}
	for name, src := range map[string][]byte{
		"minimum version above maximum": invertedRange.appendTo(nil),
		"empty":                         nil,
		"only a version":                {ProtocolVersion},
		"missing refusal field":         Head{Protocol: 99, ProtocolMin: 98}.appendTo(nil),
	} {
		if got, err := DecodeWelcome(src); !errors.Is(err, ErrFormat) {
			t.Errorf("handshake reply, %s: got %+v, %v, want %v", name, got, err, ErrFormat)
		}
	}
	if got, err := DecodeHello(invertedRange.appendTo(nil)); !errors.Is(err, ErrFormat) {
		t.Errorf("hello: got %+v, %v, want %v", got, err, ErrFormat)
	}
}
