package segments

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// See the package comment for the layout.
const (
	formatVersion = 1

	headerBytes    = 64
	saltOffset     = headerBytes - 8
	crcOffset      = headerBytes - 4
	hardStateBytes = 5 * 8

	// payloadBytesMax is an upper bound on the largest payload, which is one entry of the maximum size.
	payloadBytesMax = raft.EntryDataBytesMax + 1<<10
)

// kind is the type of a record.
type kind byte

const (
	kindEntries   kind = 1
	kindHardState kind = 2
	kindBegin     kind = 3

	// finalBit marks the last record of an append.
	finalBit = 0x80
)

// header is the part of a record before its payload.
type header struct {
	kind  kind
	final bool
	bytes int // payload size
	seq   uint64
	chain watermark.Chain // hash of all earlier records
	prev  raft.EntryID
	last  raft.EntryID
	salt  uint32 // random in the first record of a segment, else 0; only the checksum depends on it
}

// castagnoli is the read-only table for all checksums.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func corrupt(format string, args ...any) error {
	return fmt.Errorf(format+": %w", append(args, storage.ErrCorrupt)...)
}

func checksum(record []byte) uint32 {
	return crc32.Update(crc32.Checksum(record[:crcOffset], castagnoli), castagnoli, record[headerBytes:])
}

// seal fills in the header of record, which already contains the payload. It returns the chain hash after the record.
func (h header) seal(record []byte) watermark.Chain {
	clear(record[:headerBytes])
	record[0], record[1] = formatVersion, byte(h.kind)
	if h.final {
		record[1] |= finalBit
	}
	binary.LittleEndian.PutUint32(record[4:], uint32(len(record)-headerBytes))
	putNumbers(record[8:], h.seq, uint64(h.chain),
		uint64(h.prev.Term), uint64(h.prev.Index), uint64(h.last.Term), uint64(h.last.Index))
	binary.LittleEndian.PutUint32(record[saltOffset:], h.salt)
	return h.chain.Add(uint64(putChecksum(record)))
}

func putChecksum(record []byte) uint32 {
	sum := checksum(record)
	binary.LittleEndian.PutUint32(record[crcOffset:], sum)
	return sum
}

// openHeader decodes the header at the start of record. It checks only that the sequence number and the payload length
// are in range.
func openHeader(record []byte) (h header, ok bool) {
	h = header{
		kind:  kind(record[1] &^ finalBit),
		final: record[1]&finalBit != 0,
		bytes: int(binary.LittleEndian.Uint32(record[4:])),
		seq:   number(record, 1),
		chain: watermark.Chain(number(record, 2)),
		prev:  entryID(record, 3),
		last:  entryID(record, 5),
	}
	return h, h.seq > 0 && h.bytes <= payloadBytesMax
}

// next returns the chain hash after a verified record.
func (h header) next(record []byte) watermark.Chain {
	return h.chain.Add(uint64(binary.LittleEndian.Uint32(record[crcOffset:])))
}

func putNumbers(dst []byte, numbers ...uint64) {
	for i, n := range numbers {
		binary.LittleEndian.PutUint64(dst[8*i:], n)
	}
}

// number returns the i-th 64-bit word of src.
func number(src []byte, i int) uint64 { return binary.LittleEndian.Uint64(src[8*i:]) }

// entryID decodes an entry ID from words i and i+1 of src.
func entryID(src []byte, i int) raft.EntryID {
	return raft.EntryID{Term: raft.Term(number(src, i)), Index: raft.Index(number(src, i+1))}
}

func appendNumbers(dst []byte, numbers ...uint64) []byte {
	for _, n := range numbers {
		dst = binary.LittleEndian.AppendUint64(dst, n)
	}
	return dst
}

func appendHardState(dst []byte, hs raft.HardState) []byte {
	return appendNumbers(dst, uint64(hs.Term), uint64(hs.Vote), uint64(hs.Commit),
		uint64(hs.Recover.Term), uint64(hs.Recover.Index))
}

func openHardState(payload []byte) (raft.HardState, error) {
	if len(payload) < hardStateBytes {
		return raft.HardState{}, corrupt("hard state of %d bytes, need %d", len(payload), hardStateBytes)
	}
	return raft.HardState{
		Term:    raft.Term(number(payload, 0)),
		Vote:    raft.NodeID(number(payload, 1)),
		Commit:  raft.Index(number(payload, 2)),
		Recover: entryID(payload, 3),
	}, nil
}

// appendBegin appends the payload of a kindBegin record, which describes the start of the log. It omits the
// configuration if the log has none yet.
func appendBegin(dst []byte, log raft.LogState) []byte {
	dst = appendNumbers(appendHardState(dst, log.HardState), uint64(log.ConfigurationIndex))
	if log.Configuration.IsZero() {
		return dst
	}
	return log.Configuration.AppendTo(dst)
}

// openBegin decodes the payload of a kindBegin record into log.
func openBegin(log *raft.LogState, payload []byte) (err error) {
	if len(payload) < hardStateBytes+8 {
		return corrupt("begin record of %d bytes", len(payload))
	}
	if log.HardState, err = openHardState(payload); err != nil {
		return err
	}
	log.ConfigurationIndex = raft.Index(number(payload, hardStateBytes/8))
	log.Configuration = raft.Configuration{}
	if encoded := payload[hardStateBytes+8:]; len(encoded) > 0 {
		if log.Configuration, err = raft.DecodeConfiguration(encoded); err != nil {
			return corrupt("begin record: %v", err)
		}
	}
	return nil
}
