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

func TestHeadIsReadableOnlyIfItOffersThisVersion(t *testing.T) {
	for head, want := range map[Head]bool{
		{ProtocolMin: 4, Protocol: 5}:         false,
		{ProtocolMin: 4, Protocol: 6}:         true,
		{ProtocolMin: 6, Protocol: 6}:         true,
		{ProtocolMin: 6, Protocol: 9}:         true,
		{ProtocolMin: 7, Protocol: 9}:         false,
		{ProtocolMin: 0, Protocol: 1<<64 - 1}: true,
	} {
		if got := head.Readable(); got != want {
			t.Errorf("%+v: Readable() = %v, want %v", head, got, want)
		}
	}
}

// The Head of a handshake (its version and feature fields) must be decodable in every protocol version, so that a node
// can report a version mismatch. A handshake consists of a Hello and its reply, a HandshakeReply.
func TestHandshakeHeadIsDecodableInEveryVersion(t *testing.T) {
	for golden, want := range map[string]uint64{
		"hello_of_protocol_4.golden":   4,
		"welcome_of_protocol_4.golden": 4,
		"hello_of_protocol_5.golden":   5,
		"welcome_of_protocol_5.golden": 5,
	} {
		head, err := readGoldenHead(t, filepath.Join("testdata", golden))
		if err != nil || head.Protocol != want || head.Readable() {
			t.Errorf("%s: got %+v, %v, want protocol %d, marked unreadable", golden, head, err, want)
		}
	}

	incompatibleHead := Head{Protocol: ProtocolVersion + 9, ProtocolMin: ProtocolVersion + 1, Required: 1, Optional: 2}
	unknownVersionBytes := append(incompatibleHead.appendTo(nil), byte(transport.RefusedVersion), 0xff, 0xff)
	if got, err := DecodeHello(unknownVersionBytes); err != nil || !reflect.DeepEqual(got, Hello{Head: incompatibleHead}) {
		t.Errorf("hello with an unknown version: got %+v, %v; want only the Head", got, err)
	}

	want := HandshakeReply{Head: incompatibleHead, Refusal: transport.RefusedVersion}
	if got, err := DecodeHandshakeReply(unknownVersionBytes); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("handshake reply with an unknown version: got %+v, %v; want only the Head and the refusal reason", got, err)
	}

	compatibleHead := Head{Protocol: ProtocolVersion + 1, ProtocolMin: ProtocolVersion}
	hello := Hello{Head: compatibleHead, From: 1, To: 2, Cluster: "c"}
	if got, err := DecodeHello(append(hello.Append(nil), "more"...)); err != nil || !reflect.DeepEqual(got, hello) {
		t.Errorf("hello with a later, compatible version: got %+v, %v, want %+v", got, err, hello)
	}

	reply := HandshakeReply{Head: compatibleHead, Node: 2, Cluster: "c"}
	if got, err := DecodeHandshakeReply(append(reply.Append(nil), "more"...)); err != nil ||
		!reflect.DeepEqual(got, reply) {
		t.Errorf("handshake reply with a later, compatible version: got %+v, %v, want %+v", got, err, reply)
	}
}

// A node reads at most HelloBytesMax bytes of a handshake, so the longest hello must fit.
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
		if got, err := DecodeHandshakeReply(src); !errors.Is(err, ErrFormat) {
			t.Errorf("handshake reply, %s: got %+v, %v, want %v", name, got, err, ErrFormat)
		}
	}
	if got, err := DecodeHello(invertedRange.appendTo(nil)); !errors.Is(err, ErrFormat) {
		t.Errorf("hello: got %+v, %v, want %v", got, err, ErrFormat)
	}
}
