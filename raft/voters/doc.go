// Package voters counts the voters of a Raft configuration, for decisions outside of the core.
package voters
