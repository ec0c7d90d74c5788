package link

import (
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// Compressor returns the wire.Encoder.Compressor for a new connection, given the optional features in the peer's
// handshake. It is nil unless both nodes set Options.Compression. The control lane has no data to compress.
func (n *Node) Compressor(lane transport.Lane, offered wire.Features) *wire.Compressor {
	if !n.options.Compression || offered&wire.FeatureCompression == 0 || lane == transport.LaneControl {
		return nil
	}
	return wire.NewCompressor(&n.counters.lanes[lane].bytesSaved)
}

// decompress returns the messages of a compressed frame. They have the size limit of an uncompressed frame.
func (n *Node) decompress(payload []byte) ([]byte, error) {
	if !n.options.Compression {
		return nil, transport.Refused(transport.RefusedMalformed, "compressed frame, which this node did not offer to read")
	}
	messages, err := wire.Decompress(payload, n.options.FrameBytesMax-wire.HeaderBytes)
	return messages, refusalOf(err)
}
