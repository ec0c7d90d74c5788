// Package settings copies settings between structs by field name. A setting is declared in the user-facing
// configuration and in the options of the package that uses it. No glue code is needed to copy it.
//
//	"append_streams=2" ──Set──► server.Config.AppendStreams ──Pass──► transport.Options.AppendStreams
//
// Set parses one setting from text, by its YAML key. Pass copies the fields that two structs have in common.
package settings
