// Package crashfs provides an in-memory file system that state machine tests can crash during concurrent operations.
package crashfs
