// Package checksum computes the SHA-256 of files, and reads and writes lists of them in the format of sha256sum(1).
package checksum
