package hostwatch

import "net"

// InterfaceWith returns the network interface that has an IP address, or the zero value. The loopback interface has all
// loopback addresses.
func InterfaceWith(address string) net.Interface {
	wanted := net.ParseIP(address)
	interfaces, _ := net.Interfaces()
	for _, i := range interfaces {
		addresses, _ := i.Addrs()
		for _, a := range addresses {
			if own, ok := a.(*net.IPNet); ok && (own.IP.Equal(wanted) || (wanted.IsLoopback() && own.IP.IsLoopback())) {
				return i
			}
		}
	}
	return net.Interface{}
}
