// Package atomicfile replaces files and directories by writing a temporary one and renaming it, so that a reader never
// sees partial contents.
//
//	err := atomicfile.Write(path, data, atomicfile.Options{Mode: 0o600, Sync: atomicfile.SyncAll})
//
// A failed write removes its temporary file and leaves the target unchanged. A crash can leave the temporary file
// behind, which [Recover] deletes. The package calls the operating system directly. Storage code does not use it if it
// runs on an injected file system for crash tests, or if its recovery depends on the name of the temporary file.
//
// It does not use google/renameio, which does not fsync the directory, and whose temporary names, such as .notes123,
// Recover could not tell from a user's files.
package atomicfile
