package hostinfo

import (
	"slices"
	"testing"
)

func TestFindMountOfDirectory(t *testing.T) {
	const mountTable = `22 1 254:0 / / rw,relatime shared:1 - ext4 /dev/vda rw,nobarrier
30 22 0:25 / /mnt rw - tmpfs none rw
31 22 0:26 / /mnt/a\040b rw,noatime - overlay overlay rw,lowerdir=/l,upperdir=/mnt/up\040per,workdir=/w,volatile
32 22 8:1 / /mnt/disk rw shared:2 master:3 - xfs /dev/sda1 rw
33 22 8:2 / /mnt/disk rw - ext4 /dev/sdb1 rw
a line that is cut short
`

	for dir, want := range map[string]Mount{
		"/home/x":      {Device: "254:0", Point: "/", Kind: "ext4", Source: "/dev/vda"},
		"/mnt":         {Device: "0:25", Point: "/mnt", Kind: "tmpfs", Source: "none"},
		"/mntx":        {Device: "254:0", Point: "/", Kind: "ext4", Source: "/dev/vda"},
		"/mnt/a b/c":   {Device: "0:26", Point: "/mnt/a b", Kind: "overlay", Source: "overlay"},
		"/mnt/disk/db": {Device: "8:2", Point: "/mnt/disk", Kind: "ext4", Source: "/dev/sdb1"},
	} {
		got := mountIn(mountTable, dir)
		options := got.Options
		got.Options = nil
		if got.Device != want.Device || got.Point != want.Point || got.Kind != want.Kind || got.Source != want.Source {
			t.Errorf("%s: got %+v, want %+v", dir, got, want)
		}
		if got.Point == "/mnt/a b" {
			m := Mount{Options: options}
			if m.Option("upperdir") != "/mnt/up per" || !slices.Contains(options, "volatile") {
				t.Errorf("got mount options %q, want the unescaped upperdir and the option volatile", options)
			}
		}
	}

	if got := mountIn("", "/x"); got.Kind != "" {
		t.Errorf("empty mount table: got %+v, want no mount", got)
	}
}
