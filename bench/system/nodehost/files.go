package nodehost

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"github.com/raftmark/raftmark/bench/system/product"
)

// Directory describes a directory and the files to write into it.
type Directory struct {
	Path string
	// User is the name of the owner. It is ignored unless the host runs raftmark as root.
	User  string
	Files []File
	// Through is an optional private parent of Path, which User gets the permission to traverse.
	Through string
}

// File is a file in a [Directory].
type File struct {
	Path string // relative to the directory
	Data []byte
	Mode fs.FileMode
	Once bool // keep an existing file
}

// Prepare creates a directory if necessary, and writes its files. It reports whether the directory was empty before.
func Prepare(ctx context.Context, h *product.Host, d Directory) (wasEmpty bool, err error) {
	return on(ctx, h, opPrepare, prepare, d)
}

func prepare(_ context.Context, d Directory) (wasEmpty bool, err error) {
	owner, err := credentialOf(d.User)
	if err == nil {
		err = os.MkdirAll(d.Path, 0o755)
	}
	if err == nil {
		err = chown(d.Path, owner)
	}
	if err == nil && owner != nil && d.Through != "" {
		err = os.Chmod(d.Through, 0o711)
	}
	if err != nil {
		return false, err
	}

	entries, err := os.ReadDir(d.Path)
	for i := 0; err == nil && i < len(d.Files); i++ {
		err = writeFile(d.Path, d.Files[i], owner)
	}
	return len(entries) == 0, err
}

// writeFile writes and syncs a file, so that a power loss does not truncate it.
func writeFile(dir string, file File, owner *syscall.Credential) error {
	name := filepath.Join(dir, file.Path)
	flags := os.O_WRONLY | os.O_CREATE | os.O_TRUNC
	if file.Once {
		flags |= os.O_EXCL
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}

	out, err := os.OpenFile(name, flags, file.Mode)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}

	_, err = out.Write(file.Data)
	err = errors.Join(err, out.Sync(), out.Close())
	for path := filepath.Clean(file.Path); err == nil && path != filepath.Dir(path); path = filepath.Dir(path) {
		err = chown(filepath.Join(dir, path), owner)
	}
	return err
}

// credentialOf returns the IDs of the named user. It returns nil if name is empty, or if this process is not root.
func credentialOf(name string) (*syscall.Credential, error) {
	if name == "" || os.Getuid() != 0 {
		return nil, nil
	}
	found, err := user.Lookup(name)
	if err != nil {
		return nil, err
	}
	uid, errUID := strconv.ParseUint(found.Uid, 10, 32)
	gid, errGID := strconv.ParseUint(found.Gid, 10, 32)
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, errors.Join(errUID, errGID)
}

func chown(name string, owner *syscall.Credential) error {
	if owner == nil {
		return nil
	}
	return os.Lchown(name, int(owner.Uid), int(owner.Gid))
}

// Log is the beginning and the end of a log file. The two overlap if the file is short.
type Log struct {
	Head, Tail []byte
	Size       int64
}

type logRequest struct {
	Path  string
	Bytes int64
}

// Joined returns both ends of the log, and says how much is omitted between them.
func (l Log) Joined() []byte {
	omitted := l.Size - int64(len(l.Head)+len(l.Tail))
	if omitted <= 0 {
		return slices.Concat(l.Head, l.Tail[-omitted:])
	}

	// Only whole lines, because a part of a secret would not be recognized.
	head := l.Head[:bytes.LastIndexByte(l.Head, '\n')+1]
	_, tail, _ := bytes.Cut(l.Tail, []byte("\n"))
	return slices.Concat(head, fmt.Appendf(nil, "[%d bytes omitted]\n", l.Size-int64(len(head)+len(tail))), tail)
}

// ReadLog reads up to n bytes from each end of a file.
func ReadLog(ctx context.Context, h *product.Host, path string, n int64) (Log, error) {
	return on(ctx, h, opReadLog, readLog, logRequest{Path: path, Bytes: n})
}

func readLog(_ context.Context, r logRequest) (l Log, err error) {
	file, err := os.Open(r.Path)
	if err != nil {
		return l, err
	}
	defer func() { _ = file.Close() }()

	if l.Size, err = file.Seek(0, io.SeekEnd); err != nil {
		return l, err
	}

	n := min(r.Bytes, l.Size)
	if l.Head, err = io.ReadAll(io.NewSectionReader(file, 0, n)); err != nil {
		return l, err
	}
	l.Tail, err = io.ReadAll(io.NewSectionReader(file, l.Size-n, n))
	return l, err
}
