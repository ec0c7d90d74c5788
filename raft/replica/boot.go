package replica

import (
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// booted is the state recovered at startup.
type booted struct {
	core    *raft.Core
	applied raft.EntryID // last entry applied to the state machine
	since   logSize      // size of the log up to applied
	size    logMeter     // size of the whole log
}

// boot completes any interrupted snapshot installation, and creates a core from the durable state.
func (r *Replica) boot(cfg raft.Config) (booted, error) {
	state, err := r.log.Load()
	if err != nil {
		return booted{}, fmt.Errorf("load the log: %w", err)
	}

	if begins := (raft.Snapshot{Configuration: cfg.Bootstrap}); state.Changes(begins) {
		// Once the log stores the initial configuration, later starts ignore Bootstrap. A Log implementation may ignore this
		// call; the caller must then pass the same Bootstrap at every start.
		if err = r.log.Compact(begins); err == nil {
			state, err = r.log.Load()
		}
		if err != nil {
			return booted{}, fmt.Errorf("store the initial configuration: %w", err)
		}
	}

	applied, err := r.machine.Applied()
	if err != nil {
		return booted{}, fmt.Errorf("load the state machine: %w", err)
	}
	if state, applied, err = r.redoInstall(state, applied); err != nil {
		return booted{}, fmt.Errorf("install the received snapshot: %w", err)
	}

	if lost := state.HardState.Recover; applied > state.Last.Index && lost != (raft.EntryID{}) {
		return booted{}, fmt.Errorf("boot: the log lost its end, from %v back to %v, but the state machine applied up to "+
			"%d: replace this server by one with a new id", lost, state.Last, applied)
	}
	if applied < state.First.Index || applied > state.Last.Index {
		return booted{}, fmt.Errorf("boot: the state machine applied up to %d, but the log holds (%v, %v]: the state "+
			"machine lost persisted state, or belongs to another log", applied, state.First, state.Last)
	}

	from := max(state.HardState.Commit, applied, state.First.Index)
	if from > state.Last.Index {
		return booted{}, fmt.Errorf("boot: committed %d, but the log ends at %v", state.HardState.Commit, state.Last)
	}

	s := scan{state: state, from: from, applied: applied}
	if err := s.run(r.log); err != nil {
		return booted{}, fmt.Errorf("read the log: %w", err)
	}

	noMembers := cfg.Bootstrap.IsZero() && state.Configuration.IsZero() && len(s.configurations) == 0
	if noMembers && state.HardState.Vote == cfg.ID {
		return booted{}, fmt.Errorf("boot: %w: server %d campaigned in term %d, but its log has no configuration",
			ErrNoMembers, cfg.ID, state.HardState.Term)
	}

	core, err := raft.New(cfg, raft.Boot{
		Log:            state,
		Tail:           s.tail,
		Configurations: s.configurations,
		Applied:        applied,
	})
	return booted{core: core, applied: s.appliedID, since: s.since, size: s.size}, err
}

// scan reads the log in one pass and collects the core's boot state.
type scan struct {
	state   raft.LogState
	from    raft.Index // the core keeps the entries after this index in memory
	applied raft.Index

	tail           raft.Span // (from, state.Last]
	configurations []raft.ConfigurationAt
	appliedID      raft.EntryID
	since          logSize // size of (state.First, applied]
	size           logMeter
}

func (s *scan) run(log Log) error {
	at := s.state.First
	s.visit(at)
	for at.Index < s.state.Last.Index {
		span, err := log.Read(at.Index, s.state.Last.Index, readBytesMax)
		if err != nil {
			return err
		}
		for i := range span.Entries {
			e := &span.Entries[i]
			at = raft.EntryID{Term: e.Term, Index: at.Index + 1}
			if err := s.visitEntry(at, e); err != nil {
				return err
			}
		}
	}

	return nil
}

func (s *scan) visit(at raft.EntryID) {
	if at.Index == s.applied {
		s.appliedID = at
	}
	if at.Index == s.from {
		s.tail.Prev = at
	}
}

func (s *scan) visitEntry(at raft.EntryID, e *raft.Entry) error {
	s.visit(at)
	s.size.append(at.Index-1, at.Index, e.Size())
	if at.Index <= s.applied {
		s.since.add(1, e.Size())
	}
	if at.Index > s.from {
		s.tail.Entries = append(s.tail.Entries, *e)
	}
	if e.Kind != raft.EntryConfig {
		return nil
	}

	configuration, err := raft.DecodeConfiguration(e.Data)
	if err != nil {
		return fmt.Errorf("configuration %v: %w", at, err)
	}
	s.configurations = append(s.configurations, raft.ConfigurationAt{Index: at.Index, Configuration: configuration})
	return nil
}
