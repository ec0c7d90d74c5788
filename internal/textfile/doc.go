// Package textfile is the one place that reads the YAML and JSON files which people write: scenarios, workloads, the
// configuration of a node, the state of a local cluster.
//
//	file ──► Read ──► Document ──► UTF-8 with \n, one document, bounded ──► Unmarshal
//	                    │
//	                    └── UTF-16, byte order mark, \r\n │ nesting, values, aliases │ version
//
// The smallest use:
//
//	raw, err := textfile.Read(name)
//	text, err := textfile.Document(raw, 1) // versions up to 1 are known, see package fileversion
//	err = textfile.Unmarshal(text, &into)
//
// # Invariants
//
//  1. What Document returns costs its decoder little: it has at most ValuesMax values, those that aliases stand for
//     counted each time, and NestingMax levels.
//  2. A refusal says what was found, the bound and, where there is one, the line.
//
// What it does not do: text that is no YAML is returned as it is, because its decoder knows best what to say.
package textfile
