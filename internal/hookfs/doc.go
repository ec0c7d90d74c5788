// Package hookfs is a Pebble file system that calls a [Hook] before each operation. It is the base of storage/faultfs
// and storage/sweep. A [Watch] uses it to detect operations that hang.
package hookfs
