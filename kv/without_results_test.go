package kv

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"testing"
)

func TestApplyWithoutResultsReachesSameState(t *testing.T) {
	rng := rand.New(rand.NewPCG(9, 10))
	withResults := newStateMachine(t, "mem")
	withoutResults := []stateMachine{newStateMachine(t, "mem"), newStateMachine(t, "pebble")}
	for range 300 {
		commands := make([][]byte, 1+rng.IntN(20))
		for i := range commands {
			commands[i] = randomCommand(rng)
		}
		applied, _ := withResults.Applied()
		mustApply(t, withResults, append(commands, []byte("rubbish"))...)
		for _, m := range withoutResults {
			if err := m.Apply(spanOf(applied, append(commands, []byte("rubbish"))...), nil); err != nil {
				t.Fatal(err)
			}
			requireSameHash(t, withResults, m)
		}
	}

	if err := NewNull().Apply(spanOf(0, nil, []byte("rubbish")), nil); err != nil {
		t.Error(err)
	}
}

// A follower passes a nil results slice to Apply, because no client waits for replies. Read commands must then not copy
// the values that they read.
func TestReadsWithoutResultsDoNotCopyValues(t *testing.T) {
	for _, kind := range stateMachineKinds {
		m := newStateMachine(t, kind)
		k := []byte("k")
		value := make([]byte, 1<<20)
		mustApply(t, m, AppendSet(nil, k, value, 0))
		var commands [][]byte
		for range 50 {
			commands = append(commands, AppendGet(nil, k), AppendMGet(nil, k, k), AppendExists(nil, k),
				AppendSet(nil, k, nil, FlagNX|FlagGet))
		}

		span := spanOf(1, commands...)
		var statsBefore, statsAfter runtime.MemStats
		runtime.ReadMemStats(&statsBefore)
		if err := m.Apply(span, nil); err != nil {
			t.Fatal(err)
		}

		runtime.ReadMemStats(&statsAfter)
		// The limit allows for Pebble's internal allocations, and is far below the size of 200 copies of the value.
		if allocatedBytes := statsAfter.TotalAlloc - statsBefore.TotalAlloc; allocatedBytes > uint64(16*len(value)) {
			t.Errorf("%s: reads without results allocated %d KiB, want at most 16 MiB", kind, allocatedBytes>>10)
		}
		if got := mustApply(t, m, AppendGet(nil, k))[0]; len(got.Bulk) != len(value) {
			t.Errorf("%s: the value has %d bytes, want %d", kind, len(got.Bulk), len(value))
		}
	}
}

// TestGetsOfALargeValueShareOneCopy reads a large value many times in one Apply call, with writes in between.
func TestGetsOfALargeValueShareOneCopy(t *testing.T) {
	for _, kind := range stateMachineKinds {
		m := newStateMachine(t, kind)
		k := []byte("k")
		oldValue := make([]byte, 1<<20)
		value := bytes.Repeat([]byte("v"), 1<<20)
		var commands [][]byte
		for range 100 {
			commands = append(commands, AppendGet(nil, k), AppendExists(nil, k))
		}

		allCommands := slices.Concat([][]byte{AppendSet(nil, k, oldValue, 0)}, commands,
			[][]byte{AppendSet(nil, k, value, 0)}, commands, [][]byte{AppendDel(nil, k)}, commands)
		var statsBefore, statsAfter runtime.MemStats
		runtime.ReadMemStats(&statsBefore)
		results := make([][]byte, len(allCommands))
		if err := m.Apply(spanOf(0, allCommands...), results); err != nil {
			t.Fatal(err)
		}

		runtime.ReadMemStats(&statsAfter)
		// The limit is far below the size of 200 copies of the value.
		if allocatedBytes := statsAfter.TotalAlloc - statsBefore.TotalAlloc; allocatedBytes > 32<<20 {
			t.Errorf("%s: 200 GETs of two 1 MiB values allocated %d KiB, want at most 32 MiB", kind, allocatedBytes>>10)
		}

		var want Reply
		var c Command
		for i, result := range results {
			got, err := DecodeReply(result)
			if err = errors.Join(err, c.Decode(allCommands[i])); err != nil {
				t.Fatal(err)
			}
			switch {
			case c.Op == OpSet:
				want = bulkReply(string(c.Value))
			case c.Op == OpDel:
				want = nilReply
			case c.Op == OpGet && !reflect.DeepEqual(got, want):
				t.Fatalf("%s: result %d: got reply kind %v with %d bytes, want the current value of the key", kind, i, got.Kind,
					len(got.Bulk))
			}
		}
	}
}
