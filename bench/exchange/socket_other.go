//go:build !linux

package exchange

// sockets is not implemented on this platform.
func sockets() []Socket { return nil }

func bufferLimits() (send, receive int) { return 0, 0 }

const tcpOffload = ""
