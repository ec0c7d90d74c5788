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
	"github.com/hanwen/go-fuse/v2/fuse"
)

// kind is the type of these file systems in the list of mounts, behind "fuse.".
const kind = "raftmark-disk"

// cached is how long the kernel may keep what it knows: nobody else changes the backing folder.
const cached = time.Hour

// Mount shows the volume at a folder. This process serves it, and so must not touch it.
func (v *Volume) Mount(at string) error {
	remember := cached
	_, err := fs.Mount(at, &node{v: v}, &fs.Options{
		EntryTimeout: &remember, AttrTimeout: &remember, NegativeTimeout: &remember, NullPermissions: true,
		MountOptions: fuse.MountOptions{
			AllowOther: true, DirectMountStrict: true, Options: []string{"default_permissions"},
			FsName: v.options.Folder, Name: kind, MaxWrite: 1 << 20,
			DisableXAttrs: true, ExplicitDataCacheControl: true, DisableReadDirPlus: true,
		},
	})
	return err
}

// Unmount takes volumes away from a folder, also when they are in use: who uses them gets errors.
func Unmount(at string) error { return syscall.Unmount(at, syscall.MNT_DETACH) }

// Clean takes away the volumes at a folder whose processes are gone, and reports whether there is one that lives.
func Clean(at string) (live bool, err error) {
	for {
		mounted, err := isMounted(at)
		if err != nil || !mounted {
			return false, err
		}
		var st syscall.Statfs_t // which the kernel does not answer itself
		if err := syscall.Statfs(at, &st); !errors.Is(err, syscall.ENOTCONN) && !errors.Is(err, syscall.ECONNABORTED) {
			return true, nil
		}
		if err := Unmount(at); err != nil {
			return false, fmt.Errorf("remove the stale mount at %s: %w", at, err)
		}
	}
}

// isMounted reports whether a volume is what is seen at a folder (proc_pid_mountinfo(5)).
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

// unescaped undoes how the list of mounts writes white space and backslashes.
func unescaped(path string) string {
	return strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`).Replace(path)
}
