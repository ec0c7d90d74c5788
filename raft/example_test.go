package raft_test

import (
	"fmt"
	"log"

	"github.com/raftmark/raftmark/raft"
)

// drive does a core's pending work, and returns the messages to send. A real driver also handles Ready.Fetch and
// snapshots, which three nodes with a short log do not need.
func drive(core *raft.Core) []raft.Message {
	var outbox []raft.Message
	var ready raft.Ready
	for core.Ready(&ready) {
		outbox = append(outbox, ready.SendNow...)

		if ready.Write != 0 {
			_, _ = ready.HardState, ready.Append // a real driver makes both durable here
			core.Synced(ready.Write)
		}
		outbox = append(outbox, ready.SendAfterSync...)

		for _, apply := range ready.Apply {
			for _, entry := range apply.Span.Entries {
				if entry.Kind == raft.EntryCommand {
					fmt.Printf("node %d applies %q\n", core.ID(), entry.Data)
				}
			}
			core.Applied(apply.Upto)
		}
	}
	return outbox
}

// This example runs three servers in one goroutine, without a clock, a disk or a network.
func ExampleCore() {
	voters := []raft.NodeID{1, 2, 3}
	cores := map[raft.NodeID]*raft.Core{}
	for _, id := range voters {
		core, err := raft.New(raft.Config{ID: id, Voters: voters}, raft.Boot{})
		if err != nil {
			log.Fatal(err)
		}
		cores[id] = core
	}

	proposed := false
	for range 200 {
		for _, id := range voters {
			core := cores[id]
			core.Tick()
			if core.Role() == raft.Leader && !proposed {
				proposed = core.Propose([]raft.Entry{{Kind: raft.EntryCommand, Data: []byte("hello")}}) == 1
			}

			for _, message := range drive(core) {
				if err := cores[message.To].Step(message); err != nil {
					log.Fatal(err)
				}
			}
		}
	}
	// Unordered output:
	// node 1 applies "hello"
	// node 2 applies "hello"
	// node 3 applies "hello"
}
