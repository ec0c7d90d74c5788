package kv

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// BenchmarkApply applies commands with 128-byte values to a million keys, in spans (batches of log entries) of several
// sizes. In the mixed workload, half of the commands are reads.
func BenchmarkApply(b *testing.B) {
	for _, kind := range []string{"pebble", "mem", "null"} {
		for _, spanSize := range []int{1, 64, 512} {
			for _, workload := range []string{"set", "mixed"} {
				b.Run(fmt.Sprintf("%s/span=%d/%s", kind, spanSize, workload),
					func(b *testing.B) { benchApply(b, kind, spanSize, workload) })
			}
		}
	}
}

func benchApply(b *testing.B, kind string, entries int, workload string) {
	var m stateMachine
	switch kind {
	case "pebble":
		p, err := OpenPebble(Options{Dir: b.TempDir()})
		if err != nil {
			b.Fatal(err)
		}
		m = p
	case "mem":
		m = NewMem()
	default:
		m = NewNull()
	}
	defer m.Close()

	rng := rand.New(rand.NewPCG(1, 1))
	value := make([]byte, 128)
	commands := make([]raft.Entry, 1<<16)
	for i := range commands {
		key := binary.BigEndian.AppendUint64(nil, rng.Uint64N(1_000_000))
		data := AppendSet(nil, key, value, 0)
		if workload == "mixed" && i%2 == 0 {
			data = AppendGet(nil, key)
		}
		commands[i] = raft.Entry{Term: 1, Kind: raft.EntryCommand, Data: data}
	}

	results := make([][]byte, entries)
	var prev raft.EntryID
	b.ReportAllocs()
	b.ResetTimer()
	for n, offset := 0, 0; n < b.N; n, offset = n+entries, (offset+entries)%(len(commands)-entries) {
		s := raft.Span{Prev: prev, Entries: commands[offset : offset+entries]}
		if err := m.Apply(s, results); err != nil {
			b.Fatal(err)
		}
		prev = s.Last()
	}

	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "commands/s")
}
