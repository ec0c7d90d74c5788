//go:build linux

package volume

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
)

// kind is the filesystem type in the mount table, after the prefix "fuse.".
const kind = "raftmark-disk"

// cached is the kernel's cache timeout. It can be long, because only this process changes the backing directory.
const cached = time.Hour

// Mount mounts the volume at the given mount point. This process serves the filesystem, so it must not access it.
func (v *Volume) Mount(at string) error {
	remember := cached
	_, err := fs.Mount(at, &node{v: v}, &fs.Options{
		EntryTimeout:             &remember,
		AttrTimeout:              &remember,
		NegativeTimeout:          &remember,
		NullPermissions:          true,
		AllowOther:               true,
		DirectMountStrict:        true,
		Options:                  []string{"default_permissions"},
		FsName:                   v.options.Folder,
		Name:                     kind,
		MaxWrite:                 1 << 20,
		DisableXAttrs:            true,
		ExplicitDataCacheControl: true,
		DisableReadDirPlus:       true,
	})

	return err
}

// Unmount detaches the volume from its mount point, even if it is in use. Processes that use it then get errors.
func Unmount(at string) error { return syscall.Unmount(at, syscall.MNT_DETACH) }

// Clean removes stale mounts, whose FUSE processes have exited, from a mount point. It reports whether a live mount
// remains.
func Clean(at string) (live bool, err error) {
	for {
		mounted, err := isMounted(at)
		if err != nil || !mounted {
			return false, err
		}
		var st syscall.Statfs_t // the kernel always forwards statfs to the FUSE process
		if err := syscall.Statfs(at, &st); !errors.Is(err, syscall.ENOTCONN) && !errors.Is(err, syscall.ECONNABORTED) {
			return true, nil
		}
		if err := Unmount(at); err != nil {
			return false, fmt.Errorf("remove the stale mount at %s: %w", at, err)
		}
	}
}

// isMounted reports whether the topmost mount at a mount point is a volume; see proc_pid_mountinfo(5).
func isMounted(at string) (bool, error) {
	list, err := os.Open("/proc/self/mountinfo")
	if err != nil {
		return false, err
	}
	defer func() { _ = list.Close() }()
	last := false
	for lines := bufio.NewScanner(list); lines.Scan(); {
		fields := strings.Fields(lines.Text())
		if len(fields) > 4 && unescaped(fields[4]) == filepath.Clean(at) {
			last = strings.Contains(lines.Text(), " - fuse."+kind+" ")
		}
	}
	return last, nil
}

// unescaped decodes the escapes for white space and backslashes in the mount table.
func unescaped(path string) string {
	return strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`).Replace(path)
}
