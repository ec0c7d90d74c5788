// Package usage measures the memory and the disk space that a node on this host uses.
package usage
