package wire

import "testing"

// The golden files for protocol version 6 contain the handshake that release ea6dfe55 sends. Unlike hello.golden and
// welcome.golden, these files are never rewritten.
func TestProtocol6HandshakeIsAccepted(t *testing.T) {
	hello, err := DecodeHello(goldenFrame(t, "hello_of_protocol_6").Payload)
	if err != nil || hello.Protocol != 6 || hello.Machine == "" || hello.ClusterInfo != exampleHello().ClusterInfo {
		t.Errorf("hello: got %+v, %v; want protocol 6 with the example's cluster information", hello, err)
	}
	reply, err := DecodeHandshakeReply(goldenFrame(t, "welcome_of_protocol_6").Payload)
	if err != nil || reply.Protocol != 6 || reply.ClusterInfo != exampleHandshakeReply().ClusterInfo {
		t.Errorf("handshake reply: got %+v, %v; want protocol 6 with the example's cluster information", reply, err)
	}
}
