package kv

import (
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// BenchmarkSnapshot takes, persists, streams and closes snapshots of a state machine with 250,000 values of 128 bytes,
// while it applies batches of 64 entries. It reports the duration of each step, and the latency of Apply with and
// without a concurrent snapshot.
func BenchmarkSnapshot(b *testing.B) {
	for _, kind := range []string{"pebble", "mem"} {
		b.Run(kind, func(b *testing.B) { benchSnapshot(b, kind) })
	}
}

func benchSnapshot(b *testing.B, kind string) {
	const keys, entries = 250_000, 64
	var m stateMachine = NewMem()
	if kind == "pebble" {
		p, err := OpenPebble(Options{Dir: b.TempDir()})
		if err != nil {
			b.Fatal(err)
		}
		m = p
	}
	defer m.Close()

	rng := rand.New(rand.NewPCG(1, 1))
	value := make([]byte, 128)
	var prev raft.EntryID
	commands := make([]raft.Entry, entries)
	apply := func(nextKey func() uint64) time.Duration {
		for i := range commands {
			key := binary.BigEndian.AppendUint64(nil, nextKey())
			commands[i] = raft.Entry{Term: 1, Kind: raft.EntryCommand, Data: AppendSet(nil, key, value, 0)}
		}
		s := raft.Span{Prev: prev, Entries: commands}
		start := time.Now()
		if err := m.Apply(s, nil); err != nil {
			b.Fatal(err)
		}
		prev = s.Last()
		return time.Since(start)
	}

	keyCount := uint64(0)
	for keyCount < keys {
		apply(func() uint64 { keyCount++; return keyCount })
	}

	randomKey := func() uint64 { return rng.Uint64N(keys) }
	var baselineLatencies, snapshotLatencies []time.Duration
	var maxSnapshotTime, persistTime, streamTime, closeTime time.Duration
	b.ResetTimer()

	for range b.N {
		for range 2000 {
			baselineLatencies = append(baselineLatencies, apply(randomKey))
		}
		start := time.Now()
		v, err := m.Snapshot()
		if err != nil {
			b.Fatal(err)
		}

		maxSnapshotTime = max(maxSnapshotTime, time.Since(start))
		done := make(chan error, 1)
		go func() {
			t0 := time.Now()
			err := v.Persist()
			t1 := time.Now()
			err = errors.Join(err, v.Stream(func([]byte) error { return nil }))
			t2 := time.Now()
			err = errors.Join(err, v.Close())
			persistTime, streamTime, closeTime = persistTime+t1.Sub(t0), streamTime+t2.Sub(t1), closeTime+time.Since(t2)
			done <- err
		}()

		for inProgress := true; inProgress; {
			snapshotLatencies = append(snapshotLatencies, apply(randomKey))
			select {
			case err := <-done:
				if err != nil {
					b.Fatal(err)
				}
				inProgress = false
			default:
			}
		}
	}

	b.StopTimer()
	ms := func(d time.Duration) float64 { return float64(d) / 1e6 }
	b.ReportMetric(ms(maxSnapshotTime), "ms/taken-max")
	b.ReportMetric(ms(persistTime)/float64(b.N), "ms/persist")
	b.ReportMetric(ms(streamTime)/float64(b.N), "ms/stream")
	b.ReportMetric(ms(closeTime)/float64(b.N), "ms/close")
	for name, latencies := range map[string][]time.Duration{"alone": baselineLatencies, "beside": snapshotLatencies} {
		slices.Sort(latencies)
		b.ReportMetric(ms(latencies[len(latencies)*99/100]), "ms/apply-"+name+"-p99")
		b.ReportMetric(ms(latencies[len(latencies)-1]), "ms/apply-"+name+"-max")
	}
}
