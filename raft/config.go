package raft

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/internal/valid"
)

// Config configures one server's core. A field left at zero takes its default value.
type Config struct {
	// ID identifies this server.
	ID NodeID
	// Bootstrap is the cluster's initial configuration. It includes this server and must be the same on all initial
	// servers. It applies only if [LogState] has no configuration. The driver stores it before the first start, so that a
	// different Bootstrap has no effect later. Leave it empty on a server that joins a cluster: that server gets its
	// configuration from the leader. Voters is a shorthand for a Bootstrap without addresses, in any order.
	Bootstrap Configuration
	Voters    []NodeID
	// Incarnation counts this server's starts, so that each start uses different random timeouts and read request IDs. It
	// must increase with each start if followers call ReadIndex; package replica ensures that. Default 0.
	Incarnation uint64
	// ElectionTicksMin and ElectionTicksMax bound the randomized election timeout, which is drawn uniformly from [min,
	// max] at each change of role or term (§5.2, §9.3). The minimum is also the check-quorum interval, and how long a
	// follower denies pre-votes and votes after it hears from a leader. Defaults 30 and twice the minimum. Lower values
	// shorten outages and cause more spurious elections. A narrow range causes more split votes.
	ElectionTicksMin, ElectionTicksMax int
	// HeartbeatTicks is the heartbeat interval, which must be below ElectionTicksMin. Default a third of ElectionTicksMin.
	// A lower value detects lost messages sooner and sends more messages.
	HeartbeatTicks int
	// TickNanos is the length of a tick on the clock of [Core.SetClock]. With it, a leader notices that its process was
	// paused; see [Core.InDoubt]. Package replica sets it. Default 0: pauses go unnoticed.
	TickNanos int64
	// NoPreVote disables pre-vote (thesis §9.6), so a partitioned server disrupts the cluster when it reconnects. The
	// disruption may last indefinitely if that server was demoted to a learner during the partition and its election
	// timeout is much shorter than that of the other servers.
	NoPreVote bool
	// NoCheckQuorum disables check-quorum (thesis §6.2) and leader stickiness: the followers' refusal to vote while they
	// hear from a leader (thesis §4.2.3).
	NoCheckQuorum bool
	// DisconnectHints makes a follower start a pre-vote as soon as its connections to the leader break (see
	// [Core.Disconnected]). Other servers grant the pre-vote only if they have lost the leader too. Failover after a
	// process crash then takes milliseconds, and a single broken connection costs one round of messages. This option
	// requires pre-vote and check-quorum. No server may use leases, because an early vote would violate them. The
	// core cannot know the other servers' settings, so the default is off. Package server compares them in its
	// handshakes, and turns the hints on by default.
	DisconnectHints bool
	// AdaptiveTimeout makes a follower start a pre-vote once the leader has been silent for twice the longest recent gap
	// between its messages, and for at least four heartbeat intervals. Other servers grant the pre-vote only if they
	// suspect the leader too. The normal election timeout applies from ElectionTicksMin on, so HeartbeatTicks must be
	// below a quarter of ElectionTicksMin and equal on all servers. This option detects a failed host sooner, but a pause
	// longer than any in the last day may cause an election. It has the same requirements as DisconnectHints.
	AdaptiveTimeout bool
	// ReturnTicks, if not 0, returns leadership to a voter with a higher [Member.Priority], once that voter has been
	// caught up for this long. Each return doubles the delay, up to 200 times ReturnTicks, until there has been none
	// for 1200 times ReturnTicks. The target of a [Core.Transfer] keeps leadership for that maximum, unless the voter
	// restarts or a priority changes. Both servers need the setting. Default 0: priorities affect only elections.
	ReturnTicks int

	// MessageEntriesMax and MessageBytesMax limit one AppendEntries message, which may always carry one entry of any size.
	// MessageEntriesMax is at most MessageEntriesLimit. Defaults 4096 and 1 MiB. Higher values mean fewer messages and
	// more head-of-line blocking. [Core.SetWindowBytes] can lower the limit in bytes.
	MessageEntriesMax, MessageBytesMax int
	// InflightMessagesMax and InflightBytesMax limit the unacknowledged data per follower. Defaults 64 and 8 MiB. Lower
	// values produce larger batches. A limit of one message disables pipelining. On a long link, the leader spreads the
	// messages over the round trip.
	InflightMessagesMax, InflightBytesMax int
	// InflightMessagesExtra is how far a long link may exceed InflightMessagesMax, so that a message can leave on every
	// tick: by one for each tick of the round trip beyond half of that limit. By default, it covers a round trip of
	// ElectionTicksMin. It is 0 by default if InflightMessagesMax or AdaptiveWindow is set, and at most 4096.
	InflightMessagesExtra int
	// AdaptiveWindow varies each follower's window between 4 messages and InflightMessagesMax. The window shrinks, which
	// enlarges batches, while the follower keeps up with the fastest one, and grows while it lags. Default: fixed at the
	// maximum.
	AdaptiveWindow bool
	// UncommittedEntriesMax and UncommittedBytesMax limit the entries that are uncommitted or not yet durable locally. At
	// the limit, [Core.Propose] accepts nothing, and a follower accepts no more commands of the current term. Defaults
	// 65536 and 16 MiB. Lower values use less memory and apply backpressure sooner. Reduce high limits gradually: if the
	// existing backlog is more than four times both the new limit and the default, it can never be committed.
	UncommittedEntriesMax, UncommittedBytesMax int
	// TailEntriesMax and TailBytesMax limit the committed entries cached in memory for slow followers and for applying.
	// Older entries are read from storage. Defaults 65536 and 32 MiB. Memory is released in blocks of up to 1024 entries
	// and 256 KiB, or in the batches in which the entries were proposed, received or loaded.
	TailEntriesMax, TailBytesMax int
	// ApplyBytesMax limits the entries passed to the state machine and not yet applied. Default 4 MiB. A higher value
	// allows larger batches and uses more memory.
	ApplyBytesMax int
	// ApplyUnsynced lets a leader apply committed entries before they are durable on its own disk (thesis §10.2.1), so a
	// slow or stalled disk does not delay its replies. The driver must then ensure that an entry becomes durable in the
	// log before it does in the state machine: after a crash, the state machine must not be ahead of the log. Default:
	// only locally durable entries are applied.
	ApplyUnsynced bool

	// SnapshotChunkBytes is the size of a snapshot chunk. SnapshotInflightBytes limits the chunks that a follower has not
	// yet acknowledged as stored. Defaults 256 KiB and 8 MiB, which fills the same links as InflightBytesMax. Lower
	// values slow the transfer, use less memory and leave more bandwidth for entries.
	SnapshotChunkBytes, SnapshotInflightBytes int
	// PromoteLagMax is the maximum lag, in entries, at which a learner may be promoted (thesis §4.2.1). Default 4096. With
	// a higher value, a new voter may delay commits for longer while it catches up.
	PromoteLagMax int
	// ReadsMax limits the local and follower reads that wait for a read index. Further reads fail with ErrBusy. Default
	// 4096.
	ReadsMax int
	// LeaseNanos, if not 0, enables lease reads (thesis §6.4.1) and sets the lease duration. A lease starts, on the
	// leader's monotonic clock, when the leader sends a heartbeat round that a majority then acknowledges. Reads under the
	// lease need no further round. The lease plus the maximum clock drift must be less than the minimum election timeout
	// minus two ticks. All voters must deny votes for longer than the lease: see [Core.TrustLeases] and QuietTicks.
	// Default 0: reads never depend on a clock.
	LeaseNanos int64
	// QuietTicks is how long this server denies votes after it starts, because a lease from before the restart may still
	// be valid. Default ElectionTicksMin if LeaseNanos is set, otherwise 0.
	QuietTicks int
	// Seed seeds the random election timeouts. Servers with the same seed and different IDs draw different timeouts.
	Seed uint64
}

// Default limits on uncommitted entries.
const (
	uncommittedEntriesDefault = 1 << 16
	uncommittedBytesDefault   = 16 << 20
)

// The default of InflightMessagesMax, and the maximum of InflightMessagesExtra.
const inflightMessagesDefault, inflightExtraLimit = 64, 4096

// MessageEntriesLimit is the maximum of MessageEntriesMax. Receivers reject messages with more entries, because decoded
// entries take more memory than their encoding.
const MessageEntriesLimit = 1 << 16

// WithDefaults returns a copy in which zero fields have their defaults.
func (c Config) WithDefaults() Config {
	if c.Bootstrap.IsZero() && len(c.Voters) > 0 {
		c.Bootstrap = NewConfiguration(c.Voters...)
	}

	c.Voters = slices.Clone(c.Voters)
	slices.Sort(c.Voters)
	c.ElectionTicksMin = cmp.Or(c.ElectionTicksMin, 30)
	c.ElectionTicksMax = cmp.Or(c.ElectionTicksMax, 2*c.ElectionTicksMin)
	c.HeartbeatTicks = cmp.Or(c.HeartbeatTicks, max(1, c.ElectionTicksMin/3))

	if c.LeaseNanos > 0 {
		c.QuietTicks = cmp.Or(c.QuietTicks, c.ElectionTicksMin)
	}

	c.MessageEntriesMax = cmp.Or(c.MessageEntriesMax, 4096)
	c.MessageBytesMax = cmp.Or(c.MessageBytesMax, 1<<20)
	if c.InflightMessagesMax == 0 && !c.AdaptiveWindow {
		ticks := min(max(0, c.ElectionTicksMin-inflightMessagesDefault/2), inflightExtraLimit)
		c.InflightMessagesExtra = cmp.Or(c.InflightMessagesExtra, ticks)
	}
	c.InflightMessagesMax = cmp.Or(c.InflightMessagesMax, inflightMessagesDefault)
	c.InflightBytesMax = cmp.Or(c.InflightBytesMax, 8<<20)
	c.UncommittedEntriesMax = cmp.Or(c.UncommittedEntriesMax, uncommittedEntriesDefault)
	c.UncommittedBytesMax = cmp.Or(c.UncommittedBytesMax, uncommittedBytesDefault)
	c.TailEntriesMax = cmp.Or(c.TailEntriesMax, 1<<16)
	c.TailBytesMax = cmp.Or(c.TailBytesMax, 32<<20)
	c.ApplyBytesMax = cmp.Or(c.ApplyBytesMax, 4<<20)
	c.SnapshotChunkBytes = cmp.Or(c.SnapshotChunkBytes, 256<<10)
	c.SnapshotInflightBytes = cmp.Or(c.SnapshotInflightBytes, 8<<20)
	c.PromoteLagMax = cmp.Or(c.PromoteLagMax, 4096)
	c.ReadsMax = cmp.Or(c.ReadsMax, 4096)
	return c
}

// Validate returns all validation errors. Call it on the result of WithDefaults.
func (c Config) Validate() error {
	var errs valid.Errors
	fault := errs.Check
	fault(c.ID != None, "ID: %d is not a valid server ID; want at least 1", c.ID)
	if !c.Bootstrap.IsZero() {
		_, member := c.Bootstrap.Member(c.ID)
		fault(member, "ID: %d is not one of the servers %v", c.ID, c.Bootstrap)
		if err := c.Bootstrap.Validate(); err != nil {
			errs = append(errs, fmt.Errorf("Bootstrap: %w", err))
		}
	}

	fault(c.TickNanos >= 0, "TickNanos: %d; want at least 0", c.TickNanos)
	fault(c.LeaseNanos >= 0, "LeaseNanos: %d; want at least 0", c.LeaseNanos)
	fault(c.ReturnTicks >= 0, "ReturnTicks: %d; want at least 0", c.ReturnTicks)
	fault(c.QuietTicks >= 0, "QuietTicks: %d; want at least 0", c.QuietTicks)
	fault(c.LeaseNanos == 0 || !c.NoCheckQuorum, "LeaseNanos: %d with NoCheckQuorum; leases require check-quorum",
		c.LeaseNanos)
	fault(!c.DisconnectHints || (!c.NoPreVote && !c.NoCheckQuorum && c.LeaseNanos == 0),
		"DisconnectHints: true with NoPreVote %v, NoCheckQuorum %v, LeaseNanos %d; want none of them",
		c.NoPreVote, c.NoCheckQuorum, c.LeaseNanos)
	fault(!c.AdaptiveTimeout || (!c.NoPreVote && !c.NoCheckQuorum && c.LeaseNanos == 0),
		"AdaptiveTimeout: true with NoPreVote %v, NoCheckQuorum %v, LeaseNanos %d; want none of them",
		c.NoPreVote, c.NoCheckQuorum, c.LeaseNanos)
	fault(c.ElectionTicksMin >= 2, "ElectionTicksMin: %d; want at least 2", c.ElectionTicksMin)
	fault(c.ElectionTicksMax >= c.ElectionTicksMin,
		"ElectionTicksMax: %d is below ElectionTicksMin %d", c.ElectionTicksMax, c.ElectionTicksMin)
	fault(c.MessageEntriesMax <= MessageEntriesLimit, "MessageEntriesMax: %d; want at most %d",
		c.MessageEntriesMax, MessageEntriesLimit)
	fault(c.InflightMessagesExtra >= 0 && c.InflightMessagesExtra <= inflightExtraLimit,
		"InflightMessagesExtra: %d; want 0 to %d", c.InflightMessagesExtra, inflightExtraLimit)
	fault(c.HeartbeatTicks < c.ElectionTicksMin,
		"HeartbeatTicks: %d; want below ElectionTicksMin %d", c.HeartbeatTicks, c.ElectionTicksMin)

	for _, limit := range []struct {
		name  string
		value int
	}{
		{"HeartbeatTicks", c.HeartbeatTicks}, {"MessageEntriesMax", c.MessageEntriesMax},
		{"MessageBytesMax", c.MessageBytesMax}, {"InflightMessagesMax", c.InflightMessagesMax},
		{"InflightBytesMax", c.InflightBytesMax}, {"UncommittedEntriesMax", c.UncommittedEntriesMax},
		{"UncommittedBytesMax", c.UncommittedBytesMax}, {"TailEntriesMax", c.TailEntriesMax},
		{"TailBytesMax", c.TailBytesMax}, {"ApplyBytesMax", c.ApplyBytesMax},
		{"SnapshotChunkBytes", c.SnapshotChunkBytes}, {"SnapshotInflightBytes", c.SnapshotInflightBytes},
		{"PromoteLagMax", c.PromoteLagMax}, {"ReadsMax", c.ReadsMax},
	} {
		fault(limit.value >= 1, "%s: %d; want at least 1", limit.name, limit.value)
	}

	return errs.Err()
}

// Boot is the persistent state from which a server starts.
type Boot struct {
	Log LogState
	// Tail holds the entries above the stored commit index. It starts after max(Log.HardState.Commit, Applied,
	// Log.First.Index) and ends at Log.Last.
	Tail Span
	// Configurations lists all EntryConfig entries in (Log.First.Index, Log.Last.Index], in order.
	Configurations []ConfigurationAt
	// Applied is the index of the last entry applied to the state machine.
	Applied Index
}

// term returns the term and vote to start with. A crash may leave a stored snapshot whose term is newer than the stored
// term. The server then starts in the snapshot's term without a vote: any vote in that term would already be durable.
func (b Boot) term() (Term, NodeID) {
	if hs := b.Log.HardState; hs.Term >= b.Log.First.Term {
		return hs.Term, hs.Vote
	}
	return b.Log.First.Term, None
}

func (b Boot) commit() Index { return max(b.Log.HardState.Commit, b.Applied, b.Log.First.Index) }

// Validate returns an error if the stored state is inconsistent.
func (b Boot) Validate() error {
	hs := b.Log.HardState
	term, _ := b.term()
	switch {
	case b.Applied < b.Log.First.Index:
		return fmt.Errorf("state machine applied up to %d, but the log begins after %v", b.Applied, b.Log.First)
	case b.Applied > b.Log.Last.Index:
		return fmt.Errorf("state machine applied up to %d, but the log ends at %v", b.Applied, b.Log.Last)
	case hs.Commit > b.Log.Last.Index:
		return fmt.Errorf("commit index %d, but the log ends at %v", hs.Commit, b.Log.Last)
	case b.Log.Last.Term > term:
		return fmt.Errorf("term %d, but the log ends at %v", term, b.Log.Last)
	case b.Tail.Prev.Index != b.commit():
		return fmt.Errorf("tail begins after %d, want the commit index %d", b.Tail.Prev.Index, b.commit())
	case b.Tail.Last() != b.Log.Last:
		return fmt.Errorf("tail ends at %v, want %v", b.Tail.Last(), b.Log.Last)
	}

	return nil
}
