package quic

import (
	"errors"
	"log/slog"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
)

func TestRefusedDatagramIsPacketLoss(t *testing.T) {
	s := openSocket(t)
	raw, _ := s.SyscallConn()
	var err error
	_ = raw.Control(func(fd uintptr) { err = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_BROADCAST, 0) })
	if err != nil {
		t.Fatal(err)
	}

	var log strings.Builder
	s.sendErrors.logger = slog.New(slog.NewTextHandler(&log, nil))
	for want, to := range map[syscall.Errno]*net.UDPAddr{
		syscall.EACCES: {IP: net.IPv4(127, 255, 255, 255), Port: s.LocalAddr().(*net.UDPAddr).Port},
		syscall.EINVAL: {IP: net.IPv4(127, 0, 0, 1)},
	} {
		if _, _, err := s.WriteMsgUDP([]byte{longHeader}, nil, to); !errors.Is(err, want) {
			t.Errorf("a handshake packet to %v: got %v, want %v", to, err, want)
		}
		if n, _, err := s.WriteMsgUDP([]byte{0x40}, nil, to); n != 1 || err != nil {
			t.Errorf("a packet to %v: got %d bytes and %v, want 1 and no error", to, n, err)
		}
	}

	if strings.Count(log.String(), "sendmsg") != 1 {
		t.Errorf("got the log %q, want one warning with the error", &log)
	}
	_ = s.Close()
	if _, _, err := s.WriteMsgUDP([]byte{0x40}, nil, s.LocalAddr().(*net.UDPAddr)); !errors.Is(err, net.ErrClosed) {
		t.Errorf("a closed socket: got %v, want %v", err, net.ErrClosed)
	}
}

func TestSendErrorsThatArePacketLoss(t *testing.T) {
	for errno, want := range map[syscall.Errno]bool{
		syscall.EPERM:       true,
		syscall.ENOBUFS:     true,
		syscall.ENETUNREACH: true,
		syscall.EIO:         false,
		syscall.EMSGSIZE:    false,
		syscall.EBADF:       false,
	} {
		if got := isPacketLoss(&net.OpError{Err: os.NewSyscallError("sendmsg", errno)}); got != want {
			t.Errorf("%v: got %v, want %v", errno, got, want)
		}
	}
}
