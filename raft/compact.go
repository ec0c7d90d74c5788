package raft

// SnapshotOf returns the metadata of a snapshot that ends at id. That entry must be applied, and must either be in the
// log or be the last compacted entry. SnapshotOf reports false if the log is compacted beyond id, or if this server
// joined the cluster later and does not know the configuration as of id.
func (c *Core) SnapshotOf(id EntryID) (Snapshot, bool) {
	if id.Index < c.first.Index || id.Index > c.commitIndex {
		return Snapshot{}, false
	}
	at := c.configurations[c.configurationUpto(id.Index)]
	if at.Configuration.IsZero() {
		return Snapshot{}, false
	}
	return Snapshot{Last: id, Configuration: at.Configuration, ConfigurationIndex: at.Index}, true
}

// heldEntriesMax limits the entries that a leader keeps uncompacted for a follower that is receiving a snapshot. A
// follower that falls further behind needs another snapshot.
const heldEntriesMax = 1 << 20

// Compact discards the log up to the entry upto (§7), which must be durable in the state machine. It returns the
// snapshot metadata to store in place of the discarded entries, or false if there is nothing to compact. A leader
// retains up to 2^20 entries for a follower that is receiving a snapshot.
func (c *Core) Compact(upto EntryID) (Snapshot, bool) {
	newest := upto.Index
	for i := range c.peers {
		p := &c.peers[i]
		of := p.stream.last
		if c.role == Leader && p.streams() && of != (EntryID{}) && of.Index < upto.Index &&
			newest-of.Index <= heldEntriesMax {
			upto = of
		}
	}
	return c.ForceCompact(upto)
}

// ForceCompact is like Compact, but keeps no entries for followers: a follower that is receiving a snapshot will need
// another one.
func (c *Core) ForceCompact(upto EntryID) (Snapshot, bool) {
	s, ok := c.SnapshotOf(upto)
	if !ok || upto.Index <= c.first.Index || upto.Index > c.lastApplied {
		return Snapshot{}, false
	}
	c.first = upto
	c.configurations = append([]ConfigurationAt(nil), c.configurations[c.configurationUpto(upto.Index):]...)
	c.checkInvariants()
	return s, true
}
