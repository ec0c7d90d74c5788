package wire

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
	"sync/atomic"
	"testing"

	"github.com/klauspost/compress/s2"

	"github.com/raftmark/raftmark/internal/allocation"
	"github.com/raftmark/raftmark/internal/filler"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

func zeros([]byte, uint64) {}

// mostlyRandom leaves a fifth of b zero.
func mostlyRandom(b []byte, seed uint64) { filler.Random(b[len(b)/5:], seed) }

// filledAppend returns an AppendEntries with one entry of the given size.
func filledAppend(fill func([]byte, uint64), size int, seed uint64) raft.Message {
	entry := raft.Entry{Term: 1, Kind: raft.EntryCommand, Data: make([]byte, size)}
	fill(entry.Data, seed)
	m := raft.Message{Kind: raft.MsgAppend, From: 1, To: 2, Term: 1, Commit: 7}
	m.Span.Entries = []raft.Entry{entry}
	return withEncodedSpan(m)
}

func compressingEncoder() *Encoder { return &Encoder{Compressor: NewCompressor(new(atomic.Uint64))} }

// sendFrame encodes the messages as one frame, checks that they arrive unchanged, and returns the frame.
func sendFrame(t *testing.T, e *Encoder, messages ...raft.Message) Frame {
	t.Helper()
	e.Reset()
	for i := range messages {
		e.Add(&messages[i])
	}
	savedBefore := e.Compressor.saved.Load()
	sent := bytes.Join(e.Frame(), nil)
	if saved := int(e.Compressor.saved.Load() - savedBefore); len(sent)+saved != e.Bytes() || len(sent) > e.Bytes() {
		t.Errorf("sent %d bytes and saved %d, want %d in all", len(sent), saved, e.Bytes())
	}

	frame, err := NewReader(bytes.NewReader(sent), transport.FrameBytesLimit).Next()
	payload := frame.Payload
	if frame.Kind == KindCompressed {
		payload, err = Decompress(payload, e.Bytes()-HeaderBytes)
	}
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(decodeAll(t, payload), messages) {
		t.Errorf("the messages of a %v frame of %d bytes changed", frame.Kind, e.Bytes())
	}
	return frame
}

func TestFrameIsCompressedOnlyIfThatSavesBytes(t *testing.T) {
	for name, c := range map[string]struct {
		fill func([]byte, uint64)
		size int
		want Kind
	}{
		"text":           {filler.Text, 4 << 10, KindCompressed},
		"several blocks": {filler.Text, 3*blockBytes + 5, KindCompressed},
		"padded":         {zeros, 1 << 20, KindCompressed},
		"random":         {filler.Random, 4 << 10, KindMessages},
		"small saving":   {mostlyRandom, 4 << 10, KindMessages},
		"small":          {zeros, 200, KindMessages},
	} {
		got := sendFrame(t, compressingEncoder(), filledAppend(c.fill, c.size, 1), filledAppend(c.fill, c.size, 2))
		if got.Kind != c.want {
			t.Errorf("%s: got a %v frame, want %v", name, got.Kind, c.want)
		}
	}
}

func TestEverySizeAroundABlockSurvivesCompression(t *testing.T) {
	e := compressingEncoder()
	for size := blockBytes - 32; size <= blockBytes; size++ {
		sendFrame(t, e, filledAppend(filler.Text, size, 1))
	}
}

func TestCompressorBacksOffAndRecovers(t *testing.T) {
	const size = 1 << 10
	text := filledAppend(filler.Text, size, 1)
	for randomFrames, want := range map[int]int{1: 0, 2: 1, 4: 3, 64: skipFactorMax, 256: skipFactorMax} {
		e := compressingEncoder()
		for seed := range uint64(randomFrames) {
			sendFrame(t, e, filledAppend(filler.Random, size, seed))
		}

		skipped := 0
		for skipped <= want && sendFrame(t, e, text).Kind == KindMessages {
			skipped++
		}
		if skipped != want {
			t.Errorf("after %d random frames: skipped %d frames of text, want %d", randomFrames, skipped, want)
		}

		sendFrame(t, e, filledAppend(filler.Random, size, 0))
		if sendFrame(t, e, text).Kind != KindCompressed {
			t.Errorf("after %d random frames: a compressed frame did not reset the backoff", randomFrames)
		}
	}
}

func TestSmallRandomFramesDoNotHideALargeFrame(t *testing.T) {
	e := compressingEncoder()
	for seed := range uint64(64) {
		sendFrame(t, e, filledAppend(filler.Random, 600, seed))
	}
	if got := sendFrame(t, e, filledAppend(filler.Text, 64<<10, 1)); got.Kind != KindCompressed {
		t.Errorf("got a %v frame, want %v", got.Kind, KindCompressed)
	}
}

func TestCompressorKeepsOnlySmallBuffers(t *testing.T) {
	e := compressingEncoder()
	sendFrame(t, e, filledAppend(filler.Random, 4<<20, 1))
	if c := e.Compressor; cap(c.plain)+cap(c.block)+cap(c.frame) > encoderKeepBytesMax {
		t.Errorf("kept buffers of %d, %d and %d bytes", cap(c.plain), cap(c.block), cap(c.frame))
	}
}

// compressedPayload builds a payload independently of Compressor, and without padding.
func compressedPayload(size uint64, blocks ...[]byte) []byte {
	payload := binary.AppendUvarint(nil, size)
	for _, block := range blocks {
		payload = append(binary.AppendUvarint(payload, uint64(len(block))), block...)
	}
	return payload
}

func TestDecompressRefusesInvalidSizesBeforeAllocating(t *testing.T) {
	const bytesMax = 1 << 20
	full := s2.Encode(nil, make([]byte, blockBytes))
	short := s2.Encode(nil, []byte("ten bytes."))
	padded := func(payload []byte) []byte { return append(payload, make([]byte, bytesMax)...) }
	for name, payload := range map[string][]byte{
		"empty":             nil,
		"above the limit":   padded(compressedPayload(bytesMax + 1)),
		"64-bit size":       padded(compressedPayload(1<<64 - 1)),
		"above the ratio":   compressedPayload(2*blockBytes, full, full),
		"block too large":   compressedPayload(10, binary.AppendUvarint(nil, 1<<30)),
		"block too small":   compressedPayload(11, short),
		"block missing":     compressedPayload(10),
		"block incomplete":  compressedPayload(10, short[:len(short)-1]),
		"length beyond end": compressedPayload(10, short)[:len(short)],
	} {
		var err error
		allocation.AtMost(t, allocation.Slack, func() { _, err = Decompress(payload, bytesMax) })
		if !errors.Is(err, ErrFormat) {
			t.Errorf("%s: got %v, want %v", name, err, ErrFormat)
		}
	}
}

// The encoder's output may change with the version of S2, so this test pins the format on the decoder's side.
func TestCompressedFrameOfOtherBuildsDecodes(t *testing.T) {
	// Size 12; a block of 7 bytes: size 12, the literal "abc", a copy of 9 bytes from offset 3; padding.
	got, err := Decompress([]byte("\x0c\x07\x0c\x08abc\x15\x03\x00\x00"), 12)
	if err != nil || string(got) != "abcabcabcabc" {
		t.Errorf("got %q, %v. %s", got, err, versioningAdvice)
	}
	if KindCompressed != 5 || FeatureCompression != 4 || blockBytes != 128<<10 || ExpansionMax != 32 {
		t.Errorf("a constant of the format changed. %s", versioningAdvice)
	}
}

// FuzzDecompress decodes arbitrary bytes as a compressed payload. It also sends them through a compressing encoder.
func FuzzDecompress(f *testing.F) {
	const bytesMax = 3 * blockBytes
	for _, size := range []int{1, 600, 5000} {
		m := filledAppend(filler.Text, size, 1)
		plain := AppendMessage(nil, &m)
		f.Add(compressedPayload(uint64(len(plain)), s2.Encode(nil, plain)), uint8(size))
	}
	twoBlocks := compressedPayload(blockBytes+1, s2.Encode(nil, make([]byte, blockBytes)), s2.Encode(nil, []byte{1}))
	f.Add(append(twoBlocks, make([]byte, blockBytes/ExpansionMax)...), uint8(40))

	f.Fuzz(func(t *testing.T, payload []byte, repeats uint8) {
		var plain []byte
		var err error
		limit := min(bytesMax, ExpansionMax*len(payload))
		allocation.AtMost(t, limit+allocation.Slack, func() { plain, err = Decompress(payload, bytesMax) })
		if len(plain) > limit || (err != nil && !errors.Is(err, ErrFormat)) {
			t.Errorf("got %d bytes and error %v, want at most %d bytes or %v", len(plain), err, limit, ErrFormat)
		}
		checkPayload(t, plain)

		if data := bytes.Repeat(payload[:min(len(payload), 8<<10)], int(repeats)); len(data) > 0 {
			sendFrame(t, compressingEncoder(), filledAppend(func(b []byte, _ uint64) { copy(b, data) }, len(data), 0))
		}
	})
}

// BenchmarkCompressFrame encodes a stream of frames with one entry each. One operation is one frame.
func BenchmarkCompressFrame(b *testing.B) {
	for _, values := range []struct {
		name string
		fill func([]byte, uint64)
	}{{"random", filler.Random}, {"text", filler.Text}} {
		for _, size := range []int{1 << 10, 64 << 10} {
			b.Run(fmt.Sprintf("values=%s/bytes=%d", values.name, size), func(b *testing.B) {
				m := filledAppend(values.fill, size, 1)
				e := compressingEncoder()
				b.SetBytes(int64(size))
				b.ReportAllocs()
				for b.Loop() {
					e.Reset()
					e.Add(&m)
					e.Frame()
				}
			})
		}
	}
}
