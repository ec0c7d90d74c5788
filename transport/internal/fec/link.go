package fec

import (
	"sync/atomic"
	"time"
)

// Counters count the work of any number of encoders and decoders. See transport.FECMetrics.
type Counters struct {
	SourcePackets, RepairPackets, OverheadBytes atomic.Uint64
	Repaired, Unrepaired, Congested             atomic.Uint64
}

// feedback passes information from a decoder to the encoder of the opposite direction.
type feedback struct {
	// largest and congested describe the inbound direction. The encoder reports them to the peer.
	largest   atomic.Uint32
	congested atomic.Bool
	// peerLargest and peerCongested are the peer's report on the outbound direction.
	peerLargest   atomic.Uint32
	peerCongested atomic.Bool
	// padded counts the repair datagrams that were padded to test the outbound direction.
	padded atomic.Uint32
}

func (f *feedback) forgetPathMTU() {
	f.largest.Store(0)
	f.peerLargest.Store(0)
	f.padded.Store(0)
}

// New returns the encoder and the decoder for one peer. epoch should differ from that of the previous encoder for this
// peer. roundTrip is the path's minimum round-trip time. Together, the two use at most about 1.2 MiB.
func New(epoch uint16, roundTrip time.Duration, counters *Counters) (*Encoder, *Decoder) {
	shared := &feedback{}
	return &Encoder{epoch: epoch, feedback: shared, counters: counters}, &Decoder{
		hold:     min(max(2*roundTrip, holdMin), holdMax),
		feedback: shared,
		counters: counters,
		guard:    guard{queueMax: min(max(roundTrip/8, queueThresholdMin), queueThresholdMax)},
	}
}

// raise sets v to n if that is larger, unless v is reset concurrently.
func raise(v *atomic.Uint32, n uint32) {
	if old := v.Load(); n > old {
		v.CompareAndSwap(old, n)
	}
}
