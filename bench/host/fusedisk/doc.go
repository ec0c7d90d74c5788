// Package fusedisk injects disk faults into third-party servers: stalls, slow syncs and power loss. It mounts a FUSE
// file system, served by a separate process, as the server's data directory.
//
//	server ──► Options.Mount ──(FUSE)──► disk process ──► Options.Folder: ordinary files
//	                                          ▲
//	Start, Stall, Slow, Heal, … ──────────────┘ standard input and output
//
// Example:
//
//	d, err := fusedisk.Start(ctx, fusedisk.Options{Folder: "node1/backing", Mount: "node1/data"})
//	if errors.Is(err, fusedisk.ErrUnavailable) {
//		// no /dev/fuse, or no permission to mount: use a plain directory, without these faults
//	}
//	... start a server on node1/data ...
//	err = d.Stall() // or d.Slow(quantity.Fixed(50 * time.Millisecond))
//	err = d.Heal()
//	err = d.Cut()   // power loss
//	... kill the server ...
//	err = d.Close()
//	d, err = fusedisk.Start(ctx, ...) // with the same options, node1/data has the data that survived
//
// A program that calls Start must call [Main] from its subcommand "disk", as raftmark does. Tests do this in TestMain:
//
//	if len(os.Args) == 2 && os.Args[1] == program.Disk {
//		err := fusedisk.Main(os.Stdin, os.Stdout)
//
// # Power loss
//
// The model is ext4 with the default mount options (data=ordered, auto_da_alloc, commit=5). Its simplifications lose
// less data than ext4 would, except where noted.
//
//  1. All data of a file becomes durable when fsync, fdatasync, msync(MS_SYNC), or a write with O_SYNC or O_DSYNC
//     completes. Otherwise it becomes durable after 30 s, as with Linux writeback.
//  2. Directory operations (create, link, symlink, mkdir, rename, unlink, rmdir), owners, modes, truncate and fallocate
//     are journaled in order. They become durable when any later sync on the disk completes, or after at most 5 s.
//  3. If a rename replaces a file, the new file's data becomes durable together with the rename. The same applies to a
//     file that was truncated to zero and then closed. Unlike on ext4, it also applies to every truncate and fallocate.
//  4. Everything else is lost: each file has the size and content of its last durable state. Writes are never torn.
//  5. sync_file_range makes nothing durable. Unlike on ext4, neither do sync and syncfs, because the kernel does not
//     forward them.
//
// # Stalls and slow syncs
//
// During a Stall, no sync completes. Writes and directory operations continue until a sync is waiting or the journal
// commit is due (5 s). Then they block too, as they do on ext4 during a commit. Reads continue. Slow delays each sync,
// and writes to the same file wait for it, because the kernel does not let a write overtake a sync of a FUSE file.
//
// Without a fault, a write and its sync cost two extra round trips to the disk process, which take longer on a busy
// host. BenchmarkAppend measures this overhead.
//
// # Obligations of the caller
//
//  1. Do not touch Folder while the disk runs.
//  2. Call Heal, Cut or Close before killing a process that is blocked in a Stall. As with a real disk, it cannot exit
//     until then.
//  3. Kill the server after Cut, because it may continue from its state in memory.
//  4. If the server runs as another user, as PostgreSQL does, give it its own directory in Mount (os.Mkdir, os.Chown).
//
// The disk process exits with the process that started it, even if that is killed. Without a Cut, all written data is
// kept.
//
// # Limits
//
// Extended attributes, O_TMPFILE and RENAME_EXCHANGE are not supported. O_DIRECT is accepted, but uses the page cache
// of the backing directory.
package fusedisk
