// Package scenariodoc documents the keys of a scenario file, and the axes (settings) that a benchmark can vary.
//
//	keys.txt, axes.txt ──► raftmark list keys, raftmark list axes
//	                   ├─► docs/reference/scenarios.md
//	                   └─► the doc comment of scenario.Scenario
//
// Tests in package scenario check that every key and axis has an entry with the real default. After an edit, run
//
//	go test ./cmd/raftmark -run TestScenariosPage -update
package scenariodoc
