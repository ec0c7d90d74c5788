// Package settings parses one setting from text into the struct field that has its YAML key, for --set and for axes.
//
//	"append_streams=2" ──Set──► server.Config.AppendStreams
package settings
