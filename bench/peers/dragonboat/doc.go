// Package dragonboat adapts github.com/lni/dragonboat/v4 to bench.System, with its log on Pebble or on tan.
//
//	Propose ──► NodeHost.Propose ──► step worker ──► LogDB (Pebble v1 or tan), one sync per round ──► TCP ──► apply
//
// Each node is a NodeHost with one shard. docs/peers/README.md justifies each setting.
package dragonboat
