//go:build linux

package main

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// The minimal client's load has the rate, the share of reads and the value size of the latency cases.
const (
	// clientGap differs slightly from raftmark's gap of 2 ms, so that the two clients pass through all relative phases.
	clientGap         = 2010 * time.Microsecond
	clientValueBytes  = 128
	clientConnections = 64
	// clientLead is how early the client wakes before a request is due. It then polls the clock.
	clientLead = 60 * time.Microsecond
	// clientSilenceMax limits the wait for a reply.
	clientSilenceMax = 30 * time.Second
)

// minimalClient does as little as a client can: one thread writes prepared requests when they are due, and reads the
// replies. Its error is therefore the host's: the loopback round trip, and the wake-up of a sleeping thread.
type minimalClient struct {
	requests  [][]byte
	latencies []time.Duration // by request, from its due time until its reply was read
	start     time.Time       // when the first request is due
	sent      int

	idle     []int32
	busy     []unix.PollFd
	carrying []int // the request of each element of busy
	buffer   [256]byte
}

// runMinimalClient sends SETs and GETs in turn, and returns their latencies.
func runMinimalClient(address string, requests int) ([]time.Duration, error) {
	c := &minimalClient{latencies: make([]time.Duration, requests)}
	for i := range requests {
		request := fmt.Appendf(nil, "*2\r\n$3\r\nGET\r\n$14\r\nk:%012d\r\n", i)
		if isClientWrite(i) {
			request = fmt.Appendf(nil, "*3\r\n$3\r\nSET\r\n$14\r\nk:%012d\r\n$%d\r\n%0*d\r\n",
				i, clientValueBytes, clientValueBytes, i)
		}
		c.requests = append(c.requests, request)
	}

	to, err := net.ResolveTCPAddr("tcp4", address)
	if err != nil {
		return nil, err
	}
	for range clientConnections {
		fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0) // unknown to Go's network poller
		if err != nil {
			return nil, err
		}
		defer func() { _ = unix.Close(fd) }()

		if err := unix.Connect(fd, &unix.SockaddrInet4{Port: to.Port, Addr: [4]byte(to.IP.To4())}); err != nil {
			return nil, fmt.Errorf("connect to %s: %w", address, err)
		}
		c.idle = append(c.idle, int32(fd))
	}

	return c.latencies, c.run()
}

func isClientWrite(request int) bool { return request%2 == 0 }

func (c *minimalClient) due(request int) time.Time {
	return c.start.Add(time.Duration(request) * clientGap)
}

func (c *minimalClient) run() error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := unix.Prctl(unix.PR_SET_TIMERSLACK, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("set the timer slack: %w", err)
	}
	defer func() { _ = unix.Prctl(unix.PR_SET_TIMERSLACK, 0, 0, 0, 0) }() // 0 restores the default

	c.start = time.Now().Add(clientGap)
	for c.sent < len(c.requests) || len(c.busy) > 0 {
		var err error
		switch wait := time.Until(c.due(c.sent)); {
		case c.sent == len(c.requests) || len(c.idle) == 0:
			err = c.receive(clientSilenceMax)
		case wait > clientLead:
			err = c.receive(wait - clientLead)
		case wait <= 0:
			err = c.send()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// send writes the next request to the most recently used idle connection.
func (c *minimalClient) send() error {
	fd := c.idle[len(c.idle)-1]
	if _, err := unix.Write(int(fd), c.requests[c.sent]); err != nil {
		return fmt.Errorf("write a request: %w", err)
	}

	c.idle = c.idle[:len(c.idle)-1]
	c.busy = append(c.busy, unix.PollFd{Fd: fd, Events: unix.POLLIN})
	c.carrying = append(c.carrying, c.sent)
	c.sent++
	return nil
}

// receive waits for at most the given time, and reads one reply if there is one.
func (c *minimalClient) receive(wait time.Duration) error {
	timeout := unix.NsecToTimespec(int64(wait))
	ready, err := unix.Ppoll(c.busy, &timeout, nil)
	switch {
	case errors.Is(err, unix.EINTR):
		return nil
	case err != nil:
		return fmt.Errorf("wait for a reply: %w", err)
	case ready == 0 && wait == clientSilenceMax:
		return fmt.Errorf("no reply within %v", wait)
	case ready == 0:
		return nil
	}

	i := slices.IndexFunc(c.busy, func(p unix.PollFd) bool { return p.Revents != 0 })
	request := c.carrying[i]
	n, err := unix.Read(int(c.busy[i].Fd), c.buffer[:])
	c.latencies[request] = time.Since(c.due(request))
	if err != nil {
		return fmt.Errorf("read a reply: %w", err)
	}
	if !bytes.HasSuffix(c.buffer[:n], []byte("\r\n")) { // the server writes each reply at once
		return fmt.Errorf("read a reply: got %q", c.buffer[:n])
	}

	c.idle = append(c.idle, c.busy[i].Fd)
	c.busy = slices.Delete(c.busy, i, i+1)
	c.carrying = slices.Delete(c.carrying, i, i+1)
	return nil
}
