// Package textfile reads and writes YAML and JSON files: scenarios, workloads, system files and node configurations.
//
//	raw, err := textfile.Read(name)
//	doc, err := textfile.Load(raw, 1, &into) // accepts versions up to 1
//	line := doc.Line("load.rate")            // for a validation error
//
// go.yaml.in/yaml/v4 parses and decodes, and limits aliases and nesting. In between, this package compares the document
// with its destination type. That step converts units, and refuses input that the library would silently misread. It
// also finds unknown keys, because the library's KnownFields applies only to text, and its errors name Go types.
//
// # Versions
//
// A file without the top-level key "version" is version 1. raftmark omits the key while the version is 1, so that older
// programs can read its files. A new key needs no new version, because older programs reject unknown keys with an error
// that names them. Changing the meaning of a key requires a new version.
package textfile
