package nodehost

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/prometheus/procfs"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system/product"
)

// searchedBytes limits the search for a value in a file. The first writes of a new cluster are near the start of a log.
const searchedBytes = 64 << 20

// Data describes where a node writes.
type Data struct {
	// Modified is the sum of the modification times below the node's directory, and of its open files on a disk. It
	// changes if one of those files does.
	Modified int64
	// Opaque is set if the node has a directory or a block device whose modifications are not visible.
	Opaque bool
	// Volatile lists the open files on other, volatile storage that contain the value.
	Volatile []VolatileFile
}

// VolatileFile is a file on storage that does not persist synced data, such as tmpfs.
type VolatileFile struct {
	Path    string
	Verdict string // as in result.Storage
	Mapped  bool   // into memory, as a segment that processes share is
}

type dataRequest struct {
	PIDs  []int
	Dir   string
	Value string
}

// FindData inspects a node's directory, and the files that its processes have open for writing. The value of an
// acknowledged write distinguishes data files from logs and temporary files.
func FindData(ctx context.Context, h *product.Host, pids []int, dir, value string) (Data, error) {
	return on(ctx, h, opData, findData, dataRequest{PIDs: pids, Dir: dir, Value: value})
}

func findData(_ context.Context, r dataRequest) (d Data, _ error) {
	dir, err := os.Stat(r.Dir)
	if err != nil {
		return d, err
	}

	_ = filepath.Walk(r.Dir, func(_ string, info fs.FileInfo, err error) error { // the function returns no error
		if err == nil {
			d.Modified += info.ModTime().UnixNano()
		}
		d.Opaque = d.Opaque || errors.Is(err, fs.ErrPermission)
		return nil
	})

	for _, pid := range r.PIDs {
		for _, descriptor := range writableDescriptors(pid) {
			info, err := os.Stat(descriptor)
			if err != nil {
				continue // it was closed
			}

			d.Opaque = d.Opaque || info.Mode().Type() == fs.ModeDevice
			stat := info.Sys().(*syscall.Stat_t)
			if !info.Mode().IsRegular() || stat.Nlink == 0 { // a deleted file is temporary
				continue
			}

			// The storage of the node's directory was judged before the node started.
			volatile := hostinfo.PlaceOf(descriptor).Unstable
			if volatile == "" || stat.Dev == dir.Sys().(*syscall.Stat_t).Dev {
				d.Modified += info.ModTime().UnixNano()
			} else if contains(descriptor, r.Value) {
				path, _ := os.Readlink(descriptor) // it only names the file in a message
				verdict := result.StorageUnstable + ": " + volatile
				d.Volatile = append(d.Volatile, VolatileFile{Path: path, Verdict: verdict, Mapped: isMapped(pid, path)})
			}
		}
	}
	return d, nil
}

// writableDescriptors returns the links in /proc to the files that a process has open for writing, apart from its
// standard streams.
func writableDescriptors(pid int) (links []string) {
	dir := filepath.Join(procfs.DefaultMountPoint, strconv.Itoa(pid), "fd")
	entries, _ := os.ReadDir(dir) // the process may have exited
	for _, entry := range entries {
		number, _ := strconv.Atoi(entry.Name())
		link, err := entry.Info() // the permissions of the link are the mode in which the file is open
		if err == nil && number > syscall.Stderr && link.Mode()&syscall.S_IWUSR != 0 {
			links = append(links, filepath.Join(dir, entry.Name()))
		}
	}
	return links
}

// contains reports whether the start of a file contains a value.
func contains(path, value string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }()

	data, _ := io.ReadAll(io.LimitReader(file, searchedBytes)) // the part before an error still counts
	return bytes.Contains(data, []byte(value))
}

// isMapped reports whether a process has mapped a file into its memory.
func isMapped(pid int, path string) bool {
	table, _ := os.ReadFile(filepath.Join(procfs.DefaultMountPoint, strconv.Itoa(pid), "maps")) // it may have exited
	return bytes.Contains(table, []byte(" "+path+"\n"))
}
