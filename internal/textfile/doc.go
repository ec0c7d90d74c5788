// Package textfile reads all user-written YAML and JSON files: scenarios, workloads, node configurations, and the state
// of a local cluster.
//
// [Read] loads a file. [Document] converts it to UTF-8 with \n line endings, and checks its version and size limits.
// [Unmarshal] then decodes it.
//
// Typical use:
//
//	raw, err := textfile.Read(name)
//	text, err := textfile.Document(raw, 1) // accepts versions up to 1
//	err = textfile.Unmarshal(text, &into)
//
// # Versions
//
// A file without the top-level key "version" is version 1. raftmark omits the key while the version is 1, so that older
// programs can read its files. A new key needs no new version, because older programs reject unknown keys with an error
// that names them. Changing the meaning of a key requires a new version.
//
// # Invariants
//
//  1. The text that Document returns is cheap to decode. It has at most NestingMax levels and ValuesMax values,
//     counted after expanding aliases.
//  2. An error states what was found, the limit and, if known, the line.
//
// Document returns invalid YAML unchanged, so that the decoder reports the syntax error.
package textfile
