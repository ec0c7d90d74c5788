// Package hookfs wraps a Pebble file system and calls a [Hook] before each operation. Packages storage/faultfs and
// storage/sweep are built on it. A [Watch] uses it to detect operations that hang.
package hookfs
