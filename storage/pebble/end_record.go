package pebble

import (
	"encoding/binary"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

func openEnd(value []byte) (watermark.End, error) {
	n, err := openNumbers(endKey(), value, 4)
	if err != nil {
		return watermark.End{}, fmt.Errorf("end record: %w", err)
	}
	return watermark.End{
		Seq:   n[0],
		Chain: watermark.Chain(n[1]),
		Last:  raft.EntryID{Term: raft.Term(n[2]), Index: raft.Index(n[3])},
	}, nil
}

// builder fills a Pebble batch, and adds each write to the log's hash chain.
type builder struct {
	batch *pebble.Batch
	end   watermark.End // initially the log's end before this batch; updated by each write
	// merges makes setRun write merge operands, whose keys must not exist; see flushFilter.
	merges bool
}

// setRecord writes a record that consists of numbers and a checksum.
func (b *builder) setRecord(key []byte, numbers ...uint64) error {
	op := b.batch.SetDeferred(len(key), recordBytes(len(numbers)))
	copy(op.Key, key)
	b.end.Chain = b.end.Chain.Add(uint64(putRecord(op.Key, op.Value, numbers...)))
	return op.Finish()
}

func (b *builder) setHardState(hs raft.HardState) error {
	return b.setRecord(hardStateKey(), uint64(hs.Term), uint64(hs.Vote), uint64(hs.Commit),
		uint64(hs.Recover.Term), uint64(hs.Recover.Index))
}

func (b *builder) setFirst(first raft.Snapshot) error {
	value := sealFirst(first)
	// Hash the stored checksum, not the value: the CRC of data that ends in its own CRC is always the same.
	b.end.Chain = b.end.Chain.Add(uint64(binary.LittleEndian.Uint32(value[len(value)-4:])))
	return b.batch.Set(firstKey(), value, nil)
}

// removeRuns removes every run (a group of entries stored under one key) whose first index is in [from, to).
func (b *builder) removeRuns(from, to raft.Index) error {
	b.end.Chain = b.end.Chain.Add(uint64(from)).Add(uint64(to))
	return b.batch.DeleteRange(runKey(from), runKey(to), nil)
}

// setRun writes a run with header h. The callback put must append the encoded entries, which are size bytes long.
func (b *builder) setRun(h runHeader, size int, put func([]byte) []byte) error {
	begin := b.batch.SetDeferred
	if b.merges {
		begin = b.batch.MergeDeferred
	}
	op := begin(runKeyBytes, runHeaderBytes+size)
	putRunKey(op.Key, h.first)
	put(op.Value[runHeaderBytes:runHeaderBytes])
	b.end.Chain = b.end.Chain.Add(uint64(sealRun(h, op.Value)))
	return op.Finish()
}

// finish completes the batch with the end record, which holds its sequence number, the hash chain and last, the log's
// last entry after the batch.
func (b *builder) finish(last raft.EntryID) (watermark.End, error) {
	b.end.Seq++
	b.end.Last = last
	b.end.Chain = b.end.Chain.Add(b.end.Seq)
	e := b.end
	return e, b.setRecord(endKey(), e.Seq, uint64(e.Chain), uint64(last.Term), uint64(last.Index))
}
