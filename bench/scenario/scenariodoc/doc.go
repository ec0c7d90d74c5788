// Package scenariodoc documents the keys of a scenario file, and the axes (settings) that a benchmark can vary.
//
//	keys.txt, axes.txt ───────────────────┬─► raftmark list keys, raftmark list axes
//	server.Config ──► node_settings.txt ──┴─► docs/reference/scenarios.md
//	                          └─────────────► the roles of node settings, for results and reports
//
// The node settings that are also scenario keys have no row in keys.txt. The test TestNodeSettingsPage of package
// server generates node_settings.txt from their fields.
//
// Tests in package scenario check that every key and axis has an entry with the real default. After an edit, run
//
//	go test ./cmd/raftmark -run TestScenariosPage -update
package scenariodoc
