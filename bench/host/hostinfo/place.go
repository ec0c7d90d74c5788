package hostinfo

import "strings"

// Place describes the storage under a directory, as reported by the operating system.
type Place struct {
	Filesystem string // such as "ext4" or "overlay on tmpfs"
	Device     string // block device, such as "nvme0n1p1"; "" if none or unknown
	WriteCache string // the device's mode: "write back", "write through", or "" if unknown
	Unstable   string // why data does not survive a power loss; "" if no reason is known
	Suspicious string // why syncs may not be durable; "" if no reason is known
}

// on combines the description of p with that of its underlying storage layer.
func (p Place) on(below Place) Place {
	p.Filesystem = strings.TrimSuffix(p.Filesystem+" on "+below.Filesystem, " on ")
	if p.Unstable == "" {
		p.Unstable = below.Unstable
	}
	if p.Suspicious == "" {
		p.Suspicious = below.Suspicious
	}
	p.Device = below.Device
	p.WriteCache = below.WriteCache
	return p
}
