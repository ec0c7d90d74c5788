package snapshot

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// See the package comment for the format.
const (
	magic   = "raftsnap"
	version = 1
	// versionReceipt marks a received snapshot whose data is only a reference to staged state; see [Stager]. Such a file
	// is never sent to another node.
	versionReceipt = 2

	headerFixedBytes = len(magic) + 1 + 4
	checksumBytes    = 4
	// nameBytesMax limits an encoded raft.Snapshot. It fits the largest valid configuration.
	nameBytesMax = 128 << 10
	_            = uint(nameBytesMax - raft.MembersMax*(raft.AddressBytesMax+32) - 64)

	blockHeaderBytes = 4 + checksumBytes
	blockDataBytes   = 64 << 10
	blockBytes       = blockHeaderBytes + blockDataBytes
	trailerDataBytes = 8 + checksumBytes
	trailerBytes     = blockHeaderBytes + trailerDataBytes
)

// castagnoli is the read-only table for all checksums.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func corrupt(format string, args ...any) error {
	return fmt.Errorf(format+": %w", append(args, storage.ErrCorrupt)...)
}

// appendName appends the encoding of the snapshot metadata s, which the file format calls the name.
func appendName(dst []byte, s raft.Snapshot) []byte {
	dst = binary.AppendUvarint(dst, uint64(s.Last.Term))
	dst = binary.AppendUvarint(dst, uint64(s.Last.Index))
	dst = binary.AppendUvarint(dst, uint64(s.ConfigurationIndex))
	configuration := s.Configuration.AppendTo(nil)
	dst = binary.AppendUvarint(dst, uint64(len(configuration)))
	return append(dst, configuration...)
}

// decodeName decodes snapshot metadata. src must have no trailing bytes.
func decodeName(src []byte) (raft.Snapshot, error) {
	var numbers [4]uint64
	rest := src
	for i := range numbers {
		v, n := binary.Uvarint(rest)
		if n <= 0 {
			return raft.Snapshot{}, corrupt("snapshot metadata is truncated")
		}
		numbers[i], rest = v, rest[n:]
	}

	if numbers[3] != uint64(len(rest)) {
		return raft.Snapshot{}, corrupt("snapshot metadata: configuration of %d bytes in %d", numbers[3], len(rest))
	}

	configuration, err := raft.DecodeConfiguration(rest)
	if err != nil {
		return raft.Snapshot{}, corrupt("snapshot metadata: %v", err)
	}

	s := raft.Snapshot{
		Last:               raft.EntryID{Term: raft.Term(numbers[0]), Index: raft.Index(numbers[1])},
		ConfigurationIndex: raft.Index(numbers[2]),
		Configuration:      configuration,
	}
	if !bytes.Equal(appendName(nil, s), src) {
		return raft.Snapshot{}, corrupt("snapshot metadata is not in canonical form")
	}
	return s, nil
}

// encodeHeader returns the file header for a snapshot. name is its encoded metadata.
func encodeHeader(version byte, name []byte) []byte {
	header := append(make([]byte, 0, headerFixedBytes+len(name)+checksumBytes), magic...)
	header = append(header, version)
	header = binary.LittleEndian.AppendUint32(header, uint32(len(name)))
	header = append(header, name...)
	return binary.LittleEndian.AppendUint32(header, crc32.Checksum(header, castagnoli))
}

// blockChecksum returns the checksum of a block's number and data.
func blockChecksum(number uint64, data []byte) uint32 {
	var prefix [8]byte
	binary.LittleEndian.PutUint64(prefix[:], number)
	return crc32.Update(crc32.Checksum(prefix[:], castagnoli), castagnoli, data)
}

// putBlockHeader fills in the header of a block with n bytes of data. n is 0 for the trailer.
func putBlockHeader(block []byte, number uint64, n int) {
	binary.LittleEndian.PutUint32(block, uint32(n))
	binary.LittleEndian.PutUint32(block[4:], blockChecksum(number, block[blockHeaderBytes:]))
}

// encodeTrailer returns the trailer for the given block count and data size. The last argument is the checksum of all
// earlier bytes.
func encodeTrailer(blocks, dataBytes uint64, whole uint32) []byte {
	trailer := make([]byte, trailerBytes)
	binary.LittleEndian.PutUint64(trailer[blockHeaderBytes:], dataBytes)
	binary.LittleEndian.PutUint32(trailer[blockHeaderBytes+8:], whole)
	putBlockHeader(trailer, blocks, 0)
	return trailer
}
