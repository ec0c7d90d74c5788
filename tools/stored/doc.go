// Package stored holds data directories written by released versions, so that tests can open them with the current
// code.
//
//	a released program ──► TestRecord ──► testdata/COMMIT/{data.tar.gz.gz, want.json, *.yaml, cluster.json, ...}
//	                                               │
//	tests of current code ◄── Unpack, ReadWant ◄───┘
//
// Example:
//
//	err := stored.Unpack(stored.First, dir)   // node-1, node-2, node-4, tls and node-ID.yaml are now in dir
//	want, err := stored.ReadWant(stored.First)
//
// # Contents of a sample
//
// A sample holds the three members of a TLS cluster that started with nodes 1 to 3. Node 4 was then added, and node 3
// was removed. Clients have written, overwritten and deleted keys, and one client has a session with
// unacknowledged replies.
//
//	node-1   was shut down gracefully; its log is compacted
//	node-2   was killed; its log was never compacted, and begins with the initial membership
//	node-4   stopped during a snapshot install; the snapshot file remains
//
// In sample e8195fe, all logs are on Pebble. In sample 5bacaed7, nodes 2 and 4 have segment logs, and the cluster
// has an ID (CLUSTER files, configurations of version 2). 5bacaed7-own-machine is the data directory of a single node
// with a custom state machine (package machine). In sample ea6dfe55, the snapshot of node 4 has version 2 and refers
// to kv/staged. That release has further samples:
//
//	ea6dfe55/state.backup   a backup of that cluster
//	ea6dfe55/journal.bin    the leader's reply to GET /telemetry
//	ea6dfe55-restored       three nodes restored from the backup; 1 and 2 accepted a write, and 3 never started
//	ea6dfe55-results        system files, an overview with three of its parts, and a result of raftmark ab
//
// ea6dfe55-results/probe.json is a copy of a probe that the release published.
//
// Release dd7037bf has the same samples, except for the probe, whose format it did not change. Its results include one
// of raftmark bench, with a history. Its restored cluster skips log indexes. dd7037bf-overview is the overview that it
// published, without raw records. Release 46b49023 has all of these, and 46b49023-series, a run with a series.jsonl.
// Releases 740d5ca0, 6cb66f77 and 12b2229f have the same samples. Their results were measured on a busy host, so some
// of their numbers are bounds. The same holds for release 85e6ce49, which adds two formats: the state machine of node 1
// has blob files (version 2), and the interval logs of its results have Unix time and phases.
//
// The archive is compressed twice, because write-ahead logs are preallocated with zeros: 150 MB become 50 KB.
//
// # Changing a format
//
// Keep reading the old version, record a sample of it, and update the table in docs/reference/compatibility.md. Raise
// the version only if older programs would misread the new format. A new version of commands or configurations also
// raises the Raft log's version, because older programs check that before they write. node.yaml and similar files omit
// "version:" while it is 1, because older programs do not know the key.
//
// # Adding a sample
//
// Each release needs a sample, recorded with its own binary:
//
//	RAFTMARK_RECORD=/path/of/raftmark RAFTMARK_RECORD_AS=COMMIT go test -run 'TestRecord$' ./tools/stored
//
// TestRecordResults, with the same variables, records the results and system files. TestRecordOverview records an
// overview, and needs an idle host. TestRecordSeries records a long run. Add the commit to [All], and
// what the release reported to formats_test.go.
//
// The raftmark binary cannot run a custom state machine, so the own-machine sample is recorded in a checkout of the
// release:
//
//	RAFTMARK_RECORD_LIBRARY_AS=COMMIT go test -run TestRecordOwnMachine ./tools/stored
//
// # Limits
//
// A node refuses to start on a copied data directory, and the samples are copies. A test must set
// Config.AdoptCopiedDir, as a user would after moving a disk. Samples are never regenerated, because they must stay
// as the release wrote them.
package stored
