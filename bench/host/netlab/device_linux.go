package netlab

import (
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

const (
	// deviceNames is a pattern, which the kernel fills with the lowest number that is free in the namespace.
	deviceNames = "eth%d"
	// queuePackets is the number of packets that a TUN device can queue for the packet relay process.
	queuePackets = 10000
)

// makeDevice creates a host's TUN device in the calling thread's namespace, and returns the file that the relay uses.
// The number of the client host's device, which is created first, becomes the lab's subnet.
func (l *Lab) makeDevice(host int, retransmitMin time.Duration) (*os.File, error) {
	file, name, err := openTUN()
	if err != nil {
		return nil, err
	}
	if host == ClientHost {
		_, err = fmt.Sscanf(name, deviceNames, &l.subnet)
	}
	if err == nil {
		err = l.configure(name, host, retransmitMin)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("configure its device: %w", err), file.Close())
	}
	return file, nil
}

// tunPath is the clone device that creates TUN devices.
const tunPath = "/dev/net/tun"

func openTUN() (file *os.File, name string, err error) {
	device, err := unix.Open(tunPath, unix.O_RDWR|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, "", fmt.Errorf("open %s: %w%s", tunPath, err, deviceHint(err))
	}
	request, err := unix.NewIfreq(deviceNames)
	if err == nil {
		request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
		err = unix.IoctlIfreq(device, unix.TUNSETIFF, request)
	}
	if err != nil {
		return nil, "", errors.Join(fmt.Errorf("create a TUN device: %w", err), unix.Close(device))
	}
	return os.NewFile(uintptr(device), tunPath), request.Name(), nil
}

// configure gives the device its addresses and brings it up.
func (l *Lab) configure(device string, host int, retransmitMin time.Duration) error {
	link, err := netlink.LinkByName(device)
	if err != nil {
		return err
	}

	subnet := func(host int) *net.IPNet {
		return &net.IPNet{IP: l.Addr(host).AsSlice(), Mask: net.CIDRMask(24, 32)}
	}
	err = errors.Join(loopbackUp(), netlink.LinkSetMTU(link, MTU), netlink.LinkSetTxQLen(link, queuePackets),
		netlink.AddrAdd(link, &netlink.Addr{IPNet: subnet(host)}), netlink.LinkSetUp(link))
	if err != nil || retransmitMin == 0 {
		return err
	}

	return netlink.RouteReplace(&netlink.Route{ // replaces the route that the kernel added for the address
		LinkIndex:  link.Attrs().Index,
		Dst:        subnet(0),
		Src:        subnet(host).IP,
		Scope:      netlink.SCOPE_LINK,
		Protocol:   unix.RTPROT_KERNEL,
		RtoMin:     int(retransmitMin.Milliseconds()),
		RtoMinLock: true,
	})
}

// loopbackUp brings the loopback device of a new namespace up.
func loopbackUp() error {
	lo, err := netlink.LinkByName("lo")
	if err != nil {
		return err
	}
	return netlink.LinkSetUp(lo)
}
