//go:build linux

// Command accuracy compares the numbers of a raftmark program with known answers.
package main
