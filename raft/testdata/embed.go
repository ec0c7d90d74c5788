// Package testdata embeds the protocol test scripts for the raftmark trace command. It is not a supported API. The
// package lives in this directory because go:embed cannot reach a parent directory, and package raft must not depend on
// I/O.
package testdata

import "embed"

// Scripts holds the scripts as NAME.txt.
//
//go:embed *.txt
var Scripts embed.FS
