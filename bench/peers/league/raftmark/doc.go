// Package raftmark adds raftmark's own server to the failover comparison (package league).
// docs/peers/league/raftmark.md justifies each setting.
package raftmark
