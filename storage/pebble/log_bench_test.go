package pebble

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

const benchDataBytes = 200

func benchSpan(prev raft.EntryID, n int) raft.Span {
	entries := make([]raft.Entry, n)
	for i := range entries {
		entries[i] = raft.Entry{Term: 1, Kind: raft.EntryCommand, Data: bytes.Repeat([]byte{byte(i)}, benchDataBytes)}
	}
	return raft.Span{Prev: prev, Entries: entries, Encoded: raft.AppendEntries(nil, entries)}
}

// BenchmarkAppend measures synced appends of 200-byte entries, for several batch sizes and numbers of appends in flight
// (depth), with and without prefilled WAL files (prime).
func BenchmarkAppend(b *testing.B) {
	for _, primeBytes := range []int{storage.WALPrimeOff, 0} {
		for _, entries := range []int{1, 64} {
			for _, depth := range []int{1, 2, 8} {
				name := fmt.Sprintf("prime=%t/entries=%d/depth=%d", primeBytes == 0, entries, depth)
				b.Run(name, func(b *testing.B) { benchAppend(b, primeBytes, entries, depth) })
			}
		}
	}
}

func benchAppend(b *testing.B, primeBytes, entries, depth int) {
	o := storage.Options{Dir: b.TempDir(), Cluster: "bench", Node: 1, WALPrimeBytes: primeBytes}
	l, err := Open(o)
	if err != nil {
		b.Fatal(err)
	}
	defer l.Close()

	if _, err := l.Load(); err != nil {
		b.Fatal(err)
	}
	type pendingAppend struct {
		wait  func() error
		start time.Time
	}

	// Up to depth appends are in flight. This goroutine waits for them in order.
	tokens := make(chan struct{}, depth)
	queue := make(chan pendingAppend, depth)
	done := make(chan []time.Duration)
	go func() {
		var latencies []time.Duration
		for p := range queue {
			if err := p.wait(); err != nil {
				b.Error(err)
			}
			latencies = append(latencies, time.Since(p.start))
			<-tokens
		}
		done <- latencies
	}()

	prev := raft.EntryID{}
	span := benchSpan(prev, entries)
	hs := raft.HardState{Term: 1, Vote: 1}
	b.ReportAllocs()
	b.ResetTimer()
	for range b.N {
		tokens <- struct{}{}
		span.Prev = prev
		hs.Commit = prev.Index
		start := time.Now()
		wait, err := l.Append(&hs, []raft.Span{span})
		if err != nil {
			b.Fatal(err)
		}
		prev = span.Last()
		queue <- pendingAppend{wait, start}
	}

	close(queue)
	latencies := <-done
	b.StopTimer()
	slices.Sort(latencies)
	b.ReportMetric(float64(b.N*entries)/b.Elapsed().Seconds(), "entries/s")
	b.ReportMetric(float64(latencies[len(latencies)/2].Microseconds()), "p50-us")
	b.ReportMetric(float64(latencies[len(latencies)*99/100].Microseconds()), "p99-us")
}

// BenchmarkOpen measures the creation of a log, with and without priming (prefilling the WAL files).
func BenchmarkOpen(b *testing.B) {
	for _, primeBytes := range []int{storage.WALPrimeOff, 0} {
		b.Run(fmt.Sprintf("prime=%t", primeBytes == 0), func(b *testing.B) {
			for range b.N {
				l, err := Open(storage.Options{Dir: b.TempDir(), Cluster: "bench", Node: 1, WALPrimeBytes: primeBytes})
				if err != nil {
					b.Fatal(err)
				}
				if err := l.Close(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkCompact appends one memtable's worth of entries and compacts all but the last 100. It times only the
// compaction, which costs one WAL sync, plus one manifest sync if an SSTable can be dropped.
func BenchmarkCompact(b *testing.B) {
	o := storage.Options{Dir: b.TempDir(), Cluster: "bench", Node: 1, MemTableBytes: 4 << 20}
	l, err := Open(o)
	if err != nil {
		b.Fatal(err)
	}
	defer l.Close()

	if _, err := l.Load(); err != nil {
		b.Fatal(err)
	}
	var last raft.EntryID
	b.ResetTimer()

	for range b.N {
		b.StopTimer()
		for range 80 {
			s := benchSpan(last, 250)
			wait, err := l.Append(nil, []raft.Span{s})
			if err == nil {
				err = wait()
			}
			if err != nil {
				b.Fatal(err)
			}
			last = s.Last()
		}
		b.StartTimer()
		if err := l.Compact(raft.Snapshot{Last: raft.EntryID{Term: 1, Index: last.Index - 100}}); err != nil {
			b.Fatal(err)
		}
	}
}
