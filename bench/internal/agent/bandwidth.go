package agent

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"time"
)

// The last byte of a probe is one of these requests, or else a number below them that is to be echoed.
const (
	probeUpload   = 128 + iota // the prober sends, for the Transfer that follows; the reply is the rate
	probeDownload              // the prober receives, until it disconnects
)

// transferMax bounds the length of a transfer.
const transferMax = 8 * time.Second

// Transfer times the measurement of a rate, from its first byte on.
type Transfer struct {
	// Omitted is the time in which the congestion window opens. Keep it short: once a packet is lost, the receiver holds
	// back the later ones. If that began in the omitted time, they would count as sent afterwards, and raise the rate.
	Omitted time.Duration
	// Length includes Omitted.
	Length time.Duration
}

// UploadRate measures the bits per second that one TCP connection carries to an echo port.
func UploadRate(ctx context.Context, address, key string, t Transfer) (rate float64, err error) {
	err = transfer(ctx, address, key, probeUpload, func(conn net.Conn) error {
		if err := binary.Write(conn, binary.BigEndian, t); err != nil {
			return err
		}
		go flood(conn)
		return binary.Read(conn, binary.BigEndian, &rate)
	})
	return rate, err
}

// DownloadRate is like [UploadRate] for the other direction.
func DownloadRate(ctx context.Context, address, key string, t Transfer) (rate float64, err error) {
	err = transfer(ctx, address, key, probeDownload, func(conn net.Conn) (err error) {
		rate, err = receiveRate(conn, t)
		return err
	})
	return rate, err
}

// transfer makes a request on a new connection, and calls do.
func transfer(ctx context.Context, address, key string, request byte, do func(net.Conn) error) error {
	ctx, cancel := context.WithTimeout(ctx, reachWithin+transferMax)
	defer cancel()

	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err == nil {
		context.AfterFunc(ctx, func() { abort(conn) })
		_, err = conn.Write(append([]byte(key), request))
	}
	if err == nil {
		err = do(conn)
		abort(conn)
	}
	if err != nil {
		return fmt.Errorf("measure the bandwidth to %s: %w", address, err)
	}
	return nil
}

// serveTransfer answers a request of [UploadRate] or [DownloadRate].
func serveTransfer(conn net.Conn, request byte) {
	defer abort(conn)
	if request == probeDownload {
		flood(conn)
		return
	}

	var t Transfer
	if binary.Read(conn, binary.BigEndian, &t) != nil {
		return
	}
	t.Length = min(t.Length, transferMax)
	t.Omitted = min(max(t.Omitted, 0), t.Length/2)
	if rate, err := receiveRate(conn, t); err == nil {
		_ = binary.Write(conn, binary.BigEndian, rate) // the prober reports a missing reply
		_, _ = io.Copy(io.Discard, conn)               // a reset could overtake the reply
	}
}

// abort closes a connection and discards its unsent data, which would occupy a slow link during the first run.
func abort(conn net.Conn) {
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0) // fails only on a closed connection
	}
	_ = conn.Close()
}

// flood sends until the connection fails. The data is random, because a VPN may compress it.
func flood(conn net.Conn) {
	data := make([]byte, 64<<10)
	_, _ = rand.Read(data) // never fails
	for {
		if _, err := conn.Write(data); err != nil {
			return
		}
	}
}

// receiveRate reads a transfer, and returns its bits per second.
func receiveRate(conn net.Conn, t Transfer) (float64, error) {
	buffer := make([]byte, 256<<10)
	readUntil := func(end time.Time) (bytes int, last time.Time, err error) {
		for n := 0; err == nil && last.Before(end); last = time.Now() {
			n, err = conn.Read(buffer)
			bytes += n
		}
		return bytes, last, err
	}

	if _, err := conn.Read(buffer); err != nil {
		return 0, err
	}
	_, from, err := readUntil(time.Now().Add(t.Omitted))
	if err != nil {
		return 0, err
	}
	bytes, to, err := readUntil(from.Add(t.Length - t.Omitted))
	return 8 * float64(bytes) / to.Sub(from).Seconds(), err
}
