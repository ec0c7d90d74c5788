// Package datasync makes the data of a file durable, and skips metadata that is not needed to read it back.
//
//	err := datasync.File(f)
//
// It calls fdatasync on Linux, and os.File.Sync elsewhere. It never retries, because the content of the disk is unknown
// after a failed sync.
package datasync
