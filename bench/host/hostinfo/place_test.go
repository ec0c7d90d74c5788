package hostinfo

import "testing"

// A file system on a loop device is only as stable as its backing file.
func TestLoopDeviceInheritsBackingStorage(t *testing.T) {
	p := Place{Filesystem: "ext4 on loop0"}.on(Place{Filesystem: "tmpfs", Unstable: "tmpfs"})
	if p.Filesystem != "ext4 on loop0 on tmpfs" || p.Unstable != "tmpfs" {
		t.Errorf("got storage description %+v, want ext4 on loop0 on tmpfs, which is not stable storage", p)
	}
}
